package io.primacy.election.service.metrics;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.primacy.election.Elections;
import io.primacy.election.HeldLock;
import io.primacy.election.Locks;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class LockMetersTest {

  private static final Duration WAIT = Duration.ofMinutes(2);

  private final SimulatedStore store = SimulatedStore.in(Environment.system());
  private final Elections elections = store.elections("n1");
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final ElectionMetrics metrics = new ElectionMetrics(registry);

  @AfterEach
  void close() {
    elections.close();
    store.close();
  }

  @Test
  void theMetersFollowARequestFromWaitingToItsRelease() throws Exception {
    open();
    Locks coins = elections.locks("coins");
    HeldLock first = coins.tryLock(Set.of("a", "b"), "first", WAIT).orElseThrow();
    assertThat(coins.tryLock(Set.of("a"), "gives up", Duration.ZERO)).isEmpty();
    CompletableFuture<Optional<HeldLock>> second =
        coins.tryLockAsync(Set.of("b"), "second", WAIT).toCompletableFuture();

    await("a request waits").until(() -> value("oldest.waiter") > 0);
    assertThat(List.of(value("holders"), value("waiters"))).containsExactly(1.0, 1.0);
    assertThat(value("oldest.waiter")).isLessThan(value("oldest.holder"));

    first.close();
    HeldLock next = second.get().orElseThrow();
    assertThat(List.of(value("holders"), value("waiters"))).containsExactly(1.0, 0.0);

    next.release().toCompletableFuture().get();
    assertThat(List.of(value("holders"), value("oldest.holder"), value("oldest.waiter")))
        .containsOnly(0.0);
  }

  @Test
  void eachSetHasMetersUntilTheExtensionIsClosed() {
    elections.locks("earlier");
    open();
    elections.locks("later");
    assertThat(registry.get("primacy.locks.holders").tag("node", "n1").gauges())
        .extracting(gauge -> gauge.getId().getTag("set"))
        .containsExactlyInAnyOrder("earlier", "later");

    metrics.close();
    elections.locks("too-late");
    assertThat(registry.getMeters()).isEmpty();
  }

  private void open() {
    metrics.open(
        new NodeStatus(
            elections,
            List.of(),
            name -> {
              throw new AssertionError("There is no election.");
            },
            List::of));
  }

  private double value(String name) {
    return registry.get("primacy.locks." + name).tag("set", "coins").gauge().value();
  }
}
