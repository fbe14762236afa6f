package io.primacy.lab.demo;

import io.primacy.election.Timing;
import io.primacy.lab.cluster.ClusterException;
import io.primacy.lab.cluster.ClusterMove;
import io.primacy.lab.cluster.ClusterProcess;
import io.primacy.lab.cluster.ClusterStore;
import io.primacy.lab.cluster.LedgerNode;
import io.primacy.lab.cluster.Operator;
import io.primacy.lab.cluster.Timeline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The two nodes of the demo as one scenario uses them: what it can do to them, and wait for. */
final class DemoCluster {

  static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(3));

  /**
   * The timeout for starting or stopping a process. It is generous, because a busy machine can be
   * slow and the demo promises nothing about this time.
   */
  static final Duration PROCESS_LIMIT = Duration.ofMinutes(1);

  /*
   * Longer than the checks' limits, so that a slow failover fails with its measured time instead
   * of a timeout.
   */
  static final Duration FAILOVER_LIMIT = TIMING.worstCaseFailover(0).plus(TIMING.lease());

  private final ClusterStore store;
  private final Timeline timeline;
  private final Operator operator;
  private final List<ClusterProcess> nodes;
  private final Optional<ClusterMove> move;
  private final int scenarioBegin;

  /** Begins a scenario: earlier events of the timeline do not end its waits. */
  DemoCluster(
      ClusterStore store,
      Timeline timeline,
      Operator operator,
      List<ClusterProcess> nodes,
      Optional<ClusterMove> move) {
    this.move = move;
    this.store = store;
    this.timeline = timeline;
    this.operator = operator;
    this.nodes = nodes;
    this.scenarioBegin = timeline.size();
  }

  /** The index of the scenario's first event in the timeline. */
  int scenarioBegin() {
    return scenarioBegin;
  }

  List<ClusterProcess> nodes() {
    return nodes;
  }

  /** Only for the scenarios of a move. */
  ClusterMove move() {
    return move.orElseThrow();
  }

  /** The node whose append was accepted last. */
  ClusterProcess leader() {
    String name =
        Timeline.only(timeline.events(), Timeline.Accepted.class)
            .reduce((a, b) -> b)
            .orElseThrow(() -> new ClusterException("No node leads."))
            .entry()
            .node();
    return nodes.stream().filter(node -> node.name().equals(name)).findFirst().orElseThrow();
  }

  ClusterProcess other(ClusterProcess node) {
    return nodes.get(0) == node ? nodes.get(1) : nodes.get(0);
  }

  void powerOff(ClusterProcess node) throws InterruptedException {
    node.powerOff(store.ports(node.name()), PROCESS_LIMIT);
  }

  /** Runs an operator command with the configuration of a node. It must succeed. */
  void run(ClusterProcess node, String... arguments) throws InterruptedException {
    operator.run(node, PROCESS_LIMIT.plus(TIMING.drainLimit()), arguments);
  }

  /**
   * Waits for the next append. Right after one, the leader does not hold the ledger's file lock, so
   * it can safely be frozen.
   */
  void awaitAppend() throws InterruptedException {
    timeline.awaitAppends(timeline.size(), "the leader appends", TIMING.lease(), entry -> true, 1);
  }

  /** Waits until the leader has appended for some time. */
  void awaitMoreAppends() throws InterruptedException {
    timeline.awaitAppends(
        timeline.size(),
        "the leader continues to append",
        TIMING.lease(),
        entry -> true,
        ScenarioEvents.STABLE_APPENDS);
  }

  /** Waits until the leader has appended for so long that it must have renewed its lease. */
  void awaitAppendsForALease() throws InterruptedException {
    int appends = (int) TIMING.lease().dividedBy(LedgerNode.INTERVAL);
    timeline.awaitAppends(
        timeline.size(), "the leader continues to append", PROCESS_LIMIT, entry -> true, appends);
  }

  /** Waits until a node has appended often enough since the start of the scenario. */
  void awaitLeader(String condition, Predicate<String> node) throws InterruptedException {
    timeline.awaitAppends(
        scenarioBegin,
        condition,
        FAILOVER_LIMIT,
        entry -> node.test(entry.node()),
        ScenarioEvents.STABLE_APPENDS);
  }

  void awaitOtherLeader(ClusterProcess leader) throws InterruptedException {
    String other = other(leader).name();
    awaitLeader(other + " leads", other::equals);
  }

  /** Waits until the candidacy of a node is recorded in the store during this scenario. */
  void awaitCandidate(ClusterProcess node, Duration limit) throws InterruptedException {
    timeline.await(
        scenarioBegin,
        node.name() + " is a candidate",
        limit,
        events -> Timeline.isCandidate(events, node.name()));
  }

  /** Waits until the ledger has refused an append of a node during this scenario. */
  void awaitRefusal(ClusterProcess node) throws InterruptedException {
    timeline.await(
        scenarioBegin,
        "the ledger refuses an append of " + node.name(),
        TIMING.lease(),
        events ->
            Timeline.only(events, Timeline.Refused.class)
                .anyMatch(refused -> refused.entry().node().equals(node.name())));
  }
}
