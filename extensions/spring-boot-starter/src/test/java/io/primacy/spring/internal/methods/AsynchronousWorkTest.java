package io.primacy.spring.internal.methods;

import static io.primacy.testing.Await.await;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.NotLeadingException;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.Instance;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.LeadershipEvent;
import io.primacy.spring.PrimacyAutoConfiguration;
import io.primacy.testing.LogCapture;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.reactivestreams.Publisher;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Work that goes on after its method has returned belongs to the leadership, too. */
@Tag("slow")
final class AsynchronousWorkTest {

  private final SimulatedStore store = SimulatedStore.in(Environment.system());

  @AfterEach
  void close() {
    store.close();
  }

  /* With this order, Spring adds the advice for @Async before Primacy adds its own. */
  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  @EnableAsync(order = 0, proxyTargetClass = true)
  @Import(Jobs.class)
  static class Application {}

  static class Jobs {
    @LeaderOnly
    void run(Runnable work) {
      work.run();
    }

    @Async
    @LeaderOnly
    void async(Runnable work) {
      work.run();
    }

    @LeaderOnly
    <T> Future<T> future(Future<T> work) {
      return work;
    }

    @LeaderOnly
    <T> CompletionStage<T> stage(CompletionStage<T> work) {
      return work;
    }

    @LeaderOnly
    <T> Mono<T> mono(Mono<T> work) {
      return work;
    }

    @LeaderOnly
    <T> Flux<T> flux(Flux<T> work) {
      return work;
    }

    @LeaderOnly
    <T> Publisher<T> publisher(Publisher<T> work) {
      return work;
    }

    @LeaderOnly
    Object undeclared(Object work) {
      return work;
    }
  }

  /** Blocks until the test lets it end, or its thread is interrupted. */
  static final class Work implements Runnable {
    final CountDownLatch begun = new CountDownLatch(1);
    final CountDownLatch mayEnd = new CountDownLatch(1);
    final CompletableFuture<String> outcome = new CompletableFuture<>();

    @Override
    public void run() {
      begun.countDown();
      try {
        outcome.complete(mayEnd.await(120, SECONDS) ? "finished" : "forgotten");
      } catch (InterruptedException e) {
        outcome.complete("interrupted");
      }
    }
  }

  enum Kind {
    ASYNC,
    FUTURE,
    MONO,
    MONO_ON_THE_SUBSCRIBING_THREAD,
    FLUX,
    PUBLISHER,
    UNDECLARED_MONO,
    COMPLETABLE_FUTURE
  }

  private static void begin(Kind kind, Jobs jobs, Work work) throws InterruptedException {
    Mono<Object> elsewhere = Mono.fromRunnable(work).subscribeOn(Schedulers.boundedElastic());
    switch (kind) {
      case ASYNC -> jobs.async(work);
      case FUTURE -> {
        FutureTask<String> task = new FutureTask<>(work, "");
        assertSame(task, jobs.future(task));
        new Thread(task).start();
      }
      case MONO -> subscribe(jobs.mono(elsewhere));
      case MONO_ON_THE_SUBSCRIBING_THREAD ->
          new Thread(() -> subscribe(jobs.mono(Mono.fromRunnable(work)))).start();
      case FLUX -> subscribe(jobs.flux(elsewhere.flux()));
      case PUBLISHER -> subscribe(jobs.publisher(subscriber -> elsewhere.subscribe(subscriber)));
      case UNDECLARED_MONO -> subscribe((Mono<?>) jobs.undeclared(elsewhere));
      case COMPLETABLE_FUTURE ->
          jobs.stage(CompletableFuture.runAsync(work, task -> new Thread(task).start()));
    }
    assertTrue(work.begun.await(120, SECONDS));
  }

  private static void subscribe(Publisher<?> work) {
    Flux.from(work).onErrorComplete(NotLeadingException.class).subscribe();
  }

  private Instance startLeader(String... settings) throws Exception {
    Instance instance = Instance.start(store, "n1", Application.class, settings);
    Jobs jobs = instance.bean(Jobs.class);
    await("methods run").ignoreExceptions().untilAsserted(() -> jobs.run(() -> {}));
    return instance;
  }

  @ParameterizedTest
  @EnumSource
  void aHandoverWaitsForTheWork(Kind kind) throws Exception {
    Work work = new Work();
    try (Instance instance = startLeader("primacy.election.timing.drain-limit=2m")) {
      Jobs jobs = instance.bean(Jobs.class);
      var leadership = instance.awaitLeadership();
      begin(kind, jobs, work);

      Thread closing = new Thread(instance::stop);
      closing.start();
      leadership.ending().toCompletableFuture().get(120, SECONDS);
      closing.join(200);
      boolean held = leadership.isHeld();
      work.mayEnd.countDown();
      closing.join(60_000);

      assertTrue(held, "handed over while the work ran");
      assertFalse(closing.isAlive(), "still waits for work that has ended");
      assertEquals("finished", work.outcome.get(120, SECONDS));
    }
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "COMPLETABLE_FUTURE")
  void theWorkIsInterruptedWhenTheLeadershipIsLost(Kind kind) throws Exception {
    Work work = new Work();
    try (Instance instance = startLeader()) {
      begin(kind, instance.bean(Jobs.class), work);
      store.loseLeadershipNow("n1");
      assertEquals("interrupted", work.outcome.get(20, SECONDS));
    } finally {
      work.mayEnd.countDown();
    }
  }

  static class StuckStart {
    final Work work = new Work();
    final CompletableFuture<Void> mayReturn = new CompletableFuture<>();
    @Autowired Jobs jobs;

