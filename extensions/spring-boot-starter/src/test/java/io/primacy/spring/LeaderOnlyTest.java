package io.primacy.spring;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.internal.lifecycle.PrimacyLifecycle;
import io.primacy.spring.internal.methods.LeaderMethods;
import io.primacy.testing.LogCapture;
import io.primacy.testing.OwnThread;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.asm.ClassWriter;
import org.springframework.asm.Opcodes;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.Order;
import org.springframework.samples.FixedSample;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

final class LeaderOnlyTest {

  private final SimulatedStore store = SimulatedStore.in(Environment.system());

  @AfterEach
  void close() {
    store.close();
  }

  @Configuration
  @ImportAutoConfiguration({
    PrimacyAutoConfiguration.class,
    TaskExecutionAutoConfiguration.class,
    TaskSchedulingAutoConfiguration.class
  })
  @EnableScheduling
  @EnableAsync
  @Import({Jobs.class, Trace.class, Pool.class})
  static class Application {}

  /** What the application closes after its jobs, for example a connection pool. */
  static class Pool implements DisposableBean {
    volatile boolean closed;

    @Override
    public void destroy() {
      closed = true;
    }
  }

  /** What the jobs did. */
  static class Trace {
    final AtomicInteger ticks = new AtomicInteger();
    final List<String> log = new CopyOnWriteArrayList<>();
    final CountDownLatch begun = new CountDownLatch(1);
    final CountDownLatch mayEnd = new CountDownLatch(1);
  }

  static class Jobs {
    private final Trace trace;
    private final Pool pool;

    Jobs(Trace trace, Pool pool) {
      this.trace = trace;
      this.pool = pool;
    }

    @Scheduled(fixedDelay = 5)
    @LeaderOnly
    void tick() {
      trace.ticks.incrementAndGet();
    }

    @LeaderOnly
    void longJob() {
      trace.begun.countDown();
      try {
        trace.mayEnd.await();
        trace.log.add("finished, pool " + (pool.closed ? "closed" : "open"));
      } catch (InterruptedException e) {
        trace.log.add("interrupted");
      }
    }

    @LeaderOnly
    int count() {
      return 42;
    }

    @Async
    @LeaderOnly
    public CompletableFuture<String> thread() {
      return CompletableFuture.completedFuture(Thread.currentThread().getName());
    }

    @EventListener
    void changed(LeadershipEvent event) {
      trace.log.add(
          event instanceof LeadershipEvent.Revoked revoked
              ? "revoked " + revoked.reason()
              : "granted");
    }
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void aScheduledMethodRunsOnOneInstanceAndContinuesOnTheOther(CapturedOutput output)
      throws Exception {
    try (Instance first = Instance.start(store, "n1", Application.class)) {
      first.awaitLeadership();
      Jobs jobs = first.bean(Jobs.class);
      Trace trace = first.bean(Trace.class);
      await("the job runs").until(() -> trace.ticks.get() > 2);
      try (Instance second = Instance.start(store, "n2", Application.class)) {
        Jobs others = second.bean(Jobs.class);
        Trace traceOfSecond = second.bean(Trace.class);
        assertFalse(second.leads());
        others.tick();
        assertEquals(0, traceOfSecond.ticks.get());
        assertThrows(NotLeadingException.class, others::count);
        assertEquals(42, jobs.count());
        await("a sentence for people")
            .until(() -> output.getAll().contains("n1 leads payments. This instance stands by"));

        first.stop();

        second.awaitLeadership();
        await("the job continues").until(() -> traceOfSecond.ticks.get() > 2);
        assertEquals(List.of("granted", "revoked CLOSED"), trace.log);
        assertThat(traceOfSecond.log).contains("granted");
      }
    }
  }

  @Test
  void theRunningJobEndsThenTheOtherInstanceLeadsThenThePoolCloses() throws Exception {
    try (Instance first = Instance.start(store, "n1", Application.class)) {
      first.awaitLeadership();
      Jobs jobs = first.bean(Jobs.class);
      Trace trace = first.bean(Trace.class);
      Pool pool = first.bean(Pool.class);
      await("methods run").until(() -> trace.ticks.get() > 0);
      CompletableFuture<Void> job = CompletableFuture.runAsync(jobs::longJob, OwnThread::start);
      assertTrue(trace.begun.await(120, TimeUnit.SECONDS));
      try (Instance second = Instance.start(store, "n2", Application.class)) {
        LeaderMethods methods = first.bean(PrimacyLifecycle.class).methods("payments");
        CompletableFuture<Void> closed = CompletableFuture.runAsync(first::close, OwnThread::start);
        await("schedules are refused").until(() -> !methods.runScheduled("probe", held -> {}));
        int ticks = awaitStandstill(trace);
        assertFalse(second.leads());
        assertFalse(pool.closed);

        trace.mayEnd.countDown();
        second.awaitLeadership();
        closed.get(120, TimeUnit.SECONDS);
        job.get(120, TimeUnit.SECONDS);
        assertEquals(
            List.of("granted", "finished, pool open", "revoked CLOSED"), List.copyOf(trace.log));
        assertEquals(ticks, trace.ticks.get());
        assertTrue(pool.closed);
      }
    }
  }

