package io.primacy.election.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.service.metrics.ElectionMetrics;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.testing.Fields;
import io.primacy.testing.LogCapture;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An application whose component dies or whose health check fails, in virtual time. */
class TroubleTest {

  private static final Duration SOON = Duration.ofSeconds(50);

  private final VirtualTime time = VirtualTime.seeded(7);
  private final SimulatedStore store = SimulatedStore.in(time);
  private final Elections n1 = store.elections("n1");
  private final List<String> calls = new CopyOnWriteArrayList<>();
  private final List<Activation> activations = new CopyOnWriteArrayList<>();
  private final FakeComponent clerk = new FakeComponent("clerk", calls).starts(activations::add);
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private final LogCapture log = LogCapture.of(Level.INFO, HealthLog.class);
  private volatile boolean sealed;
  private final ElectionService service =
      ElectionService.builder(n1)
          .environment(time)
          .candidate("ledger", Candidacy.plain())
          .components("ledger", clerk)
          .extension(new ElectionMetrics(meters))
          .healthCheck(
              new NamedCheck(
                  "vault",
                  Set.of(),
                  Schedule.DEFAULT,
                  limit ->
                      sealed
                          ? HealthCheck.Result.unhealthy("sealed, password=hunter2")
                          : HealthCheck.Result.healthy("open")))
          .build();

  @BeforeEach
  void start() {
    service.start();
    assertThat(time.runUntil(this::isActive, SOON)).isTrue();
  }

  @AfterEach
  void close() {
    log.close();
    n1.closeAsync();
    time.advance(SOON);
    store.close();
  }

  @Test
  void aDeadComponentIsStoppedAndTheStandbyTakesOver() {
    Elections n2 = store.elections("n2");
    n2.election("ledger").campaign(Candidacy.plain());
    time.advance(SOON);

    activations.get(0).fail(new IOException("the queue was reset"));

    assertThat(activations.get(0).isCancelled()).isTrue();
    assertThat(isActive()).isFalse();
    assertThat(service.status().election("ledger").state().detail())
        .contains("the queue was reset");
    time.advance(SOON);
    assertThat(calls).last().asString().matches("stop clerk \\d+ CONTENDER_FAILED");
    assertThat(n2.election("ledger").leadership()).isPresent();
    assertThat(service.status().election("ledger").state().phase())
        .isEqualTo(LifecycleState.Phase.STANDBY);
    assertThat(gauge("primacy.work.failed.recently")).isEqualTo(1);
    time.advance(Duration.ofMinutes(10));
    assertThat(gauge("primacy.work.failed.recently")).isZero();
    assertThat(gauge("primacy.work.failures")).isEqualTo(1);
  }

  @Test
  void withoutAStandbyTheBackOffGrowsUntilAMinuteOfWorkHasPassed() {
    List<Long> seconds = new ArrayList<>();
    for (int works : List.of(50, 50, 50, 70)) {
      time.advance(Duration.ofSeconds(works));
      long died = time.time().nanoTime();
      activations.getLast().fail(new IOException("again"));
      assertThat(time.runUntil(this::isActive, SOON)).isTrue();
      seconds.add(Duration.ofNanos(time.time().nanoTime() - died).toSeconds());
    }

    assertThat(seconds).containsExactly(2L, 5L, 10L, 2L);
  }

  @Test
  void aLateCallIsHarmless() {
    assertThat(worksAfter(() -> n1.election("ledger").eligible(false))).isFalse();
    assertThat(worksAfter(() -> n1.election("ledger").eligible(true))).isTrue();

    assertThat(worksAfter(() -> activations.get(0).fail(new IOException("late")))).isTrue();

    assertThat(activations).hasSize(2);
    assertThat(gauge("primacy.work.failures")).isZero();
  }

  @Test
  void aDeathDuringAHandoverIsNoFailure() {
    clerk.stops(activation -> activation.fail(new IOException("closed")));

    assertThat(worksAfter(() -> n1.election("ledger").eligible(false))).isFalse();

    assertThat(gauge("primacy.work.failures")).isZero();
  }

  @Test
  void aDeathThatCouldNotBeReportedForLackOfMemoryStillStopsTheWork() throws Exception {
    Fields.set(activations.get(0), "unreportedFailure", new IOException("no memory"));

    time.advance(SOON);

    assertThat(calls).anyMatch(call -> call.matches("stop clerk \\d+ CONTENDER_FAILED"));
  }

  @Test
  void aDeathDuringTheStartCountsOnce() {
    clerk.starts(activation -> {
      clerk.starts(next -> {});
      activation.fail(new IOException("early"));
      throw new IOException("and thrown");
    });

    assertThat(worksAfter(() -> activations.get(0).fail(new IOException("first")))).isTrue();

    assertThat(gauge("primacy.work.failures")).isEqualTo(2);
  }

  @Test
  void aFailedCheckAndItsRecoveryAreLoggedOnce() {
    assertThat(worksAfter(() -> sealed = true)).isFalse();
    assertThat(worksAfter(() -> sealed = false)).isTrue();

    assertThat(log.messages())
        .containsExactly(
            "Health check 'vault' of n1 failed, so the node may not lead: sealed, password=***",
            "Health check 'vault' of n1 passes again");
  }

  @Test
  void aRecoveredCheckDoesNotUndoTheApplicationsChoice() {
    Candidacy chosen = Candidacy.plain().withPriority(7).withEligible(false);
    assertThat(worksAfter(() -> n1.election("ledger").change(chosen))).isFalse();
    assertThat(worksAfter(() -> sealed = true)).isFalse();
    assertThat(worksAfter(() -> sealed = false)).isFalse();
    assertThat(n1.election("ledger").view().orElseThrow().candidates().get(0).priority())
        .isEqualTo(7);

    assertThat(worksAfter(() -> service.configure("ledger", Candidacy.plain()))).isTrue();
  }

  @Test
  void theApplicationDoesNotOverruleAFailedCheck() {
    assertThat(worksAfter(() -> sealed = true)).isFalse();
    assertThat(worksAfter(() -> n1.election("ledger").change(Candidacy.plain()))).isFalse();
    assertThat(worksAfter(() -> service.configure("ledger", Candidacy.plain().withEligible(false))))
        .isFalse();
    assertThat(worksAfter(() -> n1.election("ledger").eligible(true))).isFalse();

    assertThat(worksAfter(() -> sealed = false)).isTrue();
  }

  private boolean worksAfter(Runnable change) {
    change.run();
    time.advance(SOON);
    return isActive();
  }

  private boolean isActive() {
    return service.status().election("ledger").isActive();
  }

  private double gauge(String name) {
    return meters.get(name).gauge().value();
  }
}
