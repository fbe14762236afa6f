package io.primacy.election.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.primacy.election.Contender;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.internal.admin.WorkReports;
import io.primacy.election.service.metrics.ElectionMetrics;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests how components start and stop with a leadership. The test plays the role of the election.
 */
@Timeout(300)
class LifecycleTest {

  private final Rehearsal play = new Rehearsal();
  private final FakeLeadership leadership = new FakeLeadership(5);

  @AfterEach
  void end() {
    play.close();
  }

  @Test
  void componentsStartInOrderAndStopInReverse() throws Exception {
    Lifecycle lifecycle = play.lifecycle(play.journal, play.listener, play.scheduler);

    lifecycle.granted(leadership);
    assertEquals(LifecycleState.Phase.ACTIVE, lifecycle.state().phase());
    assertEquals(OptionalLong.of(5), lifecycle.state().token());
    lifecycle.revoked(leadership, EndReason.HANDED_OVER);
    leadership.end(EndReason.HANDED_OVER);

    assertEquals(
        List.of(
            "start journal 5",
            "started journal 5",
            "start listener 5",
            "started listener 5",
            "start scheduler 5",
            "started scheduler 5",
            "stop scheduler 5 HANDED_OVER",
            "stop listener 5 HANDED_OVER",
            "stop journal 5 HANDED_OVER"),
        play.log);
    assertEquals(
        List.of(
            "PASSIVE ACTIVATING 5 elected",
            "ACTIVATING ACTIVE 5 3 started",
            "ACTIVE DRAINING 5 handed over",
            "DRAINING PASSIVE 5 handed over"),
        play.states);
  }

  @Test
  void aReplacedLeaderStopsItsComponentsWithoutDraining() throws Exception {
    Lifecycle lifecycle = play.lifecycle(play.journal, play.listener);
    lifecycle.granted(leadership);

    leadership.end(EndReason.LEASE_EXPIRED);
    lifecycle.revoked(leadership, EndReason.LEASE_EXPIRED);

    assertEquals("stop journal 5 LEASE_EXPIRED", play.lastSaid());
    assertEquals("ACTIVE PASSIVE 5 lease expired", play.lastState());
  }

  @Test
  void anExpiredLeadershipIsNotShown() throws Exception {
    Lifecycle lifecycle = play.lifecycle(play.journal);
    lifecycle.granted(leadership);

    leadership.runOut();

    LifecycleState state = lifecycle.state();
    assertEquals(LifecycleState.Phase.PASSIVE, state.phase());
    assertEquals(OptionalLong.empty(), state.token());
    assertEquals("the leadership is over", state.detail());

    leadership.ask(EndReason.HANDED_OVER); // A drain needs the lease too.

    assertEquals(LifecycleState.Phase.PASSIVE, lifecycle.state().phase());
  }

  @Test
  void aStartIsCancelledHalfWayWhenTheLeadershipEnds() throws Exception {
    CountDownLatch reached = new CountDownLatch(1);
    play.listener.starts(activation -> {
      reached.countDown();
      try {
        FakeComponent.forEver().run(activation);
      } finally {
        play.log.add("gives up, cancelled " + activation.isCancelled());
      }
    });
    Lifecycle lifecycle = play.lifecycle(play.journal, play.listener, play.scheduler);
    CompletableFuture<Void> granted = Rehearsal.inBackground(() -> lifecycle.granted(leadership));
    reached.await();

    leadership.end(EndReason.FENCED);
    granted.get(); // It was no failure of this node.
    lifecycle.revoked(leadership, EndReason.FENCED);

    assertEquals(
        List.of(
            "start journal 5",
            "started journal 5",
            "start listener 5",
            "gives up, cancelled true",
            "stop journal 5 FENCED"),
        play.log);
    assertEquals(
        List.of("PASSIVE ACTIVATING 5 elected", "ACTIVATING PASSIVE 5 fenced"), play.states);
  }

  @Test
  void aStartIsCancelledHalfWayWhenTheNodeIsAskedToFinish() throws Exception {
    CountDownLatch reached = new CountDownLatch(1);
    play.listener.starts(activation -> {
      reached.countDown();
      FakeComponent.forEver().run(activation);
    });
    Lifecycle lifecycle = play.lifecycle(play.journal, play.listener);
    CompletableFuture<Void> granted = Rehearsal.inBackground(() -> lifecycle.granted(leadership));
    reached.await();

    leadership.ask(EndReason.DRAINED);
    granted.get();
    assertTrue(leadership.isHeld());
    assertEquals(LifecycleState.Phase.DRAINING, lifecycle.state().phase());
    lifecycle.revoked(leadership, EndReason.DRAINED);

    assertEquals("stop journal 5 DRAINED", play.lastSaid());
    assertEquals("DRAINING PASSIVE 5 drained", play.lastState());
  }

