package io.primacy.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.primacy.election.Timing;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.lab.ClusterLogs;
import io.primacy.lab.cluster.Check;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterException;
import io.primacy.lab.cluster.ClusterProcess;
import io.primacy.lab.cluster.ClusterStore;
import io.primacy.lab.cluster.ClusterStores;
import io.primacy.lab.cluster.Ledger;
import io.primacy.lab.cluster.LedgerNode;
import io.primacy.lab.cluster.Timeline;
import io.primacy.lab.faults.StatusPageOutage.Outage;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An election and a failover between two real processes, on each store that needs no installation.
 * How long a failover may take is checked by the compatibility kit. The longer tests then use the
 * cluster for a {@link StatusPageOutage}.
 */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FailoverSmokeTest {

  private static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(3));

  /** For each step. A busy machine takes long to start a process. */
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private static final int APPENDS = 5;

  @ParameterizedTest
  @ValueSource(strings = {"zookeeper", "raft", "atomix"})
  void theStandbyContinuesTheLedgerWhenTheLeaderIsKilled(String provider) throws Exception {
    run(provider);
  }

  @Tag("soak")
  @ParameterizedTest
  @ValueSource(strings = {"zookeeper", "raft", "atomix"})
  void theStatusPageRecoversWhenTheStoreWasFrozen(String provider) throws Exception {
    run(provider, Outage.FREEZE);
  }

  /** Restarting a server takes too long for the other tests. */
  @Tag("soak")
  @ParameterizedTest
  @ValueSource(strings = {"zookeeper", "raft", "atomix", "postgres", "mysql", "kubernetes"})
  void theStatusPageRecoversWhenTheStoreIsKilledAndStartedAgain(String provider) throws Exception {
    run(provider, Outage.KILL);
  }

  private static void run(String provider, Outage... outages) throws Exception {
    ClusterStore store =
        ClusterStores.minimal().stream()
            .filter(each -> each.provider().equals(provider))
            .findFirst()
            .orElseThrow();
    assumeTrue(store.missing().isEmpty(), () -> store.missing().orElse(""));
    try (Cluster cluster = Cluster.open()) {
      try {
        int port = failOver(cluster, store);
        // An embedded store has lost a voter in the failover, and so now needs its witness.
        for (Outage outage : outages) {
          new StatusPageOutage(port).check(store.processes().getFirst(), outage);
        }
      } catch (ClusterException | AssertionError e) {
        ClusterLogs.print(cluster);
        throw e;
      }
    }
  }

  @Tag("service")
  @ParameterizedTest
  @ValueSource(strings = {"postgres", "mysql"})
  void theStandbyContinuesTheLedgerOnADatabaseWhenTheLeaderIsKilled(String provider)
      throws Exception {
    run(provider, Outage.FREEZE);
  }

  /** Returns the HTTP port of the new leader. */
  private static int failOver(Cluster cluster, ClusterStore store) throws Exception {
    Timeline timeline = cluster.timeline();
    cluster.followLedger();
    store.start(cluster, TIMING, LIMIT);
    List<ClusterProcess> nodes = new ArrayList<>();
    Map<String, Integer> ports = new HashMap<>();
    for (String name : List.of("n1", "n2")) {
      nodes.add(LedgerNode.process(cluster, store, name, TIMING, ""));
      ports.put(name, FreePorts.one());
      Files.writeString(
          cluster.configFile(name),
          "primacy.http.port = " + ports.get(name),
          StandardOpenOption.APPEND);
    }
    nodes.forEach(ClusterProcess::start);
    for (ClusterProcess node : nodes) {
      timeline.await(
          0, node.name() + " is a candidate", LIMIT, all -> Timeline.isCandidate(all, node.name()));
    }
    store.awaitReady(LIMIT);
    timeline.awaitAppends(timeline.size(), "a node leads", LIMIT, entry -> true, APPENDS);

    Ledger.Entry before = lastEntry(cluster);
    nodes.get(before.node().equals("n1") ? 0 : 1).kill(LIMIT);

    timeline.awaitAppends(
        timeline.size(),
        "the standby leads",
        LIMIT,
        entry -> !entry.node().equals(before.node()),
        APPENDS);
    assertThat(lastEntry(cluster).token())
        .as("the new leader has a higher token")
        .isGreaterThan(before.token());
    List<Timeline.Event> reported = timeline.events(); // First: the leader continues to append.
    List<Check> checks = Check.ofLedger(Ledger.read(cluster.ledger()), reported);
    assertEquals(List.of(), checks.stream().filter(check -> !check.held()).toList());
    return ports.get(lastEntry(cluster).node());
  }

  private static Ledger.Entry lastEntry(Cluster cluster) throws Exception {
    List<Ledger.Entry> ledger = Ledger.read(cluster.ledger());
    return ledger.getLast();
  }
}
