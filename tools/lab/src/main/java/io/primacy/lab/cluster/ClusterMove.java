package io.primacy.lab.cluster;

import io.primacy.election.Timing;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;

/**
 * The two rolling restarts of a move from one store to another.
 *
 * @param election more options of the election, see {@link LedgerNode#config}
 * @param limit for the start or the end of a process
 */
public record ClusterMove(
    Cluster cluster,
    ClusterStore from,
    ClusterStore to,
    Timing timing,
    String election,
    Duration limit) {

  /** Restarts the nodes in this order, with the new store and the old one as {@code move-from}. */
  public void restartWithBothStores(List<ClusterProcess> nodes) throws InterruptedException {
    for (ClusterProcess node : nodes) {
      LedgerNode.configure(cluster, to, node.name(), timing, election);
      addOldStore(node.name());
      restart(node);
      if (node != nodes.getLast()) {
        from.awaitReady(limit); // The next node may be one of its voters.
      }
    }
  }

  /** Restarts the nodes in this order, with only the new store. */
  public void restartWithNewStore(List<ClusterProcess> nodes) throws InterruptedException {
    for (ClusterProcess node : nodes) {
      LedgerNode.configure(cluster, to, node.name(), timing, election);
      to.awaitReady(limit);
      restart(node);
    }
  }

  private void addOldStore(String node) {
    StringBuilder lines = new StringBuilder("primacy.election.move-from {\n");
    lines.append("  provider = ").append(from.provider()).append('\n');
    new TreeMap<>(from.settings(node))
        .forEach((key, value) ->
            lines.append("  %s.%s = \"%s\"%n".formatted(from.provider(), key, value)));
    try {
      Files.writeString(cluster.configFile(node), lines + "}\n", StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void restart(ClusterProcess node) throws InterruptedException {
    if (node.isRunning()) {
      node.terminate(limit);
    }
    Timeline timeline = cluster.timeline();
    int before = timeline.size();
    node.start();
    timeline.await(
        before,
        node.name() + " is a candidate",
        limit,
        events -> Timeline.isCandidate(events, node.name()));
  }
}
