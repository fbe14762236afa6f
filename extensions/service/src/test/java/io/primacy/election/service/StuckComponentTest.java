package io.primacy.election.service;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.service.LifecycleSettings.WhenStuck;
import io.primacy.testing.Fields;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Components that do not return in time. */
@Timeout(300)
class StuckComponentTest {

  private final Rehearsal play = new Rehearsal();
  private final FakeLeadership leadership = new FakeLeadership(5);

  @AfterEach
  void end() {
    play.close();
  }

  @Test
  void aStartThatTakesTooLongFails() {
    play.with(Rehearsal.SHORT, Rehearsal.LONG, WhenStuck.REPORT);
    play.journal.starts(FakeComponent.forEver());
    Lifecycle lifecycle = play.lifecycle(play.journal, play.listener);

    Exception thrown =
        assertThrows(Exception.class, () -> lifecycle.granted(new FakeLeadership(5)));

    assertEquals("journal did not start within 200 ms", thrown.getMessage());
    assertEquals(List.of("start journal 5"), play.log);
  }

  @Test
  void aStartThatHangsDoesNotHangTheEndOfTheLeadership() throws Exception {
    play.with(Rehearsal.LONG, Rehearsal.SHORT, WhenStuck.REPORT);
    CountDownLatch reached = new CountDownLatch(1);
    play.journal.starts(activation -> {
      reached.countDown();
      FakeComponent.deafUntil(play.release).run(activation);
    });
    Lifecycle lifecycle = play.lifecycle(play.journal, play.listener);
    CompletableFuture<Void> granted = Rehearsal.inBackground(() -> lifecycle.granted(leadership));
    reached.await();

    leadership.end(EndReason.LEASE_EXPIRED);
    assertTimeoutPreemptively(
        Rehearsal.LONG.dividedBy(2),
        () -> {
          granted.get();
          lifecycle.revoked(leadership, EndReason.LEASE_EXPIRED);
        });
    assertEquals(LifecycleState.Phase.FAILED, lifecycle.state().phase());
    assertEquals("journal did not return from start", lifecycle.state().detail());

    // While it is stuck, nothing is started for another leadership.
    FakeLeadership next = new FakeLeadership(8);
    Exception thrown = assertThrows(Exception.class, () -> lifecycle.granted(next));
    assertEquals("journal has not stopped since token 5", thrown.getMessage());
    lifecycle.revoked(next, EndReason.CONTENDER_FAILED);
    next.end(EndReason.CONTENDER_FAILED);

    // It comes to its end: then it has started, and so is stopped, once.
    play.release.countDown();
    await("freed").until(() -> play.log.contains("stop journal 5 LEASE_EXPIRED"));
    AtomicLong token = new AtomicLong(8);
    await("started again")
        .until(() -> succeeds(lifecycle, new FakeLeadership(token.incrementAndGet())));
    assertEquals(LifecycleState.Phase.ACTIVE, lifecycle.state().phase());
    assertEquals(1, play.log.stream().filter("stop journal 5 LEASE_EXPIRED"::equals).count());
  }

  @Test
  void anAbandonedStartFailsAndStaysStuckUntilItsLateStopHasEnded() throws Exception {
    play.with(Rehearsal.SHORT, Duration.ZERO, WhenStuck.REPORT);
    Lifecycle lifecycle = play.lifecycle(play.journal, play.listener);
    CompletableFuture<Boolean> stuckWhileStopping = new CompletableFuture<>();
    play.journal.starts(FakeComponent.deafUntil(play.release));
    play.journal.stops(activation -> {
      stuckWhileStopping.complete(lifecycle.hasStuckWork());
      throw new AssertionError("thrown by the test");
    });

    Exception thrown = assertThrows(Exception.class, () -> lifecycle.granted(leadership));
    lifecycle.revoked(leadership, EndReason.HANDED_OVER);
    leadership.end(EndReason.HANDED_OVER);
    play.release.countDown();

    assertEquals("journal did not start within 200 ms, and did not return", thrown.getMessage());
    assertTrue(stuckWhileStopping.get());
    await("freed").until(() -> !lifecycle.hasStuckWork());
    assertThat(play.log)
        .containsExactly("start journal 5", "started journal 5", "stop journal 5 LEASE_EXPIRED");
  }