    @EventListener
    void granted(LeadershipEvent.Granted event) {
      jobs.async(work);
      mayReturn.join(); // Ignores interrupts, like a read from a socket.
    }
  }

  @Configuration
  @Import({Application.class, StuckStart.class})
  static class WithStuckStart {}

  @Test
  void theWorkIsInterruptedAlthoughAListenerIsStuck() throws Exception {
    try (Instance instance = Instance.start(store, "n1", WithStuckStart.class)) {
      StuckStart start = instance.bean(StuckStart.class);
      try {
        assertTrue(start.work.begun.await(120, SECONDS));
        store.loseLeadershipNow("n1");
        assertEquals("interrupted", start.work.outcome.get(20, SECONDS));
      } finally {
        start.work.mayEnd.countDown();
        start.mayReturn.complete(null);
      }
    }
  }

  @Test
  void theWorkIsCancelledAlthoughTheLogIsBlocked() throws Exception {
    Work work = new Work();
    try (Instance instance = startLeader();
        LogCapture log = LogCapture.of(Level.WARNING, "io.primacy")) {
      Jobs jobs = instance.bean(Jobs.class);
      begin(Kind.ASYNC, jobs, work);
      Future<String> future = jobs.future(new CompletableFuture<>());
      // The starter's filter would send these messages past the blocked handler.
      Logger.getLogger("io.primacy.spring.LeaderMethods").setFilter(null);
      Logger.getLogger("io.primacy.spring.UnfinishedWork").setFilter(null);
      log.block();
      store.loseLeadershipNow("n1");

      assertEquals("interrupted", work.outcome.get(120, SECONDS));
      await("cancelled").until(future::isCancelled);
      await("a blocked message").until(() -> !log.records().isEmpty());
    }
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void workThatNeverEndsIsCancelledAtTheDrainLimit(CapturedOutput output) throws Exception {
    try (Instance instance = startLeader("primacy.election.timing.drain-limit=1s")) {
      Jobs jobs = instance.bean(Jobs.class);
      CompletionStage<String> future = jobs.stage(new CompletableFuture<>());
      CompletableFuture<Object> subscriber = jobs.mono(Mono.never()).toFuture();

      instance.stop();

      await("cancelled")
          .atMost(Duration.ofSeconds(20))
          .until(future.toCompletableFuture()::isCancelled);
      assertThat(assertThrows(ExecutionException.class, () -> subscriber.get(20, SECONDS)))
          .hasCauseInstanceOf(NotLeadingException.class);
      await("a warning")
          .atMost(Duration.ofSeconds(20))
          .until(() -> output.getAll().contains("Cancelled the work of"));
    }
  }

  @Test
  void aPublisherFromTheLeaderDoesNothingAfterTheHandover() throws Exception {
    AtomicInteger runs = new AtomicInteger();
    try (Instance instance = startLeader()) {
      Jobs jobs = instance.bean(Jobs.class);
      Mono<Integer> work = jobs.mono(Mono.fromSupplier(runs::incrementAndGet));
      assertEquals(1, work.block());

      instance.stop();

      assertThrows(NotLeadingException.class, work::block);
      assertEquals(1, runs.get());
    }
  }

  @Test
  void resultsErrorsAndTheContextPassThrough() throws Exception {
    try (Instance instance = startLeader()) {
      Jobs jobs = instance.bean(Jobs.class);
      assertEquals(List.of(1, 2, 3), jobs.flux(Flux.range(1, 9)).take(3).collectList().block());
      assertThrows(
          ArithmeticException.class, jobs.mono(Mono.error(new ArithmeticException()))::block);
      Mono<String> user =
          jobs.mono(Mono.deferContextual(context -> Mono.just(context.get("user"))));
      assertEquals("ada", user.contextWrite(context -> context.put("user", "ada")).block());
      assertEquals(7, jobs.mono(jobs.mono(Mono.just(7))).block(Duration.ofMinutes(2)));
      assertEquals(7, jobs.stage(CompletableFuture.completedStage(7)).toCompletableFuture().get());
    }
  }

  static class Ticks {
    private final AtomicInteger runs = new AtomicInteger();
    private final AtomicInteger dailyRuns = new AtomicInteger();

    @Scheduled(fixedDelayString = "P1D")
    @LeaderOnly
    Mono<Void> daily() {
      return Mono.fromRunnable(dailyRuns::incrementAndGet);
    }

    int dailyRuns() {
      return dailyRuns.get();
    }

    @Scheduled(fixedDelay = 5)
    @LeaderOnly
    Mono<Void> tick() {
      return Mono.fromRunnable(runs::incrementAndGet);
    }

    int runs() {
      return runs.get();
    }
  }

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  @EnableScheduling
  @Import(Ticks.class)
  static class WithSchedule {}

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void aScheduledPublisherRunsOnlyOnTheLeader(CapturedOutput output) throws Exception {
    try (Instance first = Instance.start(store, "n1", WithSchedule.class)) {
      await("the job runs").until(() -> first.bean(Ticks.class).runs() > 0);
      await("the daily job runs").until(() -> first.bean(Ticks.class).dailyRuns() == 1);
      try (Instance second = Instance.start(store, "n2", WithSchedule.class)) {
        int before = first.bean(Ticks.class).runs();
        await("time passes").until(() -> first.bean(Ticks.class).runs() > before + 10);
        assertEquals(0, second.bean(Ticks.class).runs());
        assertThat(output.getAll()).doesNotContain("NotLeadingException");

        first.stop();

        await("the job continues").until(() -> second.bean(Ticks.class).runs() > 1);
        assertEquals(0, second.bean(Ticks.class).dailyRuns());
      }
    }
  }
}
