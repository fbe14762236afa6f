package io.primacy.election.tck.internal.rules.store;

import static java.util.Objects.requireNonNull;

import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.tck.Fault;
import io.primacy.election.tck.Outage;
import io.primacy.election.tck.internal.cluster.Client;
import io.primacy.election.tck.internal.cluster.TckCluster;
import io.primacy.election.tck.internal.rules.Rule;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tests the HINT rules of {@code docs/vendors/spec.md}: every change of a watched record causes a
 * hint. Additional hints do no harm.
 */
public class HintRules {

  private static final RecordKey KEY = new RecordKey("tck", "hint");
  private static final int CHANGES = 10;
  private static final int NEW_CLIENTS = 3;
  private static final int CONCURRENT_CHANGES = 20;

  @Rule("HINT-1")
  final void everyChangeByAnotherClientCausesAHint(TckCluster cluster) {
    Client a = cluster.client("a");
    Client b = cluster.client("b");
    Client.Watch watch = b.watch(KEY);
    b.read(KEY);

    requireHintForEachChange(cluster, a, watch);
    requireHintsForConcurrentChanges(cluster, a, b);
    b.close();
    for (int i = 0; i < NEW_CLIENTS; i++) {
      requireHintsFromTheStart(cluster, a, i);
    }
  }

  /*
   * Checks that concurrent changes of several records each cause a hint, although a client library
   * may batch them into one notification.
   */
  private static void requireHintsForConcurrentChanges(TckCluster cluster, Client a, Client b) {
    Map<RecordKey, Client.Watch> watches = new LinkedHashMap<>();
    for (int i = 0; i < CONCURRENT_CHANGES; i++) {
      RecordKey key = new RecordKey("tck", "hint-together-" + i);
      watches.put(key, b.watch(key));
    }
    b.read(KEY);
    cluster.settle(); // Lets the initial hints of the new watches arrive.
    Map<RecordKey, Integer> hintsBefore = new HashMap<>();
    watches.forEach((key, watch) -> hintsBefore.put(key, watch.count()));
    Map<RecordKey, CompletionStage<WriteOutcome>> writes = new HashMap<>();
    watches.keySet().forEach(key -> writes.put(key, a.sendWrite(key, 0, "with others")));
    writes.forEach((key, write) -> cluster.awaitResult("a write to " + key, write));

    watches.forEach(
        (key, watch) -> {
          // Repeating the write yields its version, whether or not the first attempt took effect.
          long version = a.commitWhenPossible(key, 0, "with others");
          watch.await(
              cluster,
              requireNonNull(hintsBefore.get(key)),
              version,
              "a change of "
                  + key
                  + " together with "
                  + (CONCURRENT_CHANGES - 1)
                  + " other records");
        });
  }

  /*
   * Checks that a change right after watch() is not lost: first while the client is still
   * connecting, and then for a later watch.
   */
  private static void requireHintsFromTheStart(TckCluster cluster, Client writer, int number) {
    Client watcher = cluster.clientWithoutWaiting("b", cluster.namespace(), cluster.lease());
    for (String watch : List.of("first", "second")) {
      RecordKey key = new RecordKey("tck", "hint-" + number + "-" + watch);
      HintReader reader = new HintReader(watcher, key);

      long version = writer.commit(key, 0, "written immediately after the watch began");

      cluster.await(
          "b learns from a hint that a wrote "
              + key
              + " immediately after b called watch. Changes are lost while the watch is created",
          () -> reader.hasSeen(version));
    }
    watcher.close();
  }

  /** Reads a record at each hint, like a node. */
  private static final class HintReader {

    private final Client watcher;
    private final RecordKey key;
    private final AtomicLong latest = new AtomicLong();
    private final AtomicBoolean hasFailed = new AtomicBoolean();

    HintReader(Client watcher, RecordKey key) {
      this.watcher = watcher;
      this.key = key;
      watcher.backend().watch(key, hinted -> read());
    }

    private void read() {
      watcher
          .sendRead(key)
          .whenComplete(
              (found, failure) -> {
                if (failure == null) {
                  latest.accumulateAndGet(found.map(StoredRecord::version).orElse(0L), Math::max);
                } else {
                  hasFailed.set(true);
                }
              });
    }