  @Test
  void anAbandonedStartThatThrowsIsNotStopped() throws Exception {
    play.with(Rehearsal.LONG, Duration.ZERO, WhenStuck.REPORT);
    play.journal.starts(activation -> {
      leadership.end(EndReason.FENCED);
      FakeComponent.deafUntil(play.release).run(activation);
      throw new IOException("port in use");
    });
    Lifecycle lifecycle = play.lifecycle(play.journal);
    lifecycle.granted(leadership);
    lifecycle.revoked(leadership, EndReason.FENCED);

    play.release.countDown();

    await("freed").until(() -> !lifecycle.hasStuckWork());
    assertThat(play.log).containsExactly("start journal 5");
  }

  @Test
  void aNodeStaysStuckUntilItsLastComponentHasReturned() throws Exception {
    play.with(Rehearsal.LONG, Duration.ZERO, WhenStuck.REPORT);
    CountDownLatch releaseListener = new CountDownLatch(1);
    play.listener.stops(FakeComponent.deafUntil(releaseListener));
    play.journal.stops(FakeComponent.deafUntil(play.release));
    Lifecycle lifecycle = play.lifecycle(play.journal, play.listener);
    CandidacyController node = new CandidacyController(play.elections, "ledger", Candidacy.plain());
    lifecycle.onChange(node);
    lifecycle.granted(leadership);
    lifecycle.revoked(leadership, EndReason.HANDED_OVER);

    releaseListener.countDown();

    await("freed").until(() -> !node.candidacy().attributes().toString().contains("listener"));
    assertFalse(node.candidacy().eligible());
    assertTrue(lifecycle.hasStuckWork());
    assertEquals(LifecycleState.Phase.FAILED, lifecycle.state().phase());

    play.release.countDown();

    await("eligible").until(() -> node.candidacy().eligible());
    assertThat(play.log).filteredOn(line -> line.startsWith("stop")).hasSize(2);
  }

  @Test
  void aLateComponentIsReportedAndTheOthersAreStopped() throws Exception {
    play.with(Rehearsal.LONG, Rehearsal.SHORT, WhenStuck.REPORT);
    play.listener.stops(FakeComponent.deafUntil(play.release));
    Lifecycle lifecycle = play.lifecycle(play.journal, play.listener);
    lifecycle.granted(leadership);

    lifecycle.revoked(leadership, EndReason.CLOSED);

    assertEquals("stop journal 5 CLOSED", play.lastSaid());
    assertEquals("DRAINING FAILED 5 listener did not stop within 200 ms", play.states.get(3));
    assertEquals(LifecycleState.Phase.FAILED, lifecycle.state().phase());
    assertEquals(List.of(), play.halts);
    play.release.countDown();
    await("no longer failed")
        .until(() -> lifecycle.state().phase() == LifecycleState.Phase.PASSIVE);
    String freed = "FAILED PASSIVE 5 listener returned after all";
    await("reported").until(() -> play.lastState().equals(freed)); // By the other thread.
  }

  @Test
  void anOverdueDrainEndsTheLeadershipAndReportsUnfinishedWork() throws Exception {
    play.listener.stops(FakeComponent.deafUntil(play.release));
    Lifecycle lifecycle = play.lifecycle(play.listener);
    lifecycle.granted(leadership);
    CompletableFuture<Void> revoked =
        Rehearsal.inBackground(() -> lifecycle.revoked(leadership, EndReason.DRAINED));
    await("drains").until(() -> lifecycle.state().phase() == LifecycleState.Phase.DRAINING);

    leadership.end(EndReason.DRAINED);

    String ended = "DRAINING PASSIVE 5 drained, before its work had stopped";
    await("reported").until(() -> play.lastState().equals(ended)); // By the other thread.
    play.release.countDown();
    revoked.get();
    assertEquals(4, play.states.size(), play.states::toString);
  }

