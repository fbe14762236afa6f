package io.primacy.election.service.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.primacy.election.EndReason;
import io.primacy.election.OwnedShard;
import io.primacy.election.ShardGroup;
import io.primacy.election.ShardWorker;
import io.primacy.election.Shards;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ShardMetricsTest {

  @Test
  void eachFailedOwnershipCountsOnceAndNoOtherEndDoes() {
    List<OwnedShard> ownerships = new ArrayList<>();
    ShardWorker worker =
        new ShardWorker() {
          @Override
          public void granted(OwnedShard owned) {
            ownerships.add(owned);
            if (ownerships.size() == 1) {
              throw new IllegalStateException("no such table");
            }
          }

          @Override
          public void revoked(OwnedShard owned, EndReason reason) {
            owned.fail(new IllegalStateException("the consumer was closed"));
          }
        };
    VirtualTime time = VirtualTime.seeded(1);
    try (SimulatedStore store = SimulatedStore.in(time)) {
      Shards shards = store.elections("n1").shards("flows", 1, shard -> worker);
      SimpleMeterRegistry registry = new SimpleMeterRegistry();
      new ShardMetrics(shards).bindTo(registry);
      FunctionCounter failures =
          registry.get("primacy.shards.failures").tag("group", "flows").functionCounter();
      time.advance(Duration.ofMinutes(1));
      assertEquals(1, failures.count(), "after a failed start");

      ownerships.get(1).fail(new IllegalStateException("read timed out"));
      time.advance(Duration.ofMinutes(1));
      assertEquals(2, failures.count(), "after failed work");

      var _ = shards.closeAsync();
      time.advance(Duration.ofMinutes(1));
      assertEquals(Set.of(), shards.owned());
      assertEquals(2, failures.count(), "after leaving");
    }
  }

  @Test
  void aGroupHasFourMeters() {
    Map<String, Object> answers =
        Map.of(
            "group",
            ShardGroup.numbered("flows", 1_000),
            "owned",
            Set.of("1", "2", "3"),
            "planned",
            Set.of("1", "2"),
            "failures",
            5L);
    Shards shards =
        (Shards)
            Proxy.newProxyInstance(
                Shards.class.getClassLoader(),
                new Class<?>[] {Shards.class},
                (proxy, method, arguments) -> answers.get(method.getName()));
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    new ShardMetrics(shards).bindTo(registry);
    assertEquals(4, registry.getMeters().size());
    assertEquals(5, registry.get("primacy.shards.failures").functionCounter().count());
    assertEquals(3, registry.get("primacy.shards.owned").tag("group", "flows").gauge().value());
    assertEquals(2, registry.get("primacy.shards.planned").gauge().value());
    assertEquals(1_000, registry.get("primacy.shards.configured").gauge().value());
  }
}