  @Test
  void aComponentCanAskWhetherItIsCancelled() throws Exception {
    CountDownLatch reached = new CountDownLatch(1);
    play.journal.starts(activation -> {
      reached.countDown();
      // Also waits for the interrupt, so that the start always returns after the cancellation
      // has been noticed.
      while (!activation.isCancelled() || !Thread.currentThread().isInterrupted()) {
        Thread.onSpinWait();
      }
    });
    Lifecycle lifecycle = play.lifecycle(play.journal, play.listener);
    CompletableFuture<Void> granted = Rehearsal.inBackground(() -> lifecycle.granted(leadership));
    reached.await();

    leadership.end(EndReason.SUPERSEDED);
    granted.get();
    lifecycle.revoked(leadership, EndReason.SUPERSEDED);

    // Its start returned, so it is stopped; the listener was never started.
    assertEquals(
        List.of("start journal 5", "started journal 5", "stop journal 5 SUPERSEDED"), play.log);
  }

  @Test
  void aStartThatSucceedsAfterItsLimitIsStopped() throws Exception {
    play.journal.starts(activation ->
        assertThrows(InterruptedException.class, () -> FakeComponent.forEver().run(activation)));
    Lifecycle lifecycle =
        play.with(Rehearsal.SHORT, Rehearsal.LONG, LifecycleSettings.WhenStuck.REPORT)
            .lifecycle(play.journal, play.listener);

    assertThrows(StartFailedException.class, () -> lifecycle.granted(leadership));
    lifecycle.revoked(leadership, EndReason.CONTENDER_FAILED);

    assertEquals(
        List.of("start journal 5", "started journal 5", "stop journal 5 CONTENDER_FAILED"),
        play.log);
  }

  @Test
  void aStartWhoseLeaseHasExpiredDoesNotBecomeActive() throws Exception {
    play.journal.starts(activation -> leadership.runOut());
    Lifecycle lifecycle = play.lifecycle(play.journal, play.listener);

    lifecycle.granted(leadership);

    assertEquals(List.of("start journal 5", "started journal 5"), play.log);
    assertEquals(List.of("PASSIVE ACTIVATING 5 elected"), play.states);
    assertEquals(LifecycleState.Phase.PASSIVE, lifecycle.state().phase());
  }

  @Test
  void aFailedStartThrowsAndStopsTheStartedComponents() throws Exception {
    play.listener.starts(activation -> {
      throw new IOException("port in use");
    });
    Lifecycle lifecycle = play.lifecycle(play.journal, play.listener, play.scheduler);

    Exception thrown = assertThrows(Exception.class, () -> lifecycle.granted(leadership));
    assertEquals("listener did not start: java.io.IOException: port in use", thrown.getMessage());
    lifecycle.revoked(leadership, EndReason.CONTENDER_FAILED);

    assertEquals("stop journal 5 CONTENDER_FAILED", play.lastSaid());
    assertThat(play.log).doesNotContain("stop listener 5 CONTENDER_FAILED");
    assertEquals(
        List.of(
            "PASSIVE ACTIVATING 5 elected",
            "ACTIVATING FAILED 5 listener did not start: java.io.IOException: port in use"),
        play.states);
  }

  @Test
  void anErrorFailsAStartAsAnExceptionDoes() {
    play.journal.starts(activation -> {
      throw new NoClassDefFoundError("Driver");
    });
    Lifecycle lifecycle = play.lifecycle(play.journal);

    Exception thrown = assertThrows(Exception.class, () -> lifecycle.granted(leadership));

    assertThat(thrown).hasCauseInstanceOf(NoClassDefFoundError.class);
  }

  @Test
  void anActivationIsBoundToOneToken() throws Exception {
    List<Activation> seen = new CopyOnWriteArrayList<>();
    play.journal.starts(seen::add);
    Lifecycle lifecycle = play.lifecycle(play.journal);
    FakeLeadership first = new FakeLeadership(5);
    lifecycle.granted(first);
    first.end(EndReason.LEASE_EXPIRED);
    lifecycle.revoked(first, EndReason.LEASE_EXPIRED);
    FakeLeadership second = new FakeLeadership(9);
    lifecycle.granted(second);

    assertTrue(seen.get(0).isCancelled());
    assertEquals(5, seen.get(0).token().value());
    assertFalse(seen.get(1).isCancelled());
    assertEquals(9, seen.get(1).token().value());
  }