  @Test
  void aComponentIsNotAskedToFinishItsWorkOnceTheLeadershipIsOver() throws Exception {
    play.listener.stops(activation -> leadership.end(EndReason.CLOSED)); // The drain limit expires.
    Lifecycle lifecycle = play.lifecycle(play.journal, play.listener);
    lifecycle.granted(leadership);

    lifecycle.revoked(leadership, EndReason.CLOSED);

    assertEquals("stop journal 5 LEASE_EXPIRED", play.lastSaid());
  }

  @Test
  void aStopIsInterruptedBeforeItIsGivenUp() throws Exception {
    play.with(Rehearsal.LONG, Duration.ofSeconds(2), WhenStuck.HALT);
    play.listener.stops(FakeComponent.forEver());
    Lifecycle lifecycle = play.lifecycle(play.listener);
    lifecycle.granted(leadership);

    lifecycle.revoked(leadership, EndReason.CLOSED);

    assertEquals(LifecycleState.Phase.PASSIVE, lifecycle.state().phase());
    assertEquals(List.of(), play.halts);
  }

  @Test
  void aBlockedLogDelaysTheHaltByHalfOfTheTimeThatIsLeft() {
    assertEquals(1_000, Halt.waitMillis(Duration.ofSeconds(2)));
    assertEquals(100, Halt.waitMillis(Duration.ofSeconds(-1)));
    assertEquals(5_000, Halt.waitMillis(Duration.ofHours(1)));
  }

  @Test
  void theHaltPolicyEndsTheProcessIfAComponentDoesNotStop() throws Exception {
    play.with(Rehearsal.LONG, Rehearsal.SHORT, WhenStuck.HALT);
    play.listener.stops(FakeComponent.deafUntil(play.release));
    Lifecycle lifecycle = play.lifecycle(play.journal, play.listener);
    lifecycle.granted(leadership);

    lifecycle.revoked(leadership, EndReason.CLOSED);

    assertEquals(
        List.of("listener did not stop within 200 ms in activation 5 of 'ledger'"), play.halts);
    // The lease is checked every 10 ms. That counts the time allowed, and load only lowers it.
    assertThat(leadership.leaseChecks).hasValueLessThan(25);
  }

  @Test
  void theHaltPolicyEndsTheProcessBeforeTheSharedDrainLimit() throws Exception {
    Duration drainLimit = play.elections.config().timing().drainLimit();
    play.with(Rehearsal.LONG, drainLimit, WhenStuck.HALT);
    play.listener.stops(activation -> Thread.sleep(1000));
    play.journal.stops(FakeComponent.deafUntil(play.release));
    Lifecycle lifecycle = play.lifecycle(play.journal, play.listener);
    lifecycle.granted(leadership);

    lifecycle.revoked(leadership, EndReason.HANDED_OVER);

    // 2700 ms in total, of which the listener took 1000 ms.
    assertHalted("journal did not stop within 1?[0-9]{1,3} ms");
  }

  @Test
  void theSharedDrainLimitBeginsWithTheRequestToHandOver() throws Exception {
    play.with(Rehearsal.LONG, Duration.ofSeconds(1), WhenStuck.HALT);
    CompletableFuture<Activation> activation = new CompletableFuture<>();
    play.listener.starts(activation::complete).stops(FakeComponent.deafUntil(play.release));
    Lifecycle lifecycle = play.lifecycle(play.listener);
    lifecycle.granted(leadership);
    leadership.ask(EndReason.HANDED_OVER);

    // Nine tenths of the drain limit pass before the election calls revoked.
    Fields.set(activation.get(), "cancelledAt", System.nanoTime() - 2_700_000_000L);
    lifecycle.revoked(leadership, EndReason.HANDED_OVER);

    assertHalted("listener did not stop within 0 ms");
    assertThat(play.timesLeftAtHalt.get(0)).isLessThanOrEqualTo(Duration.ofMillis(300));
  }

