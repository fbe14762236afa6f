package io.primacy.election.service;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.primacy.election.Candidacy;
import io.primacy.election.ElectionView;
import io.primacy.election.Elections;
import io.primacy.election.HandoverOutcome;
import io.primacy.election.Timing;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.service.health.HealthCheck.Result;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.service.metrics.ElectionMetrics;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A component whose stop hangs holds up a handover. The lease outlasts each test. */
class HeldUpComponentTest {

  private static final Timing TIMING =
      new Timing(
          Timing.LONGEST_LEASE,
          Duration.ofMillis(50),
          Duration.ofSeconds(30),
          0.01,
          Duration.ofMillis(10),
          Duration.ofMillis(10),
          Duration.ofMillis(200));

  private final SimulatedStore store = SimulatedStore.in(Environment.system());
  private final Elections old = store.elections("old", TIMING);
  private final Elections next = store.elections("next", TIMING);
  private final CountDownLatch mayStop = new CountDownLatch(1);
  private final CompletableFuture<Activation> started = new CompletableFuture<>();
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private volatile boolean isHealthy = true;
  private final ElectionService service =
      ElectionService.builder(old)
          .candidate("ledger", Candidacy.plain())
          .components(
              "ledger",
              new FakeComponent("journal", new CopyOnWriteArrayList<>())
                  .starts(started::complete)
                  .stops(FakeComponent.deafUntil(mayStop)))
          .healthCheck(
              new NamedCheck(
                  "disk",
                  Set.of(),
                  new Schedule(Duration.ofMillis(50), Duration.ofSeconds(30), 1, 1),
                  _ -> isHealthy ? Result.healthy("answers") : Result.unhealthy("is gone")))
          .extension(new ElectionMetrics(meters))
          .build();

  @BeforeEach
  void holdUpAHandover() {
    service.start();
    await().until(() -> service.status().election("ledger").isActive());
    next.election("ledger").campaign(Candidacy.plain()).toCompletableFuture().join();
    assertThat(old.election("ledger").handOver("next").toCompletableFuture().join())
        .isEqualTo(HandoverOutcome.HELD_UP);
    await().until(() -> heldUpBy().equals(Optional.of("the component journal")));
  }

  @AfterEach
  void close() {
    mayStop.countDown();
    service.close();
    next.close();
    store.close();
  }

  @Test
  void theSuccessorLeadsOnlyOnceTheStopHasReturned() {
    // The stuck component makes its node ineligible, which must not count as a failed check.
    await().until(() -> !view().candidate("old").orElseThrow().eligible());
    assertThat(meters.get("primacy.handovers.held.up").gauge().value()).isOne();
    service.close();
    await().during(Duration.ofMillis(200)).until(() -> !successorLeads());

    mayStop.countDown();

    await().until(this::successorLeads);
  }

  @Test
  void aFailedHealthCheckEndsTheWait() {
    isHealthy = false;

    await().until(this::successorLeads);
  }

  @Test
  void failedWorkEndsTheWait() {
    started.join().fail(new IllegalStateException("thrown by a test"));

    await().until(this::successorLeads);
  }

  private boolean successorLeads() {
    return next.election("ledger").leadership().isPresent();
  }

  private ElectionView view() {
    return next.election("ledger").view().orElseThrow();
  }

  private Optional<String> heldUpBy() {
    return Internals.administration(next).details("ledger").toCompletableFuture().join().heldUpBy();
  }
}
