package io.primacy.election.tck.internal.rules.store;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.tck.internal.cluster.CallLog;
import io.primacy.election.tck.internal.cluster.Client;
import io.primacy.election.tck.internal.cluster.LaggingServer;
import io.primacy.election.tck.internal.cluster.TckCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * Tests, as part of rule CALL-8, that a store does not lose a write that an isolated server has
 * confirmed. Each server in turn receives writes while its peers are suspended, and is then
 * suspended itself while they resume. Unlike killing a server just after a write, this does not
 * have to win a race with replication. A suspended peer still receives what fits into its socket
 * buffers, so the scenario overflows those buffers before its last write.
 *
 * <p>The isolated server may confirm writes, as a stateless front end does, and its peers may be
 * unavailable without it. The store fails only if a response lacks a confirmed write.
 */
final class LoneWriteScenario {

  private static final int MAX_ROUNDS = 3;

  private final TckCluster cluster;
  // Gives each isolation its own record keys.
  private int isolationCount;

  LoneWriteScenario(TckCluster cluster) {
    this.cluster = cluster;
  }

  void run() throws Exception {
    int count = cluster.servers().perServerFaults().size();
    // Stores with fewer than three servers are skipped. The survivor of a pair can stay available
    // only by confirming writes alone, so doing that is no defect.
    boolean isDone = count < 3;
    for (int round = 0; round < MAX_ROUNDS && !isDone; round++) {
      isDone = true;
      OptionalInt reportedLeader = cluster.servers().leaderIndex();
      for (int i = 0; i < count; i++) {
        isDone &=
            isolate((reportedLeader.orElse(0) + i) % count, reportedLeader.isPresent() && i == 0);
      }
      cluster.sleep(cluster.lease()); // Lets the servers find each other again.
    }
  }

  /*
   * Isolates one server, and checks that the writes that it confirms survive. Returns false if the
   * result is inconclusive: the server stopped confirming so early that all its writes may have
   * reached its peers through the socket buffers.
   */
  private boolean isolate(int index, boolean isReportedLeader) throws Exception {
    LaggingServer server = new LaggingServer(cluster, List.of("a", "b"), index, isolationCount++);
    RecordKey key = server.key("alone");
    Client writer = cluster.client("a");
    long replicatedVersion = writer.commitWhenPossible(key, 0, "known to all servers");
    boolean isConclusive = true;

    server.routeNodesToThisServer();
    // Suspending the store's leader can move its role to a server that was already tested. So the
    // peers are suspended only if this server accepts writes, and, unless this server is the
    // reported leader, with a shorter timeout.
    if (server.commitsWithin(isReportedLeader ? cluster.eventTimeout() : cluster.lease(), writer)) {
      server.suspendOthers();
      Duration timeout = cluster.lease().dividedBy(isReportedLeader ? 1 : 3);
      OptionalLong first = writer.tryToCommit(timeout, key, replicatedVersion, "confirmed alone");
      if (first.isPresent()) {
        long versionAfterFiller = server.fillBuffersWhilePossible(writer, key, first.getAsLong());
        OptionalLong last =
            writer.tryToCommit(timeout, key, versionAfterFiller, "fits into no buffer");
        requireSurvival(server, key, last.orElse(versionAfterFiller));
        isConclusive = last.isPresent();
      }
    }
    server.endFaults();
    writer.close();
    return isConclusive;
  }

  private void requireSurvival(LaggingServer server, RecordKey key, long version) throws Exception {
    server.suspend();
    server.refuseNodes();
    server.resumeOthers();
    // A new client reads, because the writer could hide the loss by refusing versions older than
    // its own.
    Client reader = cluster.clientWithoutWaiting("b", cluster.namespace(), cluster.lease());
    requireNoLoss(reader, key, version);
    server.endFaults();
    requireNoLoss(reader, key, version); // A server may discard its writes only when it rejoins.
    reader.close();
  }

  /*
   * Reads with a write that conflicts, because a plain read may be stale. If the record holds the
   * value of that write, an earlier attempt found the record missing and created it. A store that
   * does not respond passes.
   */
  private void requireNoLoss(Client reader, RecordKey key, long version) {
    Optional<WriteOutcome> outcome = reader.tryToProbe(cluster.eventTimeout(), key);
    if (outcome.isEmpty()) {
      return;
    }
    Optional<StoredRecord> found =
        outcome.get() instanceof WriteOutcome.Conflict conflict
            ? conflict.current()
            : Optional.empty();
    if (found.map(StoredRecord::version).orElse(0L) < version
        || Client.PROBE_VALUE.equals(Client.text(found))) {
      throw new AssertionError(
          "The store lost a write that one server had confirmed while all others were suspended. Expected version %d of %s after a failover, but found %s"
              .formatted(version, key, CallLog.describe(found)));
    }
  }
}