  @Test
  void aContenderIsCalledAsTheElectionCallsIt() throws Exception {
    Thread caller = Thread.currentThread();
    Contender contender =
        new Contender() {
          @Override
          public void granted(Leadership leadership) {
            play.log.add(
                "granted " + leadership.token() + " " + caller.equals(Thread.currentThread()));
            throw new IllegalStateException("thrown by the test");
          }

          @Override
          public void revoked(Leadership leadership, EndReason reason) {
            play.log.add("revoked " + leadership.token() + " " + reason);
          }
        };
    Lifecycle lifecycle = play.heard(Lifecycle.of(play.elections, "ledger", contender));

    assertThrows(IllegalStateException.class, () -> lifecycle.granted(leadership));
    lifecycle.revoked(leadership, EndReason.CONTENDER_FAILED);

    assertEquals(List.of("granted 5 true", "revoked 5 CONTENDER_FAILED"), play.log);
    assertEquals(
        "ACTIVATING FAILED 5 the contender threw java.lang.IllegalStateException: thrown by the"
            + " test",
        play.states.get(1));
  }

  @Test
  void theElectionLearnsHowAContenderStoppedEvenIfItThrew() throws Exception {
    Contender contender =
        new Contender() {
          @Override
          public void granted(Leadership leadership) {}

          @Override
          public void revoked(Leadership leadership, EndReason reason) throws IOException {
            throw new IOException("thrown by the test");
          }
        };
    WorkReports reports =
        new WorkReports() {
          @Override
          public String describeWork() {
            return "the program";
          }

          @Override
          public boolean hasStartLimit() {
            return true;
          }

          @Override
          public boolean exceededDrainLimit() {
            return true;
          }
        };
    Internals.administration(play.elections).managed("ledger").describe(contender, reports);
    Lifecycle lifecycle = Lifecycle.of(play.elections, "ledger", contender);
    lifecycle.granted(leadership);

    assertThrows(IOException.class, () -> lifecycle.revoked(leadership, EndReason.HANDED_OVER));

    assertEquals(LifecycleState.Phase.PASSIVE, lifecycle.state().phase());
    assertTrue(lifecycle.exceededDrainLimit());
    assertTrue(lifecycle.hasStartLimit());
    assertTrue(play.lifecycle(play.journal).hasStartLimit());
  }

  @Test
  void aListenerThatThrowsDoesNotKeepComponentsFromStopping() throws Exception {
    Lifecycle lifecycle = play.lifecycle(play.journal);
    lifecycle.onChange((election, before, now) -> {
      if (now.phase() == LifecycleState.Phase.DRAINING) {
        throw new IllegalStateException("thrown by the test");
      }
    });
    lifecycle.onChange((election, before, now) -> {
      throw new LinkageError("thrown by the test");
    });
    List<LifecycleState.Phase> heardLast = new CopyOnWriteArrayList<>();
    lifecycle.onChange((election, before, now) -> heardLast.add(now.phase()));
    lifecycle.granted(leadership);

    lifecycle.revoked(leadership, EndReason.HANDED_OVER);

    assertEquals("stop journal 5 HANDED_OVER", play.lastSaid());
    assertEquals("DRAINING PASSIVE 5 handed over", play.lastState());
    assertEquals(4, heardLast.size(), heardLast::toString);
  }

  @Test
  void aRegistryThatThrowsDoesNotKeepAContenderFromStopping() {
    SimpleMeterRegistry broken =
        new SimpleMeterRegistry() {
          @Override
          protected Counter newCounter(Meter.Id id) {
            throw new IllegalStateException("thrown by the test");
          }
        };
    Contender counted =
        new ElectionMetrics(broken)
            .wrap(
                "ledger",
                new Contender() {
                  @Override
                  public void granted(Leadership leadership) {}

                  @Override
                  public void revoked(Leadership leadership, EndReason reason) {
                    play.log.add("revoked " + leadership.token());
                  }
                });

    assertThrows(
        IllegalStateException.class,
        () -> counted.revoked(new FakeLeadership(5), EndReason.CLOSED));

    assertEquals(List.of("revoked 5"), play.log);
  }

  @Test
  void metricsDoNotChangeWhatAComponentSeesOfItsLeadership() throws Exception {
    CompletableFuture<Activation> activation = new CompletableFuture<>();
    Lifecycle lifecycle = play.lifecycle(play.journal.starts(activation::complete));
    new ElectionMetrics(new SimpleMeterRegistry()).wrap("ledger", lifecycle).granted(leadership);
    Leadership seen = activation.get().leadership();

    leadership.ask(EndReason.HANDED_OVER);

    assertTrue(activation.get().isCancelled());
    assertTrue(seen.isHeld());
    assertThat(seen.ended()).isNotDone();

    leadership.runOut();

    assertFalse(seen.isHeld());
    assertThat(seen.remaining()).isZero();
  }

  @Test
  void twoComponentsOfOneNameAreRefused() {
    FakeComponent twin = new FakeComponent("journal", play.log);
    IllegalArgumentException refused =
        assertThrows(IllegalArgumentException.class, () -> play.lifecycle(play.journal, twin));
    assertEquals(
        "Components of 'ledger' [journal, journal]: give each a unique name.",
        refused.getMessage());
  }
}
