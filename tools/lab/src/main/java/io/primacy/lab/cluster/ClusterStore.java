package io.primacy.lab.cluster;

import io.primacy.election.Timing;
import io.primacy.election.tck.internal.wire.TcpProxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The coordination service of a cluster. */
public interface ClusterStore {

  /** The name of the provider in a node's configuration. */
  String provider();

  /** A description for output, for example "3 ZooKeeper servers". */
  String title();

  /**
   * Starts the processes that the store needs besides the nodes, and waits until the nodes can be
   * started.
   *
   * @throws ClusterException if this takes longer than the limit
   */
  void start(Cluster cluster, Timing timing, Duration limit) throws InterruptedException;

  /**
   * What this machine is missing in order to start the store, and how to fix that; usually empty.
   */
  default Optional<String> missing() {
    return Optional.empty();
  }

  /** The number of processes besides the nodes. */
  int size();

  /** The processes that {@link #start} has started. */
  List<ClusterProcess> processes();

  /** The process that leads the store, if it is known. */
  default Optional<ClusterProcess> leader() {
    return Optional.empty();
  }

  /** Whether a process serves the nodes, or can serve them as soon as they run. */
  default boolean isReady(ClusterProcess process) {
    return process.isRunning();
  }

  /**
   * Waits until the store can tolerate losing a process again. Having a leader does not prove that:
   * at the first start, two voters can elect one while the third has not yet copied their log.
   *
   * @throws ClusterException if a process has exited, or is not ready within the limit
   */
  default void awaitReady(Duration limit) throws InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    while (true) {
      Optional<ClusterProcess> late = processes().stream().filter(p -> !isReady(p)).findFirst();
      if (late.isEmpty()) {
        return;
      }
      processes().forEach(ClusterProcess::requireRunning);
      if (System.nanoTime() - deadline > 0) {
        throw new ClusterException(
            late.get().name() + " is not ready after " + Timeline.text(limit) + ".");
      }
      Pause.take(Duration.ofMillis(50));
    }
  }

  /** How long the store may be unavailable when a node dies. Zero if no node is part of it. */
  default Duration electionTime(Timing timing) {
    return Duration.ZERO;
  }

  /** Whether the store is unavailable while this process is down. */
  default boolean isRequired(ClusterProcess process) {
    return false;
  }

  /** The ports on which a process (a server or a node) serves the store. */
  List<Integer> ports(String process);

  /** Whether the nodes are connected to the store through proxies. */
  default boolean hasProxies() {
    return false;
  }

  /** The proxies between the store and a process (a server or a node); empty if it has none. */
  default List<TcpProxy> connections(String process) {
    return List.of();
  }

  /** The provider's settings for a node, without the prefix {@code election.<provider>}. */
  Map<String, String> settings(String node);

  /** The text of a configuration file without elections, which is all that a witness needs. */
  static String config(String node, String provider, Map<String, String> settings, Timing timing) {
    StringBuilder lines = new StringBuilder();
    new TreeMap<>(settings)
        .forEach((key, value) ->
            lines.append(String.format("    %s.%s = \"%s\"%n", provider, key, value)));
    return """
    primacy {
      election {
        node = %s
        namespace = demo
        provider = %s
        timing.lease = %sms
    %s  }
    }
    """
        .formatted(node, provider, timing.lease().toMillis(), lines);
  }
}
