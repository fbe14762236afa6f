package io.primacy.election.tck.internal.rules.store;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.internal.cluster.Client;
import io.primacy.election.tck.internal.cluster.TckCluster;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that watches survive the loss of any server. A store may host a watch on a different
 * server than its client's connection, so this class watches several records, and keeps the watches
 * open while the servers fail in turn.
 */
final class WatchedRecords {

  private static final int RECORDS = 4;

  private final TckCluster cluster;
  private final Map<RecordKey, List<Client.Watch>> watches = new LinkedHashMap<>();
  private final Map<RecordKey, Long> versions = new HashMap<>();

  WatchedRecords(TckCluster cluster, Client a, Client b) {
    this.cluster = cluster;
    for (int i = 0; i < RECORDS; i++) {
      RecordKey key = new RecordKey("tck", "watched-" + i);
      watches.put(key, List.of(a.watch(key), b.watch(key)));
    }
    // Waits until the watches work, because a watch that is still being set up would simply choose
    // a surviving server.
    requireHints(a, "before a server is lost");
  }

  /**
   * Changes each record, and waits for its hints. The records change one at a time, so that a
   * single hint for all of them, as after a reconnection, cannot hide that their watches have
   * ended.
   */
  void requireHints(Client writer, String situation) {
    watches.forEach((key, recordWatches) -> {
      List<Integer> hintsBefore = recordWatches.stream().map(Client.Watch::count).toList();
      long expected = versions.getOrDefault(key, 0L);
      long version = writer.commitWhenPossible(key, expected, "after " + expected);
      versions.put(key, version);
      for (int i = 0; i < recordWatches.size(); i++) {
        recordWatches.get(i).await(cluster, hintsBefore.get(i), version, "a change " + situation);
      }
    });
  }
}
