package io.primacy.spring;

import static io.primacy.testing.Await.await;

import io.primacy.election.NotLeadingException;
import io.primacy.election.service.ElectionService;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.testing.OwnThread;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import org.springframework.web.servlet.HandlerMapping;

/**
 * An application with the elections "payments" and "reports", whose listeners and methods do what a
 * test tells them. It uses only the public API.
 */
public final class ScriptedApplication implements AutoCloseable {

  final SimulatedStore store = SimulatedStore.in(Environment.system());
  final List<String> trace = new CopyOnWriteArrayList<>();

  /* The first two get only the events of "payments". */
  volatile Executable granted = () -> {};
  volatile Executable revoked = () -> {};
  volatile ThrowingConsumer<LeadershipEvent> anyEvent = event -> {};
  volatile Consumer<ElectionService.Builder> customizer = builder -> {};
  volatile Work work;

  private final AtomicReference<Runnable> nextScheduled = new AtomicReference<>(() -> {});
  private final List<Hold> holds = new CopyOnWriteArrayList<>();
  private ConfigurableApplicationContext context;

  static class Work {
    @LeaderOnly
    void payments(Executable step) {
      run(step);
    }

    @LeaderOnly
    void poll() {}

    @LeaderOnly("reports")
    void reports(Executable step) {
      run(step);
    }

    @Async
    @LeaderOnly
    CompletableFuture<Void> async(Executable step) {
      run(step);
      return CompletableFuture.completedFuture(null);
    }
  }

  record Script(ScriptedApplication test) {}

  @EnableAsync
  @EnableScheduling
  @Import(Work.class)
  @ImportAutoConfiguration({
    PrimacyAutoConfiguration.class,
    TaskExecutionAutoConfiguration.class,
    TaskSchedulingAutoConfiguration.class
  })
  static class Beans {
    private ScriptedApplication test;

    @Autowired
    void connect(Script script, Work work) {
      test = script.test();
      test.work = work;
    }

    @Bean
    Consumer<ElectionService.Builder> customizer() {
      return test.customizer;
    }

    @EventListener
    void on(LeadershipEvent event) throws Throwable {
      test.anyEvent.accept(event);
      if (event.leadership().election().equals("payments")) {
        boolean isGranted = event instanceof LeadershipEvent.Granted;
        (isGranted ? test.granted : test.revoked).execute();
        test.trace.add(isGranted ? "granted" : "revoked");
      }
    }

    @Scheduled(fixedDelay = 5)
    void tick() {
      test.nextScheduled.getAndSet(() -> {}).run();
    }
  }

  /** A step that stays busy until the test opens it. It sleeps, so it blocks on no other thread. */
  static final class Hold implements Executable {
    private volatile boolean isReached;
    private volatile boolean isOpen;

    @Override
    public void execute() throws InterruptedException {
      isReached = true;
      while (!isOpen) {
        Thread.sleep(2);
      }
    }

    void awaitArrival() {
      await("the step is reached").until(() -> isReached);
    }

    void open() {
      isOpen = true;
    }
  }

  /** A step on another thread. */
  public record Caller(Thread thread, CompletableFuture<Void> end) {

    public static Caller on(Executor executor, Executable step) {
      CompletableFuture<Thread> thread = new CompletableFuture<>();
      CompletableFuture<Void> end =
          CompletableFuture.runAsync(
              () -> {
                thread.complete(Thread.currentThread());
                run(step);
              },
              executor);
      return new Caller(thread.join(), end);
    }

    public Caller onceWaitingOrDone() {
      await("the call waits or ends")
          .until(() -> end.isDone() || thread.getState().name().endsWith("WAITING"));
      return this;
    }
  }

  static void run(Executable step) {
    try {
      step.execute();
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException(e);
    }
  }

  Hold hold() {
    Hold hold = new Hold();
    holds.add(hold);
    return hold;
  }

  void start(String... properties) {
    context =
        new SpringApplicationBuilder(Beans.class)
            .web(WebApplicationType.NONE)
            .properties(
                "spring.application.name=payments",
                "spring.task.scheduling.pool.size=2",
                "primacy.elections=payments,reports",
                "primacy.election.node=n1",
                "primacy.election.timing.lease=2m",
                "primacy.election.timing.drain-limit=1m")
            .properties(properties)
            .initializers((GenericApplicationContext empty) -> {
              empty.registerBean(
                  ElectionProvider.class, () -> store, bean -> bean.setDestroyMethodName(""));
              empty.registerBean("machine", Environment.class, () -> store.machine("n1"));
              empty.registerBean(Script.class, () -> new Script(this));
            })
            .run();
  }

  void startAndLead(String... properties) {
    start(properties);
    await("both elections serve").until(() -> serves(work::payments) && serves(work::reports));
  }

  /** Hands over, but keeps the beans that other threads call. */
  CompletableFuture<Void> beginHandover() {
    CompletableFuture<Void> stopped = CompletableFuture.runAsync(context::stop, OwnThread::start);
    await("requests are refused").until(() -> !serves(work::payments) && !serves(work::reports));
    return stopped;
  }

  /* A request is the one caller that is told at once whether the leader takes new work. */
  private static boolean serves(Consumer<Executable> method) {
    ServletRequestAttributes request = new ServletRequestAttributes(new MockHttpServletRequest());
    request.getRequest().setAttribute(HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE, "/");
    RequestContextHolder.setRequestAttributes(request);
    try {
      method.accept(() -> {});
      return true;
    } catch (NotLeadingException e) {
      return false;
    } finally {
      RequestContextHolder.resetRequestAttributes();
      request.requestCompleted();
    }
  }

  /** Runs a task inside a {@code @Scheduled} method without {@code @LeaderOnly}. */
  void onSchedule(Runnable task) {
    nextScheduled.set(task);
  }

  void pay(String invoice) {
    work.payments(() -> trace.add(invoice));
  }

  @Override
  public void close() {
    holds.forEach(Hold::open);
    if (context != null) {
      context.close();
    }
    store.close();
  }
}