  /* The limits are so long that only the lease or its margin can end the wait. */
  @ParameterizedTest
  @CsvSource({"start, HANDED_OVER", "start, LEASE_EXPIRED", "stop, HANDED_OVER"})
  void theHaltPolicyDoesNotWaitForAnInterruptedCallBeyondTheLease(String call, EndReason reason) {
    Duration hour = Duration.ofHours(1);
    try (Rehearsal patient = new Rehearsal(Duration.ofSeconds(10), hour)) {
      FakeComponent.Act hangs =
          activation -> {
            leadership.ask(reason);
            leadership.runOut();
            FakeComponent.deafUntil(patient.release).run(activation);
          };
      Lifecycle lifecycle =
          patient
              .with(hour, hour, WhenStuck.HALT)
              .lifecycle(
                  call.equals("start")
                      ? patient.journal.starts(hangs)
                      : patient.journal.stops(hangs));

      assertTimeoutPreemptively(
          Rehearsal.LONG.dividedBy(2),
          () -> {
            lifecycle.granted(leadership);
            lifecycle.revoked(leadership, reason);
          });

      assertThat(patient.halts).singleElement().asString().contains("journal did not", call);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"HANDED_OVER", "LEASE_EXPIRED"})
  void aStopGetsItsTimeEvenIfTheElectionsThreadIsInterrupted(EndReason reason) throws Exception {
    Thread caller = Thread.currentThread();
    try (Rehearsal patient = new Rehearsal(Duration.ofMinutes(10), Rehearsal.LONG)) {
      patient.with(Rehearsal.LONG, Rehearsal.LONG, WhenStuck.HALT);
      patient.journal.stops(activation -> {
        await().until(() -> caller.getState() == Thread.State.TIMED_WAITING);
        patient.log.add("stopped");
      });
      Lifecycle lifecycle = patient.lifecycle(patient.journal);
      lifecycle.granted(leadership);
      if (!reason.isOrderly()) {
        leadership.end(reason);
      }

      caller.interrupt();
      lifecycle.revoked(leadership, reason);

      assertTrue(Thread.interrupted());
      assertEquals("stopped", patient.lastSaid());
      assertEquals(List.of(), patient.halts);
    }
  }

  @Test
  void theHaltPolicyEndsTheProcessIfTheLeaseEndsDuringAStop() throws Exception {
    play.with(Rehearsal.LONG, Duration.ofSeconds(2), WhenStuck.HALT);
    play.listener.stops(activation -> {
      leadership.runOut();
      FakeComponent.deafUntil(play.release).run(activation);
    });
    Lifecycle lifecycle = play.lifecycle(play.listener);
    lifecycle.granted(leadership);

    lifecycle.revoked(leadership, EndReason.CLOSED);

    assertHalted("listener did not stop before the lease ended");
  }

  @Test
  void theHaltPolicyEndsTheProcessSoonAfterALostLeadership() throws Exception {
    play.with(Rehearsal.LONG, Duration.ofSeconds(2), WhenStuck.HALT);
    play.listener.stops(FakeComponent.deafUntil(play.release));
    Lifecycle lifecycle = play.lifecycle(play.listener);
    lifecycle.granted(leadership);

    leadership.end(EndReason.LEASE_EXPIRED);
    lifecycle.revoked(leadership, EndReason.LEASE_EXPIRED);

    assertHalted("listener did not stop within [0-9]{1,3} ms"); // The margin is 100 ms.
  }

