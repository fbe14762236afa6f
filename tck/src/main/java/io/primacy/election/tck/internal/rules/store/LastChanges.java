package io.primacy.election.tck.internal.rules.store;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.WritePurpose;
import io.primacy.election.tck.Fault;
import io.primacy.election.tck.Outage;
import io.primacy.election.tck.internal.cluster.Client;
import io.primacy.election.tck.internal.cluster.TckCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Changes watched records around a fault of one client, and then leaves them alone, so that no
 * later change can cover up a lost hint. This finds, for example, a backend that publishes the hint
 * itself once it has the answer to its write: if the answer is lost, nobody learns of the change.
 */
final class LastChanges {

  private static final int RECORDS = 12;

  private final TckCluster cluster;
  private final Client faulty;
  private final Client healthy;
  // Finds out which writes took effect. A watcher's own calls might make its backend send a hint.
  private final Client observer;

  LastChanges(TckCluster cluster) {
    this.cluster = cluster;
    this.faulty = cluster.client("a", cluster.namespace(), cluster.lease().dividedBy(4));
    this.healthy = cluster.client("b");
    this.observer = cluster.client("c");
  }

  void requireHintsDespite(Fault fault, CallHistory history) throws Exception {
    List<RecordKey> keys =
        IntStream.range(0, RECORDS)
            .mapToObj(i -> new RecordKey(i % 3 == 0 ? "elections" : "sessions", fault + "-" + i))
            .toList();
    List<HintReader> ofHealthy = watch(healthy, keys, history);
    List<HintReader> ofFaulty = watch(faulty, keys, history);
    // The other half of the records will be created during the fault.
    keys.subList(0, RECORDS / 2).forEach(key -> history.change(observer, key, WritePurpose.OTHER));
    ofHealthy.forEach(reader -> reader.awaitNewest("before the fault"));
    ofFaulty.forEach(reader -> reader.awaitNewest("before the fault"));
    cluster.settle();

    history.change(faulty, keys.get(0), WritePurpose.OTHER); // Its hint may still be on its way.
    Outage outage = cluster.disturb(faulty.name(), fault);
    RecordKey later = new RecordKey("elections", fault + "-later");
    HintReader openedDuringFault = new HintReader(cluster, history, faulty, later);
    List<CompletableFuture<Call>> writes = new ArrayList<>();
    for (int i = 1; i < RECORDS; i++) {
      Client writer = i % 2 == 1 ? faulty : healthy;
      writes.add(history.replace(writer, keys.get(i), CallHistory.purpose(i / 2)));
    }
    writes.forEach(write -> cluster.awaitResult("a write during " + fault, write));

    // The writer may never return, so its changes must cause hints while the fault lasts. These are
    // reads, because a write might have to wait for a lock of the faulty client.
    keys.stream()
        .map(key -> history.read(observer, key))
        .toList()
        .forEach(read -> cluster.awaitResult("a read during " + fault, read));
    String situation = "around the fault " + fault + " of " + faulty.name();
    ofHealthy.forEach(reader -> reader.awaitNewest(situation));

    outage.end();
    faulty.awaitStore(new RecordKey("tck", "unwatched"));
    keys.forEach(key -> history.probe(observer, key));
    for (List<HintReader> readers : List.of(ofHealthy, ofFaulty)) {
      readers.forEach(reader -> reader.awaitNewest(situation));
      readers.forEach(HintReader::close);
    }
    history.change(observer, later, WritePurpose.OTHER);
    openedDuringFault.awaitNewest("after the fault " + fault + ", during which the watch began");
    openedDuringFault.close();
  }

  private List<HintReader> watch(Client client, List<RecordKey> keys, CallHistory history) {
    return keys.stream().map(key -> new HintReader(cluster, history, client, key)).toList();
  }

  /** Finds a backend that compares only the records that still exist when it reconnects. */
  void requireHintForMissedDeletion() throws Exception {
    RecordKey key = new RecordKey("tck", "deleted");
    Client.Watch watch = faulty.watch(key);
    watch.await(cluster, 0, healthy.commitWhenPossible(key, 0, "first"), "the creation of " + key);
    cluster.settle();
    Outage outage = cluster.cutOff(faulty.name());
    int hintsBefore = watch.count();
    cluster.deleteRecord(key);
    cluster.settle();
    outage.end();
    watch.awaitDeletion(cluster, hintsBefore);
  }
}
