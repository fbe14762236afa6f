package io.primacy.election.service.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The meters follow a node that takes a free name, even if nothing else happens to it. */
class RenamedNodeTest {

  private final VirtualTime time = VirtualTime.seeded(1);
  private final SimulatedStore store = SimulatedStore.in(time);
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final Elections node =
      Elections.open(
          ElectionsConfig.builder().application("payments").provider(store).build(),
          store.machine("host"));
  private final ElectionService.Builder service =
      ElectionService.builder(node).environment(time).extension(new ElectionMetrics(registry));

  @Test
  void anUnhealthyNodeHasItsNameInAllMeters() {
    HealthCheck full = limit -> HealthCheck.Result.unhealthy("full");
    service
        .candidate("ledger", Candidacy.plain())
        .healthCheck(new NamedCheck("disk", Set.of(), Schedule.DEFAULT, full))
        .build()
        .start();

    assertAllMetersHaveTheFreeName();
  }

  @Test
  void soHasANodeThatUsesOnlyLocks() {
    service.build().start();
    node.locks("coins").tryLockAsync(Set.of("a"), "test", Duration.ofMinutes(1));

    assertAllMetersHaveTheFreeName();
    assertThat(registry.get("primacy.locks.holders").gauge().value()).isEqualTo(1);
  }

  @Test
  void theMetersOfJobsAreLeftToTheirOwner() {
    service.candidate("ledger", Candidacy.plain()).build().start();
    registry.counter("primacy.job.missed.runs", "election", "ledger");

    time.advance(Duration.ofSeconds(30));

    assertThat(registry.find("primacy.leader").tag("node", "payments-1").gauge()).isNotNull();
    assertThat(registry.find("primacy.job.missed.runs").counter()).isNotNull();
  }

  private void assertAllMetersHaveTheFreeName() {
    time.advance(Duration.ofSeconds(30));
    assertThat(registry.getMeters())
        .map(meter -> meter.getId().getTag("node"))
        .containsOnly("payments-1");
  }
}