    /** Returns whether a read has returned this version or a later one. Retries a failed read. */
    boolean hasSeen(long version) {
      if (hasFailed.getAndSet(false)) {
        read();
      }
      return latest.get() >= version;
    }
  }

  @Rule("HINT-2")
  final void everyChangeByTheSameClientCausesAHint(TckCluster cluster) {
    Client a = cluster.client("a");
    Client.Watch watch = a.watch(KEY);
    a.read(KEY);

    requireHintForEachChange(cluster, a, watch);
  }

  private static void requireHintForEachChange(
      TckCluster cluster, Client writer, Client.Watch watch) {
    long version = 0;
    for (int i = 0; i < CHANGES; i++) {
      int hintsBefore = watch.count();
      long written = writer.commit(KEY, version, "change " + i);
      watch.await(cluster, hintsBefore, written, "the change to version " + written);
      version = written;
    }
  }

  @Rule("HINT-3")
  final void theCreationOfAWatchedRecordCausesAHint(TckCluster cluster) {
    Client a = cluster.client("a");
    Client b = cluster.client("b");
    Client.Watch watch = b.watch(KEY);
    b.read(KEY);

    int hintsBefore = watch.count();
    long version = a.commit(KEY, 0, "first");

    watch.await(cluster, hintsBefore, version, "the creation of the record");
  }

  @Rule(value = "HINT-4", needs = Fault.DELETE_RECORD)
  final void theDeletionOfAWatchedRecordCausesAHint(TckCluster cluster) throws Exception {
    Client a = cluster.client("a");
    a.commit(KEY, 0, "first");
    Client.Watch watch = a.watch(KEY);
    cluster.settle();
    int hintsBefore = watch.count();

    cluster.deleteRecord(KEY);

    watch.awaitDeletion(cluster, hintsBefore);
  }

  @Rule("HINT-5")
  final void everyWatchOfARecordReceivesHints(TckCluster cluster) {
    Client a = cluster.client("a");
    Client b = cluster.client("b");
    List<Client.Watch> watches = List.of(a.watch(KEY), a.watch(KEY), b.watch(KEY));
    b.read(KEY);

    long version = a.commit(KEY, 0, "first");

    for (int i = 0; i < watches.size(); i++) {
      String watch = List.of("first watch of a", "second watch of a", "watch of b").get(i);
      watches.get(i).await(cluster, 0, version, "the " + watch);
    }
  }

  @Rule("HINT-6")
  final void aClosedWatchReceivesNoHints(TckCluster cluster) {
    Client a = cluster.client("a");
    Client.Watch closed = a.watch(KEY);
    Client.Watch open = a.watch(KEY);
    long version = a.commit(KEY, 0, "first");
    cluster.await(
        "a hint for each of two watches of a", () -> open.count() > 0 && closed.count() > 0);

    closed.registration().close();
    closed.registration().close();
    cluster.settle();
    int hintsBefore = closed.count();
    int openBefore = open.count();
    a.commit(KEY, version, "second");

    cluster.await(
        "a hint for a watch that is still open after another one was closed",
        () -> open.count() > openBefore);
    cluster.requireNever("a hint for the closed watch", () -> closed.count() > hintsBefore);
  }

  @Rule("HINT-7")
  final void aClosedBackendSendsNoHints(TckCluster cluster) {
    Client a = cluster.client("a");
    Client b = cluster.client("b");
    Client.Watch watch = b.watch(KEY);
    b.read(KEY);
    long version = a.commit(KEY, 0, "first");
    cluster.await("a hint for the first change, before b is closed", () -> watch.count() > 0);

    b.close();
    cluster.settle();
    int hintsBefore = watch.count();
    a.commit(KEY, version, "second");

    cluster.requireNever("a hint from a closed backend", () -> watch.count() > hintsBefore);
  }

  @Rule(value = "HINT-8", needs = Fault.RESTART_SERVICE, claims = Capability.SURVIVES_FULL_RESTART)
  final void changesAfterARestartCauseHints(TckCluster cluster) throws Exception {
    Client a = cluster.client("a");
    Client b = cluster.client("b");
    long version = a.commit(KEY, 0, "first");
    Client.Watch watch = b.watch(KEY);
    b.read(KEY);

    cluster.restartStore();
    a.awaitStore(KEY);
    b.awaitStore(KEY);
    b.awaitVersion(KEY, version);
    cluster.settle();
    int hintsBefore = watch.count();
    long second = a.commitWhenPossible(KEY, version, "second");

    watch.await(cluster, hintsBefore, second, "a change after the restart");
  }