  /* After the application begins to close, no method begins any more. */
  private static int awaitStandstill(Trace trace) throws InterruptedException {
    int[] ticks = {-1};
    await("no method begins")
        .until(() -> {
          int before = ticks[0];
          ticks[0] = trace.ticks.get();
          try {
            Thread.sleep(100);
          } catch (InterruptedException e) {
            throw new AssertionError(e);
          }
          return before == ticks[0];
        });
    return ticks[0];
  }

  @Test
  void aJobIsInterruptedWhenTheLeadershipIsLost() throws Exception {
    try (Instance instance = Instance.start(store, "n1", Application.class)) {
      Leadership leadership = instance.awaitLeadership();
      Jobs jobs = instance.bean(Jobs.class);
      Trace trace = instance.bean(Trace.class);
      await("methods run").until(() -> trace.ticks.get() > 0);
      CompletableFuture<Boolean> job =
          CompletableFuture.supplyAsync(
              () -> {
                assertThrows(NotLeadingException.class, jobs::longJob);
                return Thread.currentThread().isInterrupted();
              },
              OwnThread::start);
      assertTrue(trace.begun.await(120, TimeUnit.SECONDS));

      store.loseLeadershipNow("n1");

      assertFalse(job.get(120, TimeUnit.SECONDS), "the thread stays interrupted");
      assertEquals(EndReason.LEASE_EXPIRED, leadership.ended().toCompletableFuture().get());
      await("events").until(() -> trace.log.contains("revoked LEASE_EXPIRED"));
      assertThat(trace.log).contains("interrupted");
    }
  }

  @Test
  void anAsynchronousMethodIsCheckedOnItsOwnThread() throws Exception {
    try (Instance instance = Instance.start(store, "n1", Application.class)) {
      instance.awaitLeadership();
      Jobs jobs = instance.bean(Jobs.class);
      Trace trace = instance.bean(Trace.class);
      await("methods run").until(() -> trace.ticks.get() > 0);
      assertThat(jobs.thread().get()).startsWith("task-");
    }
  }

  @Test
  void theElectionIsABeanAlsoWithLazyInitialization() throws Exception {
    try (Instance instance =
        Instance.start(store, "n1", Application.class, "spring.main.lazy-initialization=true")) {
      Leadership leadership = instance.bean(Leadership.class);
      assertEquals(instance.awaitLeadership().token(), leadership.token());
      assertEquals("payments", leadership.election());
      assertEquals("payments", instance.bean(Elections.class).config().namespace());
    }
  }

  static class Listeners {
    final List<String> log = new CopyOnWriteArrayList<>();

    @Order(1)
    @EventListener
    void changed(LeadershipEvent event) {
      log.add(
          event instanceof LeadershipEvent.Revoked revoked
              ? "revoked " + revoked.reason()
              : "granted");
    }

    @Order(2)
    @EventListener
    void fail(LeadershipEvent.Granted event) {
      throw new IllegalStateException("no disk");
    }
  }

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  @Import(Listeners.class)
  static class WithFailingListener {}

  @Test
  void aListenerThatFailsEndsTheLeadership() throws Exception {
    try (Instance instance = Instance.start(store, "n1", WithFailingListener.class)) {
      Listeners listeners = instance.bean(Listeners.class);
      await("both events").until(() -> listeners.log.size() >= 2);
      assertEquals(List.of("granted", "revoked CONTENDER_FAILED"), listeners.log.subList(0, 2));
    }
  }

  static class Forgotten {
    @Scheduled(fixedDelay = 5)
    @LeaderOnly
    void run() {}
  }

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  @Import(Forgotten.class)
  static class WithoutScheduling {}

  @Test
  void aWarningSaysThatScheduledMethodsDoNotRun() {
    LogCapture log = LogCapture.of(Level.INFO, "io.primacy.spring.LeaderOnlyProcessor");
    try (log) {
      Instance.start(store, "n1", Application.class).close();
      Instance.start(store, "n2", WithoutScheduling.class).close();
    }
    List<String> ofTheseClasses =
        log.messages().stream().filter(text -> text.matches(".*(Jobs|Forgotten)[.].*")).toList();
    assertEquals(
        List.of(
            "@Scheduled has no effect on void io.primacy.spring.LeaderOnlyTest$Forgotten.run()."
                + " Add @EnableScheduling to the application."),
        ofTheseClasses);
  }

