package io.primacy.election.tck.internal.rules.store;

import static java.util.Objects.requireNonNull;

import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.WritePurpose;
import io.primacy.election.tck.Fault;
import io.primacy.election.tck.Outage;
import io.primacy.election.tck.internal.cluster.Client;
import io.primacy.election.tck.internal.cluster.TckCluster;
import io.primacy.election.tck.internal.rules.Rule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Timeout;

/**
 * Tests the HINT rules of {@code docs/vendors/spec.md}: every change of a watched record causes a
 * hint. Additional hints do no harm.
 */
public class HintRules {

  private static final RecordKey KEY = new RecordKey("tck", "hint");
  private static final int CHANGES = 10;
  private static final int NEW_CLIENTS = 3;
  private static final int CONCURRENT_CHANGES = 20;
  private static final int RANDOM_ROUNDS = 10;
  private static final int BURST = 1_000;
  private static final int OVERLAPPING_ROUNDS = 3;
  private static final int MAX_OVERLAPPING = 64;

  @Rule("HINT-1")
  final void everyChangeByAnotherClientCausesAHint(TckCluster cluster) throws Exception {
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

    watches.forEach((key, watch) -> {
      // Repeating the write yields its version, whether or not the first attempt took effect.
      long version = a.commitWhenPossible(key, 0, "with others");
      watch.await(
          cluster,
          requireNonNull(hintsBefore.get(key)),
          version,
          "a change of " + key + " together with " + (CONCURRENT_CHANGES - 1) + " other records");
    });
  }

  /*
   * Checks that a change right after watch() is not lost: first while the client is still
   * connecting, and then for a later watch.
   */
  private static void requireHintsFromTheStart(TckCluster cluster, Client writer, int number)
      throws Exception {
    Client watcher = cluster.clientWithoutWaiting("b", cluster.namespace(), cluster.lease());
    CallHistory.judge(
        cluster,
        history -> {
          for (String watch : List.of("first", "second")) {
            RecordKey key = new RecordKey("tck", "hint-" + number + "-" + watch);
            HintReader reader = new HintReader(cluster, history, watcher, key);
            history.change(writer, key, WritePurpose.OTHER);
            reader.awaitNewest("immediately after the call of watch");
          }
        });
    watcher.close();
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
              read.whenComplete((record, _) -> finished.add(read));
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
  final void aReadAfterAHintShowsTheChange(TckCluster cluster) throws Exception {
    Client a = cluster.client("a");
    Client b = cluster.client("b");
    CallHistory.judge(
        cluster,
        history -> {
          HintReader reader = new HintReader(cluster, history, b, KEY);
          b.read(KEY);
          for (int i = 0; i < CHANGES; i++) {
            history.change(a, KEY, CallHistory.purpose(i));
            reader.awaitNewest("in a write with the purpose " + CallHistory.purpose(i));
          }
        });
  }

  @Rule(value = "HINT-13", alone = true)
  final void theLastOfSeveralConcurrentChangesCausesAHint(TckCluster cluster) throws Exception {
    List<Client> clients = cluster.threeClients(cluster.lease());
    // The rounds are short, because only the end of each can show that a hint was lost.
    for (int round = 0; round < RANDOM_ROUNDS; round++) {
      RandomCalls.runWatched(cluster, clients, calls -> {});
    }
  }

  @Rule(value = "HINT-14", needs = Fault.CUT_OFF_CLIENT)
  @Timeout(value = Rule.MINUTES_FOR_TURNS, unit = TimeUnit.MINUTES)
  final void aFaultOfTheWriterOrTheWatcherLosesNoHint(TckCluster cluster) throws Exception {
    LastChanges changes = new LastChanges(cluster);
    for (Fault fault : cluster.networkFaults()) {
      CallHistory.judge(cluster, history -> changes.requireHintsDespite(fault, history));
    }
    if (cluster.offers(Fault.DELETE_RECORD)) {
      changes.requireHintForMissedDeletion();
    }
  }

  @Rule(value = "HINT-15", alone = true)
  final void aThousandChangesAtOnceCauseAThousandHints(TckCluster cluster) throws Exception {
    Client watcher = cluster.client("b");
    List<RecordKey> keys =
        IntStream.range(0, BURST).mapToObj(i -> new RecordKey("elections", "burst-" + i)).toList();
    CallHistory.judge(
        cluster,
        history -> {
          List<HintReader> readers =
              keys.stream().map(key -> new HintReader(cluster, history, watcher, key)).toList();
          // The hints that a new watch may get can hide the loss of hints only in the first burst.
          for (int burst = 0; burst < 2; burst++) {
            changeAllAndExit(cluster, history, keys);
            readers.forEach(it -> it.awaitNewest("with 999 others, before their writer closed"));
          }
          List<Client> writers = List.of(cluster.client("a"), cluster.client("c"));
          for (int round = 0; round < OVERLAPPING_ROUNDS; round++) {
            readers.forEach(HintReader::onlyNoteNewHints);
            List<Call> writes = changeAllOverTime(cluster, history, writers, keys);
            for (int i = 0; i < BURST; i++) {
              if (writes.get(i).isCommitted()) {
                readers.get(i).awaitHint("while other records kept changing");
              }
            }
          }
        });
  }

  /*
   * Overlapping writes of several clients go on across many polls of a store, and can commit out of
   * order. Each record changes once, so no later change makes up for a lost hint.
   */
  private static List<Call> changeAllOverTime(
      TckCluster cluster, CallHistory history, List<Client> writers, List<RecordKey> keys) {
    List<CompletableFuture<Call>> writes = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      writes.add(history.replace(writers.get(i % writers.size()), keys.get(i), WritePurpose.OTHER));
      cluster.sleep(Duration.ofMillis(i % 2));
      if (i >= MAX_OVERLAPPING) { // On a slow store, the writes would pile up and time out.
        cluster.awaitResult("a write", writes.get(i - MAX_OVERLAPPING));
      }
    }
    return writes.stream().map(it -> cluster.awaitResult("a write", it)).toList();
  }

  /* Does what a node does when it shuts down, and gives up all its elections. */
  private static void changeAllAndExit(
      TckCluster cluster, CallHistory history, List<RecordKey> keys) {
    Client writer = cluster.client("a", cluster.namespace(), cluster.eventTimeout());
    List<CompletableFuture<Call>> writes =
        keys.stream().map(key -> history.replace(writer, key, WritePurpose.OTHER)).toList();
    List<Call> outcomes = writes.stream().map(it -> cluster.awaitResult("a write", it)).toList();
    outcomes.stream()
        .filter(write -> !write.isAnswered())
        .forEach(write -> history.change(writer, write.key(), WritePurpose.OTHER));
    writer.close();
  }
}
