package io.primacy.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Timing;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterProcess;
import io.primacy.lab.cluster.ClusterStore;
import io.primacy.lab.cluster.ClusterStores;
import io.primacy.lab.cluster.LaunchedProcess;
import io.primacy.lab.cluster.LedgerNode;
import io.primacy.lab.cluster.ProcessLauncher;
import io.primacy.lab.cluster.Timeline;
import io.primacy.lab.cluster.Timeline.Accepted;
import io.primacy.testing.NamespaceNetwork;
import io.primacy.testing.NeedsLinux;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The time without a leader after the machine of the leader loses power, with two nodes and a
 * witness. Each process has its own network namespace, so that its packets are dropped as in a real
 * power failure. Requires root and iproute2, and fails without them.
 */
@Tag("soak")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@NeedsLinux(value = "network namespaces", root = true)
class PowerLossTest {

  private static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(3));
  private static final Duration MEASUREMENT_ERROR = Duration.ofMillis(200); // As in the demo.
  private static final Duration START = Duration.ofMinutes(2);
  private static final Duration LONGEST = Duration.ofSeconds(45);
  private static final int ROUNDS = 6;
  private static final int SETTLED = 20;

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"raft", "atomix"})
  void anotherNodeLeadsWithinTheLimit(String provider) throws Exception {
    ClusterStore store =
        ClusterStores.redundant().stream()
            .filter(candidate -> candidate.provider().equals(provider))
            .findFirst()
            .orElseThrow();
    List<Duration> gaps = new ArrayList<>();
    try (NamespaceNetwork network = new NamespaceNetwork(List.of("n1", "n2", "witness"));
        Cluster cluster = Cluster.in(directory, new Machines(network))) {
      cluster.followLedger();
      Timeline timeline = cluster.timeline();
      store.start(cluster, TIMING, START);
      List<ClusterProcess> nodes =
          List.of(
              LedgerNode.process(cluster, store, "n1", TIMING, ""),
              LedgerNode.process(cluster, store, "n2", TIMING, ""));
      nodes.forEach(ClusterProcess::start);
      for (int round = 0; round < ROUNDS; round++) {
        awaitBothCandidates(timeline);
        gaps.add(powerOffLeader(nodes, network, timeline, round % 2 == 0));
        System.out.printf(
            "%s: %d ms without a leader after a loss of power, documented limit %d ms%n",
            provider, gaps.get(round).toMillis(), TIMING.worstCaseFailover(0).toMillis());
      }
    }

    Duration limit = TIMING.worstCaseFailover(0).plus(MEASUREMENT_ERROR);
    assertThat(gaps).allMatch(gap -> gap.compareTo(limit) <= 0);
  }

  /* If the process is killed first, its kernel still closes the connections. */
  private static Duration powerOffLeader(
      List<ClusterProcess> nodes, NamespaceNetwork network, Timeline timeline, boolean networkFirst)
      throws InterruptedException {
    Accepted last = lastAppend(timeline.events()).orElseThrow();
    ClusterProcess lost =
        nodes.stream().filter(n -> n.name().equals(last.entry().node())).findFirst().orElseThrow();
    if (networkFirst) {
      network.unplug(lost.name());
      lost.kill(START);
    } else {
      lost.kill(START);
      network.unplug(lost.name());
    }
    timeline.await(
        0,
        "another node leads after the power loss of " + lost.name(),
        LONGEST,
        events ->
            lastAppend(events).filter(a -> !a.entry().node().equals(lost.name())).isPresent());
    Duration gap = gap(timeline.events());
    network.plugIn(lost.name());
    lost.start();
    return gap;
  }

  /* From the last append of the old leader to the first of the new one. */
  private static Duration gap(List<Timeline.Event> events) {
    List<Accepted> appends = appends(events);
    for (int i = appends.size() - 1; i > 0; i--) {
      if (appends.get(i).entry().token() != appends.get(i - 1).entry().token()) {
        return appends.get(i).at().minus(appends.get(i - 1).at());
      }
    }
    throw new AssertionError("The leader did not change");
  }

  private static void awaitBothCandidates(Timeline timeline) throws InterruptedException {
    for (String node : List.of("n1", "n2")) {
      timeline.await(
          0, node + " is a candidate", START, events -> Timeline.isCandidate(events, node));
    }
    timeline.await(
        timeline.size(),
        "the leader continues to append",
        START,
        events -> appends(events).size() > SETTLED);
  }

  private static Optional<Accepted> lastAppend(List<Timeline.Event> events) {
    return appends(events).stream().reduce((a, b) -> b);
  }

  private static List<Accepted> appends(List<Timeline.Event> events) {
    return Timeline.only(events, Accepted.class).toList();
  }

  /** Starts each process on its own machine. */
  private record Machines(NamespaceNetwork network) implements ProcessLauncher {

    @Override
    public String address(String name) {
      return network.address(name);
    }

    @Override
    public LaunchedProcess start(
        String name,
        List<String> arguments,
        Map<String, String> environment,
        Path log,
        Consumer<String> output)
        throws IOException {
      List<String> command = new ArrayList<>(network.enter(name));
      command.add(ProcessLauncher.java());
      command.addAll(arguments);
      return new LaunchedProcess(ProcessLauncher.start(command, environment, log), output);
    }
  }
}
