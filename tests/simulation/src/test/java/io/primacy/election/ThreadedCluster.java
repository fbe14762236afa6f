package io.primacy.election;

import io.primacy.election.tck.sim.ManualStore;
import io.primacy.election.tck.sim.TestProvider;
import java.time.Duration;

/** Opens nodes that run on real threads and share a store in memory. */
final class ThreadedCluster {

  /** The lease does not expire on a busy machine. The node renews it ten times a second. */
  static final Timing TIMING = timing(Duration.ofMinutes(2), Duration.ofSeconds(5));

  /** For nodes that are cut off until their lease expires. */
  static final Timing SHORT = timing(Duration.ofMillis(1500), Duration.ofMillis(300));

  /** A node that waits for one of these call timeouts makes its test time out. */
  static final Timing LONG = timing(Timing.LONGEST_LEASE, Duration.ofMinutes(4));

  final ManualStore store = new ManualStore();

  private static Timing timing(Duration lease, Duration callTimeout) {
    return new Timing(
        lease,
        Duration.ofMillis(100),
        callTimeout,
        0.01,
        Duration.ofMillis(20),
        Duration.ofMillis(50),
        Duration.ofMillis(500));
  }

  Elections open(String node) {
    return open(node, store.connect(), TIMING);
  }

  /** Opens a node with a short lease, for a test that cuts its connection. */
  Elections open(String node, ManualStore.Connection connection) {
    return open(node, connection, SHORT);
  }

  Elections open(String node, ManualStore.Connection connection, Timing timing) {
    return Elections.open(config(node, connection, timing));
  }

  static ElectionsConfig config(String node, ManualStore.Connection connection, Timing timing) {
    return ElectionsConfig.builder()
        .node(node)
        .timing(timing)
        .provider(new TestProvider(connection))
        .build();
  }
}