  static class AtStart implements ApplicationRunner {
    @LeaderOnly
    @Override
    public void run(ApplicationArguments arguments) {}

    @EventListener(ApplicationReadyEvent.class)
    @LeaderOnly
    void ready() {}

    @EventListener
    @LeaderOnly
    void granted(LeadershipEvent.Granted event) {
      System.out.println("the startup work ran");
    }

    @EventListener
    @LeaderOnly
    void atAnyTime(String event) {}
  }

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  @Import(AtStart.class)
  static class WithWorkAtStart {}

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void workThatSpringCallsBeforeTheInstanceLeadsIsReported(CapturedOutput output) throws Exception {
    store.holdRequests(); // So that it does not lead too early for the test.
    try (Instance instance = Instance.start(store, "n1", WithWorkAtStart.class)) {
      instance.context().publishEvent("a text");
      store.releaseRequests();
      instance.awaitLeadership();
      await("the listener").until(() -> output.getAll().contains("the startup work ran"));
      for (String method : List.of("run", "ready", "atAnyTime")) {
        assertThat(output.getAll())
            .as(method)
            .matches("(?s).*AtStart[.]" + method + "[(][^)]*[)] did not run, .*");
      }
      assertThat(output.getAll()).contains("@EventListener(LeadershipEvent.Granted.class)");
      assertThat(output.getAll()).doesNotContain("$AtStart.granted(");
    }
  }

  static class Misspelt {
    @LeaderOnly("invoces")
    void run() {}
  }

  static class Fixed {
    @SuppressWarnings("UnusedMethod") // The starter must find and refuse it.
    @LeaderOnly
    private void run() {}
  }

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  @Import(Misspelt.class)
  static class WithMisspelt {}

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  @Import(Fixed.class)
  static class WithFixed {}

  static class FixedRunner implements ApplicationRunner {
    @Override
    public void run(ApplicationArguments arguments) {}

    @LeaderOnly
    final void work() {}
  }

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  static class WithFixedBehindAnInterfaceOfSpring {

    @Bean
    ApplicationRunner runner() {
      return new FixedRunner();
    }
  }

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  @Import(FixedSample.class)
  static class WithFixedSample {}

  @Test
  void anAnnotationWithoutEffectPreventsTheStart() {
    assertRefused(
        WithMisspelt.class,
        "@LeaderOnly names the election 'invoces', but primacy.elections contains only payments."
            + " Add it there, or correct the name.");
    assertRefused(
        WithFixed.class,
        "@LeaderOnly has no effect on private void io.primacy.spring.LeaderOnlyTest$Fixed.run()."
            + " Remove the modifier private, final or static.");
    assertRefused(
        WithFixedBehindAnInterfaceOfSpring.class,
        "@LeaderOnly has no effect on final void"
            + " io.primacy.spring.LeaderOnlyTest$FixedRunner.work()."
            + " Remove the modifier private, final or static.");
    assertRefused(
        WithFixedSample.class,
        "@LeaderOnly has no effect on private void org.springframework.samples.FixedSample.run()."
            + " Remove the modifier private, final or static.");
  }

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  static class WithUnusableBean {

    @Bean
    static BeanDefinitionRegistryPostProcessor unusable() {
      return registry -> {
        RootBeanDefinition bean = new RootBeanDefinition(classThatNeedsAMissingOne());
        bean.setLazyInit(true);
        registry.registerBeanDefinition("needsMissingClass", bean);
      };
    }

    private static Class<?> classThatNeedsAMissingOne() {
      ClassWriter writer = new ClassWriter(0);
      String name = "io/primacy/spring/Unusable";
      int modifiers = Opcodes.ACC_PUBLIC | Opcodes.ACC_ABSTRACT;
      writer.visit(Opcodes.V17, modifiers, name, null, "java/lang/Object", null);
      writer.visitMethod(modifiers, "use", "(Lmissing/Optional;)V", null, null).visitEnd();
      writer.visitEnd();
      ClassLoader loader =
          new ClassLoader(LeaderOnlyTest.class.getClassLoader()) {
            @Override
            protected Class<?> findClass(String unused) {
              byte[] code = writer.toByteArray();
              return defineClass(name.replace('/', '.'), code, 0, code.length);
            }
          };
      try {
        return loader.loadClass(name.replace('/', '.'));
      } catch (ClassNotFoundException e) {
        throw new AssertionError(e);
      }
    }
  }

  @Test
  void aLazyBeanWhoseClassNeedsAMissingOneDoesNotPreventTheStart() throws Exception {
    try (Instance instance = Instance.start(store, "n1", WithUnusableBean.class)) {
      instance.awaitLeadership();
    }
  }

  private void assertRefused(Class<?> application, String message) {
    assertEquals(message, Instance.refusal(() -> Instance.start(store, "n1", application).close()));
  }
}