  @Test
  void allComponentsShareTheMarginAfterALostLeadership() throws Exception {
    play.with(Rehearsal.LONG, Rehearsal.LONG, WhenStuck.HALT);
    CompletableFuture<Activation> activation = new CompletableFuture<>();
    play.listener.starts(activation::complete).stops(FakeComponent.deafUntil(play.release));
    Lifecycle lifecycle = play.lifecycle(play.listener);
    lifecycle.granted(leadership);
    leadership.end(EndReason.LEASE_EXPIRED);

    // As if other components had needed the whole margin to stop.
    long margin = play.elections.config().timing().margin().toNanos();
    Fields.set(activation.get(), "cancelledAt", System.nanoTime() - margin);
    lifecycle.revoked(leadership, EndReason.LEASE_EXPIRED);

    assertHalted("listener did not stop within 0 ms");
  }

  @Test
  void aComponentThatThrowsWhenItStopsCountsAsStopped() throws Exception {
    play.listener.stops(activation -> {
      throw new IllegalStateException("thrown by the test");
    });
    Lifecycle lifecycle = play.lifecycle(play.journal, play.listener);
    lifecycle.granted(leadership);

    lifecycle.revoked(leadership, EndReason.CLOSED);

    assertEquals("stop journal 5 CLOSED", play.lastSaid());
    assertEquals(LifecycleState.Phase.PASSIVE, lifecycle.state().phase());
  }

  @Test
  void componentsAreStoppedAlsoIfNoThreadCanBeCreated() throws Exception {
    AtomicBoolean exhausted = new AtomicBoolean();
    Lifecycle lifecycle = withThreadsUntil(exhausted);
    lifecycle.granted(leadership);

    exhausted.set(true);
    Rehearsal.inBackground(() -> lifecycle.revoked(leadership, EndReason.CLOSED)).get();

    assertEquals(
        List.of("stop listener 5 CLOSED", "stop journal 5 CLOSED"),
        play.log.subList(4, play.log.size()));
    assertEquals(List.of(), play.halts);
  }

  @Test
  void theHaltPolicyEndsTheProcessIfNoThreadCanBeCreatedForAStop() throws Exception {
    play.with(Rehearsal.LONG, Rehearsal.LONG, WhenStuck.HALT);
    AtomicBoolean exhausted = new AtomicBoolean();
    Lifecycle lifecycle = withThreadsUntil(exhausted);
    lifecycle.granted(leadership);

    exhausted.set(true);
    Rehearsal.inBackground(() -> lifecycle.revoked(leadership, EndReason.CLOSED)).get();

    assertEquals(
        "no thread can be created to stop listener in activation 5 of 'ledger'", play.halts.get(0));
  }

  @Test
  void aComponentThatReturnsLateIsFreedAlsoIfNoThreadCanBeCreated() throws Exception {
    play.with(Rehearsal.LONG, Rehearsal.SHORT, WhenStuck.REPORT);
    play.listener.stops(FakeComponent.deafUntil(play.release));
    AtomicBoolean exhausted = new AtomicBoolean();
    Lifecycle lifecycle = withThreadsUntil(exhausted);
    lifecycle.granted(leadership);
    lifecycle.revoked(leadership, EndReason.CLOSED);
    assertEquals(LifecycleState.Phase.FAILED, lifecycle.state().phase());

    exhausted.set(true);
    play.release.countDown();

    await("freed").until(() -> lifecycle.state().phase() == LifecycleState.Phase.PASSIVE);
  }

  private Lifecycle withThreadsUntil(AtomicBoolean exhausted) {
    ThreadFactory threads =
        task -> {
          if (exhausted.get()) {
            throw new OutOfMemoryError("unable to create native thread");
          }
          return new Thread(task);
        };
    return play.lifecycle(threads, play.journal, play.listener);
  }

  private void assertHalted(String why) {
    assertEquals(1, play.halts.size(), play.halts::toString);
    String said = play.halts.get(0);
    assertThat(said).matches(why + " in activation 5 of 'ledger'");
  }

  private static boolean succeeds(Lifecycle lifecycle, Leadership leadership) throws Exception {
    try {
      lifecycle.granted(leadership);
      return true;
    } catch (StartFailedException e) {
      lifecycle.revoked(leadership, EndReason.CONTENDER_FAILED);
      return false;
    }
  }
}
