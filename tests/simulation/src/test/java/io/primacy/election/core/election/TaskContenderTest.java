package io.primacy.election.core.election;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Contender;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.core.safety.Lease;
import io.primacy.election.core.safety.Lease.Moment;
import io.primacy.election.internal.text.LogWriter;
import io.primacy.election.tck.sim.ManualLoop;
import io.primacy.testing.LogCapture;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;

/** The races and shortages that {@code WhileLeadingTest} cannot arrange on a real node. */
class TaskContenderTest {

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final ManualLoop clock = new ManualLoop();
  private final Lease lease = new Lease(clock, 1_000_000_000L, Moment.now(clock), () -> {});
  private final List<String> told = new CopyOnWriteArrayList<>();
  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> mayRun = new CompletableFuture<>();
  private final AtomicBoolean lacksMemory = new AtomicBoolean();

  private final ContenderCalls calls =
      new ContenderCalls(
          Runnable::run,
          new LogWriter(),
          (_, error) -> {
            if (lacksMemory.getAndSet(false)) {
              throw new OutOfMemoryError("thrown by a test");
            }
            told.add("ended " + error.orElse("normally"));
          });

  /** Its threads reach the task only when the test lets them. */
  private final ThreadFactory delayed =
      body -> {
        Thread thread =
            new Thread(() -> {
              mayRun.join();
              body.run();
            });
        threads.add(thread);
        return thread;
      };

  private HeldLeadership grant(Contender contender) {
    HeldLeadership leadership = new HeldLeadership("ledger", 7, lease, new Work(contender));
    calls.grant(leadership, succeeded -> told.add("granted " + succeeded));
    return leadership;
  }

  private HeldLeadership grant(Contender.Task task) {
    return grant(new TaskContender(task, delayed));
  }

  private void revoke(HeldLeadership leadership) {
    calls.revoke(leadership, EndReason.HANDED_OVER, () -> told.add("revoked"));
  }

  private void runTask() throws InterruptedException {
    mayRun.complete(null);
    assertThat(threads.getFirst().join(PATIENCE)).isTrue();
  }

  private Thread revokeUntilItWaits(HeldLeadership leadership) {
    Thread caller = Thread.ofPlatform().daemon().start(() -> revoke(leadership));
    await("revoked waits").until(() -> caller.getState() == Thread.State.WAITING);
    return caller;
  }

  @Test
  void aTaskThatIsRevokedBeforeItsThreadRunsNeverBegins() throws Exception {
    Thread caller = revokeUntilItWaits(grant(_ -> told.add("task")));

    runTask();

    assertThat(caller.join(PATIENCE)).isTrue();
    assertThat(told).containsExactly("granted true", "revoked");
  }

  @Test
  void aTaskWhoseLeadershipEndsBeforeItsThreadRunsNeverBegins() throws Exception {
    grant(_ -> told.add("task")).end();

    runTask();

    assertThat(told).containsExactly("granted true");
  }

  @Test
  void anInterruptOfTheCallerDoesNotEndTheWaitForTheTask() throws Exception {
    Thread caller = revokeUntilItWaits(grant(_ -> {}));

    caller.interrupt();

    assertThat(caller.join(Duration.ofMillis(200))).isFalse();
    runTask();
    assertThat(caller.join(PATIENCE)).isTrue();
    assertThat(caller.isInterrupted()).isTrue();
  }

  @Test
  void aThreadThatCannotStartFailsTheStartAndIsNotAwaited() {
    ThreadFactory exhausted =
        body ->
            new Thread(body) {
              @Override
              public void start() {
                throw new OutOfMemoryError("unable to create native thread, says a test");
              }
            };

    HeldLeadership leadership = grant(new TaskContender(_ -> told.add("task"), exhausted));
    revoke(leadership);

    assertThat(told).containsExactly("granted false", "revoked");
    assertThat(leadership.startError()).contains("unable to create native thread");
  }

  @Test
  void theEndOfTheTaskIsReportedAgainIfMemoryHasRunOut() throws Exception {
    lacksMemory.set(true);
    grant(_ -> {
      throw new IOException("disk");
    });

    runTask();

    assertThat(told).containsExactly("granted true", "ended java.io.IOException: disk");
  }

