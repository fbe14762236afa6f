package io.primacy.lab.demo;

import static io.primacy.lab.demo.DemoCluster.PROCESS_LIMIT;
import static io.primacy.lab.demo.DemoCluster.TIMING;
import static java.util.Objects.requireNonNull;

import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.lab.cluster.Check;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterException;
import io.primacy.lab.cluster.ClusterMove;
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
import org.jspecify.annotations.Nullable;

/** Plays all scenarios on a store and two nodes, and checks each of them. */
final class Demo {

  /* A busy machine starts servers slowly, and the demo promises nothing about this time. */
  private static final Duration STORE_LIMIT = Duration.ofMinutes(2);

  private final ClusterStore store;
  private final Optional<ClusterMove> move;
  private final DemoOutput output;
  private final Cluster cluster;
  private final boolean opensPage;
  private final Timeline timeline;
  private final List<ClusterProcess> nodes = new ArrayList<>();
  private @Nullable Operator operator;

  /**
   * Prepares the demo in a cluster that the caller closes.
   *
   * @param moveTo the store to move to; if empty, the demo shows faults instead
   * @param opensPage whether the nodes have a status page, which opens in the browser
   */
  Demo(
      ClusterStore store,
      Optional<ClusterStore> moveTo,
      DemoOutput output,
      Cluster cluster,
      boolean opensPage) {
    this.store = store;
    this.move =
        moveTo.map(next -> new ClusterMove(cluster, store, next, TIMING, "", PROCESS_LIMIT));
    this.output = output;
    this.cluster = cluster;
    this.opensPage = opensPage;
    this.timeline = cluster.timeline();
    timeline.onEvent(output::event);
  }

  DemoResult play() throws InterruptedException {
    output.started(store);
    List<ScenarioResult> results = new ArrayList<>();
    cluster.followLedger();
    operator = Operator.start(cluster);
    store.start(cluster, TIMING, STORE_LIMIT);
    if (move.isPresent()) {
      move.get().to().start(cluster, TIMING, STORE_LIMIT);
    }
    for (String name : List.of("n1", "n2")) {
      String failback = ", failback { hold-off = 1s }";
      nodes.add(LedgerNode.process(cluster, store, name, TIMING, failback));
      if (opensPage) {
        addStatusPage(name);
      }
    }
    for (Scenario scenario : move.isPresent() ? Scenario.OF_A_MOVE : Scenario.FAULTS) {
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
      DemoCluster running = runningCluster();
      ClusterProcess leader = running.leader();
      running.other(leader).terminate(PROCESS_LIMIT);
      leader.terminate(PROCESS_LIMIT);
    }
    return new DemoResult(store.title(), results, checkLedger(), timeline.events(), timeline.now());
  }

  private DemoCluster runningCluster() {
    return new DemoCluster(store, timeline, requireNonNull(operator), nodes, move);
  }

  private void addStatusPage(String node) {
    try {
      String port = "primacy.http.port = " + FreePorts.one() + "\n";
      Files.writeString(cluster.configFile(node), port, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /*
   * Opens the page of the node that is not stopped first. The output contains both addresses.
   */
  private void openStatusPage() {
    DemoCluster running = runningCluster();
    String node = running.other(running.leader()).name();
    String address =
        Timeline.only(timeline.events(), Timeline.NodeEvent.class)
            .filter(event -> event.node().equals(node) && event.name().equals("http"))
            .map(event -> "http://" + event.details().path("address").asString() + "/")
            .findFirst()
            .orElseThrow(() -> new ClusterException(node + " has no status page."));
    String system = System.getProperty("os.name");
    String command = system.startsWith("Mac") ? "open" : "xdg-open";
    try {
      new ProcessBuilder(command, address)
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .start();
    } catch (IOException _) {
      System.err.println("Cannot start a browser (" + command + "). Open " + address);
    }
  }

  private ScenarioResult play(Scenario scenario) throws InterruptedException {
    output.scenarioStarted(scenario);
    DemoCluster running = runningCluster();
    int scenarioBegin = running.scenarioBegin();
    Duration begin = timeline.now();
    Optional<String> failure = Optional.empty();
    try {
      scenario.play(running);
    } catch (ClusterException e) {
      failure = Optional.of(String.valueOf(e.getMessage()));
    }
    List<Timeline.Event> all = timeline.events();
    ScenarioEvents events =
        new ScenarioEvents(all.subList(0, scenarioBegin), all.subList(scenarioBegin, all.size()));
    ScenarioResult result =
        new ScenarioResult(
            scenario, begin, timeline.now(), events, scenario.check(events), failure);
    output.scenarioEnded(result);
    return result;
  }

  private List<Check> checkLedger() {
    try {
      // Snapshot the reported events before reading the ledger, because the leader is still
      // appending.
      List<Timeline.Event> reported = timeline.events();
      return Check.ofLedger(Ledger.read(cluster.ledger()), reported);
    } catch (IOException e) {
      return List.of(new Check("the ledger is readable", false, String.valueOf(e.getMessage())));
    }
  }
}