  @Rule(value = "HINT-9", needs = Fault.CUT_OFF_CLIENT)
  final void aChangeDuringAnOutageCausesAHintAfterwards(TckCluster cluster) throws Exception {
    Client a = cluster.client("a");
    Client b = cluster.client("b");
    long version = a.commit(KEY, 0, "first");
    Client.Watch watch = b.watch(KEY);
    b.awaitVersion(KEY, version);

    Outage outage = cluster.cutOff("b");
    cluster.settle();
    int hintsBefore = watch.count();
    long second = a.commit(KEY, version, "second");
    cluster.settle();
    outage.end();

    watch.await(cluster, hintsBefore, second, "a change during the outage, after its end");
  }

  @Rule("HINT-10")
  final void aReadInsideAHintDoesNotBlockLaterHints(TckCluster cluster) {
    Client a = cluster.client("a");
    Client b = cluster.client("b");
    List<CompletionStage<?>> finished = new CopyOnWriteArrayList<>();
    b.backend()
        .watch(
            KEY,
            version -> {
              CompletionStage<?> read = b.sendRead(KEY);
              read.whenComplete((record, failure) -> finished.add(read));
            });
    b.read(KEY);

    long version = a.commit(KEY, 0, "first");
    awaitReadInHint(cluster, "first", finished, 0);
    cluster.sleep(Duration.ofMillis(1));
    int hintsBefore = finished.size();
    a.commit(KEY, version, "second");

    awaitReadInHint(cluster, "second", finished, hintsBefore);
  }

  /*
   * Waits for a read that a hint has started. A failed read is reported as a failed call, which a
   * busy machine can excuse, rather than as a lost hint, which it cannot.
   */
  private static void awaitReadInHint(
      TckCluster cluster, String value, List<CompletionStage<?>> finished, int index) {
    cluster.await(
        "b receives a hint for '" + value + "', and a read that starts in its callback completes",
        () -> finished.size() > index);
    cluster.awaitResult("a read inside a hint", finished.get(index));
  }

  @Rule(
      value = "HINT-11",
      needs = {Fault.CUT_OFF_CLIENT, Fault.COMPACT_LOG})
  final void changesCauseHintsAfterAnOutageWithLogCompaction(TckCluster cluster) throws Exception {
    Client a = cluster.client("a");
    Client b = cluster.client("b");
    long version = a.commit(KEY, 0, "first");
    Client.Watch watch = b.watch(KEY);
    b.awaitVersion(KEY, version);

    Outage outage = cluster.cutOff("b");
    int hintsBefore = watch.count();
    // Makes many changes, because compaction keeps the last change in some stores, and the last few
    // in others.
    for (int i = 0; i < CHANGES; i++) {
      version = a.commit(KEY, version, "change " + i);
    }
    long last = version;
    cluster.settle(); // Waits until all hints for these changes have been dropped.
    cluster.compactLog();
    outage.end();

    watch.await(
        cluster,
        hintsBefore,
        last,
        CHANGES + " changes during the outage, which the log no longer contains");
    b.awaitVersion(KEY, last);
    cluster.settle();
    int hintsAfterOutage = watch.count();
    long later = a.commitWhenPossible(KEY, last, "after the outage");
    watch.await(cluster, hintsAfterOutage, later, "a change after the outage");
  }

  @Rule("HINT-12")
  final void aReadAfterAHintShowsTheChange(TckCluster cluster) {
    Client a = cluster.client("a");
    Client b = cluster.client("b");
    HintReader reader = new HintReader(b, KEY);
    b.read(KEY);
    long version = 0;
    for (int i = 0; i < CHANGES; i++) {
      long written = a.commit(KEY, version, "change " + i);
      cluster.await(
          "a read that b starts when it receives a hint returns version " + written,
          () -> reader.hasSeen(written));
      version = written;
    }
  }
}
