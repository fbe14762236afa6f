package io.primacy.lab.demo;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Timing;
import io.primacy.election.tck.wire.FreePorts;
import io.primacy.lab.cluster.Check;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterException;
import io.primacy.lab.cluster.ClusterProcess;
import io.primacy.lab.cluster.ClusterStore;
import io.primacy.lab.cluster.Ledger;
import io.primacy.lab.cluster.LedgerNode;
import io.primacy.lab.cluster.Operator;
import io.primacy.lab.cluster.Timeline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Plays all scenarios on a store and two nodes, and checks each of them. */
final class Demo {

  static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(3));

  /**
   * For the start or the end of a process. A busy machine can need long, and no time is promised.
   */
  static final Duration PROCESS_LIMIT = Duration.ofMinutes(1);

  /* Longer than the limits of the checks, so that a slow failover fails with its figure. */
  static final Duration FAILOVER_LIMIT = TIMING.worstCaseFailover(0).plus(TIMING.lease());

  private static final Duration STORE_LIMIT = Duration.ofSeconds(20);

  /**
   * The result of one scenario.
   *
   * @param begin since the start of the cluster, like {@code end}
   * @param failure why the scenario was not completed; empty if it was
   */
  record ScenarioResult(
      Scenario scenario,
      Duration begin,
      Duration end,
      ScenarioEvents events,
      List<Check> checks,
      Optional<String> failure) {

    boolean held() {
      return failure.isEmpty() && checks.stream().allMatch(Check::held);
    }
  }

  /**
   * The result of the demo.
   *
   * @param store its title
   * @param scenarios all that were played; the demo ends after the first failure
   * @param ledger the checks of the complete ledger
   */
  record Result(
      String store,
      List<ScenarioResult> scenarios,
      List<Check> ledger,
      List<Timeline.Event> events,
      Duration duration) {

    boolean held() {
      return scenarios.size() == Scenario.values().length
          && scenarios.stream().allMatch(ScenarioResult::held)
          && ledger.stream().allMatch(Check::held);
    }
  }

  private final ClusterStore store;
  private final DemoOutput output;
  private final Cluster cluster;
  private final boolean opensPage;
  private final Timeline timeline;
  private final List<ClusterProcess> nodes = new ArrayList<>();
  private @Nullable Operator operator;
  private int scenarioBegin; // The index of its first event.

  /**
   * Prepares the demo in a cluster that the caller closes.
   *
   * @param opensPage whether the nodes have a status page, which opens in the browser
   */
  Demo(ClusterStore store, DemoOutput output, Cluster cluster, boolean opensPage) {
    this.store = store;
    this.output = output;
    this.cluster = cluster;
    this.opensPage = opensPage;
    this.timeline = cluster.timeline();
    timeline.onEvent(output::event);
  }

  Result play() throws InterruptedException {
    output.started(store);
    List<ScenarioResult> results = new ArrayList<>();
    cluster.followLedger();
    operator = Operator.start(cluster);
    store.start(cluster, TIMING, STORE_LIMIT);
    for (String name : List.of("n1", "n2")) {
      String failback = ", failback { hold-off = 1s }";
      nodes.add(LedgerNode.process(cluster, store, name, TIMING, failback));
      if (opensPage) {
        addStatusPage(name);
      }
    }
    for (Scenario scenario : Scenario.values()) {
      if (results.stream().allMatch(ScenarioResult::held)) {
        results.add(play(scenario));
        if (results.size() == 1 && results.get(0).held()) {
          store.awaitReady(STORE_LIMIT);
          if (opensPage) {
            openStatusPage();
          }
        }
      }
    }
    if (results.stream().allMatch(ScenarioResult::held)) {
      ClusterProcess leader = leader();
      other(leader).terminate(PROCESS_LIMIT);
      leader.terminate(PROCESS_LIMIT);
    }
    return new Result(store.title(), results, checkLedger(), timeline.events(), timeline.now());
  }

  private void addStatusPage(String node) {
    try {
      String port = "primacy.http.port = " + FreePorts.one() + "\n";
      Files.writeString(cluster.configFile(node), port, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /* Of the node that is not stopped first. The output contains both addresses. */
  private void openStatusPage() {
    String node = other(leader()).name();
    String address =
        Timeline.only(timeline.events(), Timeline.NodeEvent.class)
            .filter(event -> event.node().equals(node) && event.name().equals("http"))
            .map(event -> "http://" + event.details().path("address").asText() + "/")
            .findFirst()
            .orElseThrow(() -> new ClusterException(node + " has no status page."));
    String system = System.getProperty("os.name");
    String command = system.startsWith("Mac") ? "open" : "xdg-open";
    try {
      new ProcessBuilder(command, address)
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .start();
    } catch (IOException e) {
      System.err.println("No browser can be started (" + command + "). Open " + address);
    }
  }

  private ScenarioResult play(Scenario scenario) throws InterruptedException {
    output.scenarioStarted(scenario);
    scenarioBegin = timeline.size();
    Duration begin = timeline.now();
    Optional<String> failure = Optional.empty();
    try {
      scenario.play(this);
    } catch (ClusterException e) {
      failure = Optional.of(String.valueOf(e.getMessage()));
    }
    List<Timeline.Event> all = timeline.events();
    ScenarioEvents events =
        new ScenarioEvents(
            all.subList(0, scenarioBegin),
            all.subList(scenarioBegin, all.size()),
            store.electionTime(TIMING));
    ScenarioResult result =
        new ScenarioResult(
            scenario, begin, timeline.now(), events, scenario.check(events), failure);
    output.scenarioEnded(result);
    return result;
  }

  private List<Check> checkLedger() {
    try {
      // First the reports: the leader continues to append.
      List<Timeline.Event> reported = timeline.events();
      return Check.ofLedger(Ledger.read(cluster.ledger()), reported);
    } catch (IOException e) {
      return List.of(new Check("the ledger is readable", false, String.valueOf(e.getMessage())));
    }
  }

  List<ClusterProcess> nodes() {
    return nodes;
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
    requireNonNull(operator).run(node, PROCESS_LIMIT.plus(TIMING.drainLimit()), arguments);
  }

  /** Waits for the next append. Directly after it, the leader does not hold the ledger's lock. */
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

  /** Waits until a node has appended often enough since the begin of the scenario. */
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
