package io.primacy.election.service.example;

import static io.primacy.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.Timing;
import io.primacy.election.service.Activation;
import io.primacy.election.service.Component;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.service.metrics.ElectionMetrics;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * An application that embeds Primacy without the node, as the package documentation shows it. Lives
 * in a package of its own, so that it can use only the public API.
 */
@Timeout(300)
class EmbeddingApplicationTest {

  private final List<String> log = new CopyOnWriteArrayList<>();
  private volatile boolean queueWorks = true;

  @Test
  void anApplicationLeadsWhileItIsHealthyAndStopsItsComponentsBeforeItLeaves() throws Exception {
    SimulatedStore store = SimulatedStore.in(Environment.system());
    SimpleMeterRegistry meterRegistry = new SimpleMeterRegistry();
    Elections elections = store.elections("n1", Timing.ofLease(Duration.ofSeconds(10)));
    Schedule often = new Schedule(Duration.ofMillis(20), Duration.ofMinutes(2), 1, 1);

    ElectionService service =
        ElectionService.builder(elections)
            .candidate("ledger", Candidacy.plain())
            .components("ledger", new Logged("journal"), new Logged("scheduler"))
            .healthCheck(new NamedCheck("queue", Set.of(), often, this::checkQueue))
            .extension(new ElectionMetrics(meterRegistry))
            .build();
    service.start();

    await().until(() -> service.status().election("ledger").isActive());
    assertEquals(List.of("start journal", "start scheduler"), log);
    assertEquals(1, meterRegistry.get("primacy.active").gauge().value());
    assertEquals(1, meterRegistry.get("primacy.health.check.healthy").gauge().value());
    // The alerts distinguish applications and nodes by these labels.
    for (Meter meter : meterRegistry.getMeters()) {
      assertEquals("default", meter.getId().getTag("namespace"), meter.getId()::toString);
      assertEquals("n1", meter.getId().getTag("node"), meter.getId()::toString);
    }

    queueWorks = false;
    await().until(() -> log.size() == 4);
    assertEquals(List.of("stop scheduler", "stop journal"), log.subList(2, 4));
    assertFalse(service.status().checks().get(0).healthy());

    queueWorks = true;
    await().until(() -> service.status().election("ledger").isActive());
    service.close();
    assertEquals(List.of("stop scheduler", "stop journal"), log.subList(6, 8));
    assertTrue(service.status().election("ledger").held().isEmpty());
    // Otherwise, the meters of the next service would show the closed one.
    assertEquals(List.of(), meterRegistry.getMeters());
    store.close();
  }

  private HealthCheck.Result checkQueue(Duration limit) {
    return queueWorks
        ? HealthCheck.Result.healthy("the queue accepts messages")
        : HealthCheck.Result.unhealthy("the queue is full");
  }

  private final class Logged implements Component {

    private final String name;

    private Logged(String name) {
      this.name = name;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public void start(Activation activation) {
      log.add("start " + name);
    }

    @Override
    public void stop(Activation activation, EndReason reason) {
      log.add("stop " + name);
    }
  }
}
