package io.primacy.election.node.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A health check of the application. */
class OwnCheckTest {

  private final VirtualTime time = VirtualTime.seeded(3);
  private final SimulatedStore store = SimulatedStore.in(time);
  private final Flows flows = new Flows();

  /** Stands for the application. */
  private final class Flows {

    private long finished = time.time().nanoTime();

    Duration sinceLastFinished() {
      return Duration.ofNanos(time.time().nanoTime() - finished);
    }
  }

  @Test
  void aFailingCheckOfTheApplicationEndsTheLeadership() {
    Elections elections = store.elections("n1");
    ElectionService.Builder builder =
        ElectionService.builder(elections).environment(time).candidate("ledger", Candidacy.plain());
    addCheck(builder);
    ElectionService node = builder.build();

    node.start();
    time.advance(Duration.ofSeconds(30));
    assertThat(elections.election("ledger").leadership()).isPresent();
    time.advance(Duration.ofMinutes(2));

    assertThat(elections.election("ledger").leadership()).isEmpty();
    HealthCheck.Status view = node.status().checks().get(0);
    assertEquals("flows", view.name());
    assertFalse(view.healthy());
    assertThat(view.detail()).startsWith("none finished for 1");
    elections.closeAsync();
    time.advance(Duration.ofMinutes(1));
    store.close();
  }

  private void addCheck(ElectionService.Builder builder) {
    builder.healthCheck(
        new NamedCheck(
            "flows",
            Set.of("ledger"), // Empty for all elections.
            Schedule.DEFAULT,
            limit -> {
              Duration age = flows.sinceLastFinished();
              return age.compareTo(Duration.ofMinutes(1)) < 0
                  ? HealthCheck.Result.healthy("last one " + age.toSeconds() + " s ago")
                  : HealthCheck.Result.unhealthy("none finished for " + age.toSeconds() + " s");
            }));
  }
}