  @Test
  void aTaskThatNoticesTheEndOfItsLeadershipFirstHasNotFailed() throws Exception {
    CompletableFuture<HeldLeadership> held = new CompletableFuture<>();
    held.complete(
        grant(leadership ->
            leadership.whileHeld(() -> {
              held.get().end();
              return "paid";
            })));

    runTask();

    assertThat(told).containsExactly("granted true");
  }

  @Test
  void whileTheTaskStopsOnlyAnExceptionThatTheInterruptDoesNotExplainIsLogged() throws Exception {
    Exception interrupt = new IllegalStateException(new InterruptedException());
    Exception other = new IOException("disk");
    mayRun.complete(null);
    try (LogCapture log = LogCapture.of(Level.INFO, TaskContender.class)) {
      for (Exception thrown : List.of(interrupt, other)) {
        CountDownLatch running = new CountDownLatch(1);
        HeldLeadership leadership =
            grant(_ -> {
              try {
                running.countDown();
                new CountDownLatch(1).await();
              } catch (InterruptedException _) {
                throw thrown;
              }
            });
        running.await();
        revoke(leadership);
      }

      await("the exception is logged")
          .until(() -> log.records().stream().map(LogRecord::getThrown).anyMatch(other::equals));
      assertThat(log.records()).extracting(LogRecord::getThrown).doesNotContain(interrupt);
    }
    assertThat(told).containsExactly("granted true", "revoked", "granted true", "revoked");
  }

  /* As in two namespaces, and with an extension that wraps the leadership anew for each call. */
  @Test
  void leadershipsWithTheSameNameAndTokenAreToldApartBehindWrappers() throws Exception {
    Contender shared = new TaskContender(_ -> new CountDownLatch(1).await(), delayed);
    List<Leadership> leaderships =
        List.of(1, 2, 3).stream()
            .<Leadership>map(_ -> new HeldLeadership("ledger", 7, lease, new Work(shared)))
            .toList();
    mayRun.complete(null);
    for (Leadership leadership : leaderships) {
      shared.granted(wrap(leadership));
    }

    shared.revoked(wrap(leaderships.get(1)), EndReason.CLOSED);

    assertThat(threads).extracting(Thread::isAlive).containsExactly(true, false, true);
    shared.revoked(wrap(leaderships.get(0)), EndReason.CLOSED);
    shared.revoked(wrap(leaderships.get(2)), EndReason.CLOSED);
    assertThat(threads).noneMatch(Thread::isAlive);
  }

  @Test
  void aWrapperMayCopyTheToken() throws Exception {
    Contender shared = new TaskContender(_ -> new CountDownLatch(1).await(), delayed);
    mayRun.complete(null);
    shared.granted(new HeldLeadership("mail", 7, lease, new Work(shared)));
    shared.granted(new HeldLeadership("ledger", 8, lease, new Work(shared)));
    shared.granted(new HeldLeadership("ledger", 7, lease, new Work(shared)));

    shared.revoked(new HeldLeadership("ledger", 7, lease, new Work(shared)), EndReason.CLOSED);

    assertThat(threads).extracting(Thread::isAlive).containsExactly(true, true, false);
    shared.revoked(new HeldLeadership("mail", 7, lease, new Work(shared)), EndReason.CLOSED);
    shared.revoked(new HeldLeadership("ledger", 8, lease, new Work(shared)), EndReason.CLOSED);
  }

  @Test
  void aTaskThatEndsOutOfReachOfItsElectionSaysSo() throws Exception {
    Contender contender = new TaskContender(_ -> {}, delayed);
    try (LogCapture log = LogCapture.of(Level.SEVERE, TaskContender.class)) {
      contender.granted(new HeldLeadership("by-hand", 7, lease, new Work(contender)));

      runTask();

      await("the error is logged").until(() -> log.contains("'by-hand' continues without work"));
    }
  }

  private static Leadership wrap(Leadership leadership) {
    return (Leadership)
        Proxy.newProxyInstance(
            Leadership.class.getClassLoader(),
            new Class<?>[] {Leadership.class},
            (_, method, arguments) -> method.invoke(leadership, arguments));
  }
}
