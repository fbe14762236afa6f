package io.primacy.election.tck.internal.rules.store;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.internal.cluster.Client;
import io.primacy.election.tck.internal.cluster.LaggingServer;
import io.primacy.election.tck.internal.cluster.TckCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Tests rule READ-6: a server that has missed changes must not give clients outdated results. In
 * each <i>turn</i>, one server is made to lag; see {@link LaggingServer}. That server must be the
 * store's leader at least once, because a former leader is the most likely to believe that it is up
 * to date.
 */
final class LagScenario {

  private static final List<String> NODE_LETTERS = List.of("a", "b", "c");
  private static final String MISSED_VALUE = "missed by one server";

  private final TckCluster cluster;
  private int turns;

  LagScenario(TckCluster cluster) {
    this.cluster = cluster;
  }

  /*
   * Tests the leader first. A full turn suspends every server, and so can move the leadership to a
   * server that has already been tested. The first pass therefore suspends each server only
   * briefly, and gives it a full turn only if writes stall, which identifies the leader. The
   * followers get their turns afterwards, unless the harness had named the leader correctly.
   */
  void run() throws Exception {
    if (cluster.servers().isPair()) {
      runTurnForPair(0);
      runTurnForPair(1);
      return;
    }
    List<Client> clients = NODE_LETTERS.stream().map(cluster::client).toList();
    int count = cluster.servers().perServerFaults().size();
    OptionalInt reportedLeader = cluster.servers().leaderIndex();
    List<Integer> followers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int index = (reportedLeader.orElse(0) + i) % count;
      if (!runTurn(index, clients, /* onlyLeader= */ true)) {
        followers.add(index);
      } else if (reportedLeader.equals(OptionalInt.of(index))) {
        return;
      }
    }
    for (int index : followers) {
      runTurn(index, clients, /* onlyLeader= */ false);
    }
  }

  private LaggingServer nextTurn(int index) {
    if (turns > 0) { // Lets the server of the last turn catch up.
      cluster.sleep(cluster.lease());
    }
    return new LaggingServer(cluster, NODE_LETTERS, index, turns++);
  }

  /*
   * Makes one server lag, and checks its results. Returns false without testing the server if
   * onlyLeader is set and the server turns out to be a follower.
   */
  private boolean runTurn(int index, List<Client> clients, boolean onlyLeader) throws Exception {
    Client a = clients.get(0);
    LaggingServer server = nextTurn(index);
    RecordKey oldKey = server.key("replaced");
    RecordKey newKey = server.key("created");
    long first = a.commitWhenPossible(oldKey, 0, "known to all servers");
    cluster.settle();
    if (!server.suspendAndCheckIfWritesStall(a) && onlyLeader) {
      server.endFaults();
      return false;
    }
    server.fillBuffers(a);
    // The clients learn the new versions in different ways: Committed, Conflict, and a read.
    long replaced = a.commitWhenPossible(oldKey, first, MISSED_VALUE);
    long created = a.commitWhenPossible(newKey, 0, MISSED_VALUE);
    clients.get(1).current(oldKey);
    clients.get(1).current(newKey);
    clients.get(2).awaitVersion(oldKey, replaced);
    clients.get(2).awaitVersion(newKey, created);
    StalenessProbes probes =
        new StalenessProbes(cluster, clients, Map.of(oldKey, replaced, newKey, created));

    server.suspendOthers();
    server.routeNodesToThisServer();
    // Some servers answer only until they notice that they are isolated, so reads are queued before
    // the lagging server resumes.
    probes.readUntil(cluster.observationPeriod(), () -> false);
    server.resume();

    if (!probes.readUntil(cluster.eventTimeout(), server::isReachedByAll)) {
      cluster.markInconclusive(
          "A client did not connect to the server that lags, although all others refused it");
    }
    finish(server, probes);
    a.commitWhenPossible(oldKey, replaced, "after the lag");
    return true;
  }

  /*
   * Runs a turn for a two-server store. Such a store may become unavailable whenever one server is
   * missing, and its client may need both servers. The client therefore keeps its connections for
   * as long as possible, and only confirmed writes are checked.
   */
  private void runTurnForPair(int index) throws Exception {
    LaggingServer server = nextTurn(index);
    Client a = cluster.client("a");
    RecordKey key = server.key("replaced");
    long version = a.commitWhenPossible(key, 0, "known to both servers");
    cluster.settle();
    server.suspend();
    boolean isAvailable = server.commitsWithin(cluster.lease(), a);
    if (!isAvailable) {
      server.refuseNodes();
      isAvailable = server.commitsWithin(cluster.eventTimeout(), a);
    }
    if (isAvailable) {
      version = server.fillBuffersWhilePossible(a, key, version);
    }
    StalenessProbes probes = new StalenessProbes(cluster, List.of(a), Map.of(key, version));

    server.suspendOthers();
    server.resume();
    probes.readUntil(cluster.lease(), () -> false);
    server.routeNodesToThisServer();
    probes.readUntil(cluster.lease(), () -> false); // Gives the client time to reconnect.

    finish(server, probes);
    a.awaitVersion(key, version);
  }

  /** Checks the lagging server's last reads and write conflicts, and then ends all faults. */
  private void finish(LaggingServer server, StalenessProbes probes) throws Exception {
    probes.readUntil(cluster.lease(), () -> false);
    probes.awaitResults();
    // Writes come last, because a write that waits for a majority can hold up reads.
    probes.provokeConflict();
    probes.awaitResults();
    server.endFaults();
  }
}
