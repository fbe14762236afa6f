package io.primacy.spring.internal.methods;

import static io.primacy.spring.internal.jobs.LeaderJobsTest.recorded;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.primacy.election.JobRun.Result;
import io.primacy.election.NotLeadingException;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.Instance;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.LeadershipEvent;
import io.primacy.spring.internal.jobs.LeaderJobsTest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.stereotype.Component;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import org.springframework.web.servlet.HandlerMapping;
import reactor.core.publisher.Mono;

/** The section "Starting and stopping" of docs/develop/spring-boot.md. */
@Timeout(180)
@ExtendWith(OutputCaptureExtension.class)
final class HandoverOrderTest {

  private static final String THREADS = "spring.task.scheduling.pool.size=2";

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());

  static class Trace {
    final List<String> paid = new CopyOnWriteArrayList<>();
    final AtomicInteger ticks = new AtomicInteger();
    final AtomicInteger timers = new AtomicInteger();
    final CompletableFuture<Thread> timer = new CompletableFuture<>();
    final CompletableFuture<Void> begun = new CompletableFuture<>();
    final CompletableFuture<Void> mayEnd = new CompletableFuture<>();

    void block() throws Exception {
      begun.complete(null);
      mayEnd.get();
    }
  }

  @LeaderOnly
  static class Payer {
    @Autowired Trace trace;

    void pay(String invoice) {
      trace.paid.add(invoice);
    }

    void probe() {}

    Mono<Void> payReactively(String invoice) {
      return Mono.fromRunnable(() -> pay(invoice));
    }

    @Async("worker")
    void payLater(String invoice) throws Exception {
      trace.block();
      pay(invoice);
    }

    @Async("worker")
    void later(Runnable work) {
      work.run();
    }

    void ignoreInterrupts(CompletableFuture<?> until) {
      pay("begun");
      until.join();
    }

    @Scheduled(fixedDelay = 5)
    void tick() {
      trace.ticks.incrementAndGet();
    }
  }

  @Configuration
  @EnableAsync
  @Import({LeaderJobsTest.Scheduling.class, Trace.class, Payer.class})
  static class Application {
    @Autowired Payer payer;

    @Bean
    static ThreadPoolTaskExecutor worker() {
      return new ThreadPoolTaskExecutor();
    }

    @EventListener
    void revoked(LeadershipEvent.Revoked event) {
      payer.probe(); // Must not throw, even after a lost lease.
      if (event.reason().isOrderly()) {
        payer.pay("revoked");
      }
    }
  }

  @Import(Application.class)
  static class SlowStart {
    @Autowired TaskScheduler scheduler;
    @Autowired Payer payer;
    @Autowired Trace trace;

    @EventListener
    void granted(LeadershipEvent.Granted event) throws Exception {
      payer.pay("granted");
      scheduler.scheduleAtFixedRate(
          () -> {
            trace.timer.complete(Thread.currentThread());
            payer.pay("timer");
          },
          Duration.ofDays(1));
      trace.block();
    }
  }

  @Component("billing")
  @Import(Application.class)
  static class Billing {
    @Autowired Trace trace;

    @Scheduled(fixedRateString = "P7D")
    @LeaderOnly
    void payAll() throws Exception {
      trace.block();
    }
  }

  /** A request that has reached its controller. */
  private static final class Request extends ServletRequestAttributes implements AutoCloseable {

    Request() {
      super(new MockHttpServletRequest());
      getRequest().setAttribute(HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE, "/pay");
    }

    Optional<NotLeadingException> refusalOf(ThrowingCallable call) {
      RequestContextHolder.setRequestAttributes(this);
      try {
        return Optional.ofNullable((NotLeadingException) catchThrowable(call));
      } finally {
        RequestContextHolder.resetRequestAttributes();
      }
    }

    @Override
    public void close() {
      requestCompleted();
    }
  }

  private static boolean serves(Payer payer) {
    try (Request request = new Request()) {
      return request.refusalOf(payer::probe).isEmpty();
    }
  }

  private static CompletableFuture<Void> inBackground(Runnable task) {
    return CompletableFuture.runAsync(task, each -> new Thread(each).start());
  }

  private static CompletableFuture<Void> beginShutdown(Instance instance) {
    Payer payer = instance.bean(Payer.class);
    CompletableFuture<Void> stopped = inBackground(instance::stop);
    await("requests are refused").until(() -> !serves(payer));
    return stopped;
  }

  @Test
  void startupWorkRunsBeforeSchedulesAndRequests() throws Exception {
    try (Instance instance = Instance.start(store, "n1", SlowStart.class, THREADS)) {
      Trace trace = instance.bean(Trace.class);
      Payer payer = instance.bean(Payer.class);
      trace.begun.get();
      CompletableFuture<Void> worker = inBackground(() -> payer.pay("worker"));
      Thread timer = trace.timer.get();
      await("the timer waits").until(() -> timer.getState().name().endsWith("WAITING"));
      assertThat(trace.paid).containsExactly("granted");
      assertThat(trace.ticks).hasValue(0);
      assertThat(serves(payer)).isFalse();

      trace.mayEnd.complete(null);
      await("schedules and requests").until(() -> trace.ticks.get() > 0 && serves(payer));
      await("the timer's call").until(() -> trace.paid.contains("timer"));
      worker.get();
    }
  }

  @Test
  void otherThreadsCanFinishTheWorkOfAJob() throws Exception {
    try (Instance first = Instance.start(store, "n1", Billing.class, THREADS)) {
      Trace trace = first.bean(Trace.class);
      Payer payer = first.bean(Payer.class);
      trace.begun.get();

      CompletableFuture<Void> stopped = beginShutdown(first);
      payer.pay("worker");
      payer.payReactively("reactive").block();
      trace.mayEnd.complete(null);
      stopped.get();

      assertThat(trace.paid).containsExactly("worker", "reactive", "revoked");
    }
    assertRecorded(Result.SUCCEEDED);
  }

  @Test
  void aHandoverWaitsForARequestBetweenTwoCalls() throws Exception {
    try (Instance instance = Instance.start(store, "n1", Application.class)) {
      Trace trace = instance.bean(Trace.class);
      Payer payer = instance.bean(Payer.class);
      await("the leadership").until(() -> serves(payer));
      CompletableFuture<Void> stopped;
      try (Request transfer = new Request();
          Request late = new Request()) {
        assertThat(transfer.refusalOf(() -> payer.pay("debit"))).isEmpty();
        stopped = beginShutdown(instance);
        await("no handover").during(Duration.ofMillis(200)).until(() -> !stopped.isDone());
        assertThat(late.refusalOf(() -> payer.payLater("late"))).isPresent();
        assertThat(transfer.refusalOf(() -> payer.pay("credit"))).isEmpty();
      }
      stopped.get();
      assertThat(trace.paid).containsExactly("debit", "credit", "revoked");
    }
  }

  @Test
  void onlyARequestThatHasDoneNothingIsInvitedToRetry() {
    try (Instance instance = Instance.start(store, "n1", Application.class);
        Request transfer = new Request();
        Request batch = new Request()) {
      Payer payer = instance.bean(Payer.class);
      await("the first call").until(() -> transfer.refusalOf(payer::probe).isEmpty());
      store.disconnect("n1");
      store.loseLeadershipNow("n1");
      await("a plain standby").ignoreExceptions().untilAsserted(payer::probe);

      assertThat(transfer.refusalOf(payer::probe).orElseThrow().actionRan()).isTrue();
      assertThat(batch.refusalOf(() -> payer.payLater("a")).orElseThrow().actionRan()).isFalse();
      store.reconnect("n1");
    }
  }

  private void assertRecorded(Result result) {
    try (Instance next = Instance.start(store, "n2", Billing.class)) {
      await("the record is " + result)
          .until(() -> recorded(next).values().stream().anyMatch(run -> run.result() == result));
    }
  }

  @Test
  void queuedAsynchronousCallsRunBeforeTheHandover() throws Exception {
    try (Instance instance = Instance.start(store, "n1", Application.class)) {
      Trace trace = instance.bean(Trace.class);
      Payer payer = instance.bean(Payer.class);
      await("the leadership").until(() -> serves(payer));
      var _ = instance.bean(ThreadPoolTaskExecutor.class).submit(() -> trace.mayEnd.get());
      payer.payLater("a");
      payer.later(() -> payer.later(() -> payer.later(() -> payer.pay("b"))));

      CompletableFuture<Void> stopped = beginShutdown(instance);
      trace.mayEnd.complete(null);
      stopped.get();
      assertThat(trace.paid).containsExactly("a", "b", "revoked");
    }
  }

  @Test
  @Tag("slow")
  void aRefusedCallThrowsUntilTheWorkOfALostLeadershipHasEnded(CapturedOutput output)
      throws Exception {
    try (Instance first = Instance.start(store, "n1", Billing.class, THREADS)) {
      Trace trace = first.bean(Trace.class);
      Payer payer = first.bean(Payer.class);
      trace.begun.get();
      CompletableFuture<Void> mayEnd = new CompletableFuture<>();
      var _ = inBackground(() -> payer.ignoreInterrupts(mayEnd));
      await("the call").until(() -> !trace.paid.isEmpty());
      try {
        store.disconnect("n1");
        store.loseLeadershipNow("n1");
        assertThatThrownBy(() -> payer.pay("late")).isInstanceOf(NotLeadingException.class);
        first
            .bean(TaskScheduler.class)
            .scheduleAtFixedRate(
                () -> {
                  payer.pay("an exception could cancel this timer");
                  trace.timers.incrementAndGet();
                },
                Duration.ofDays(1));
        await("the timer survives").until(() -> trace.timers.get() > 0);
      } finally {
        mayEnd.complete(null);
      }
      await("a plain standby").ignoreExceptions().untilAsserted(payer::probe);
      assertThat(trace.paid).containsExactly("begun");
      assertThat(output).doesNotContain("threw an exception while stopping");

      store.reconnect("n1");
      await("the record")
          .until(() -> recorded(first).get("billing.payAll").result() == Result.UNFINISHED);
    }
  }

  @Test
  void theDrainLimitIsNamedWhenItInterruptsAJob(CapturedOutput output) throws Exception {
    String drain = "primacy.election.timing.drain-limit=500ms";
    try (Instance first = Instance.start(store, "n1", Billing.class, drain)) {
      first.bean(Trace.class).begun.get();
    }
    assertRecorded(Result.UNFINISHED);
    assertThat(output).containsPattern("Interrupted .*payAll.*primacy.election.timing.drain-limit");
  }
}
