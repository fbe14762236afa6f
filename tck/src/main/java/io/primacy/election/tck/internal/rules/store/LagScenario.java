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
 * READ-6. The server that lags must be the leader at least once, because a former leader is the
 * most likely to believe that it is up to date.
 */
final class LagScenario {

  private static final List<String> LETTERS = List.of("a", "b", "c");
  private static final String MISSED = "missed by one server";

  private final TckCluster cluster;
  private int turns;

  LagScenario(TckCluster cluster) {
    this.cluster = cluster;
  }

  /*
   * A full turn suspends every server, so afterwards the leader can be one that has had its turn.
   * Therefore the followers wait: they are only suspended briefly, until the server is found whose
   * absence holds up writes. That also exposes a harness that names the wrong server.
   */
  void run() throws Exception {
    if (cluster.servers().isPair()) {
      lagOneOfTwo(0);
      lagOneOfTwo(1);
      return;
    }
    List<Client> clients = LETTERS.stream().map(cluster::client).toList();
    int count = cluster.servers().each().size();
    OptionalInt named = cluster.servers().leader();
    List<Integer> followers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int index = (named.orElse(0) + i) % count;
      if (!lag(index, clients, /* onlyLeader= */ true)) {
        followers.add(index);
      } else if (named.equals(OptionalInt.of(index))) {
        return;
      }
    }
    for (int index : followers) {
      lag(index, clients, /* onlyLeader= */ false);
    }
  }

  private LaggingServer nextTurn(int index) {
    if (turns > 0) { // Lets the server of the last turn catch up.
      cluster.pass(cluster.lease());
    }
    return new LaggingServer(cluster, LETTERS, index, turns++);
  }

  /* Returns whether the server had its full turn. */
  private boolean lag(int index, List<Client> clients, boolean onlyLeader) throws Exception {
    Client a = clients.get(0);
    LaggingServer server = nextTurn(index);
    RecordKey oldKey = server.key("replaced");
    RecordKey newKey = server.key("created");
    long first = a.commitWhenPossible(oldKey, 0, "known to all servers");
    cluster.settle();
    if (!server.isMissedWhenSuspended(a) && onlyLeader) {
      server.end();
      return false;
    }
    server.fillBuffers(a);
    // The clients learn the new versions in different ways: Committed, Conflict, and a read.
    long replaced = a.commitWhenPossible(oldKey, first, MISSED);
    long created = a.commitWhenPossible(newKey, 0, MISSED);
    clients.get(1).current(oldKey);
    clients.get(1).current(newKey);
    clients.get(2).catchUp(oldKey, replaced);
    clients.get(2).catchUp(newKey, created);
    StalenessProbes probes =
        new StalenessProbes(cluster, clients, Map.of(oldKey, replaced, newKey, created));

    server.suspendOthers();
    server.redirectNodes();
    // Some servers answer only until they notice that they are isolated, so queue reads before this
    // one resumes.
    probes.readUntil(cluster.quietly(), () -> false);
    server.resume();

    if (!probes.readUntil(cluster.eventually(), server::isReachedByAll)) {
      cluster.markInconclusive(
          "A client did not connect to the server that lags, although all others refused it");
    }
    finish(server, probes);
    a.commitWhenPossible(oldKey, replaced, "after the lag");
    return true;
  }

  /*
   * Two servers may stop whenever one is missing, and their client may need both. So it keeps its
   * connections for as long as possible, and only what the store did confirm is held against it.
   */
  private void lagOneOfTwo(int index) throws Exception {
    LaggingServer server = nextTurn(index);
    Client a = cluster.client("a");
    RecordKey key = server.key("replaced");
    long version = a.commitWhenPossible(key, 0, "known to both servers");
    cluster.settle();
    server.suspend();
    boolean isAvailable = server.commitsWithin(cluster.lease(), a);
    if (!isAvailable) {
      server.keepNodesAway();
      isAvailable = server.commitsWithin(cluster.eventually(), a);
    }
    if (isAvailable) {
      version = server.fillBuffersWhilePossible(a, key, version);
    }
    StalenessProbes probes = new StalenessProbes(cluster, List.of(a), Map.of(key, version));

    server.suspendOthers();
    server.resume();
    probes.readUntil(cluster.lease(), () -> false);
    server.redirectNodes();
    probes.readUntil(cluster.lease(), () -> false); // Time to reconnect, if the client can.

    finish(server, probes);
    a.catchUp(key, version);
  }

  private void finish(LaggingServer server, StalenessProbes probes) throws Exception {
    probes.readUntil(cluster.lease(), () -> false);
    probes.awaitAnswers();
    probes.write(); // Writes come last: one that waits for a majority can hold up reads.
    probes.awaitAnswers();
    server.end();
  }
}
