package io.primacy.election.tck.internal.rules.store;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.tck.Fault;
import io.primacy.election.tck.internal.cluster.CallLog;
import io.primacy.election.tck.internal.cluster.Client;
import io.primacy.election.tck.internal.cluster.LaggingServer;
import io.primacy.election.tck.internal.cluster.TckCluster;
import io.primacy.election.tck.internal.rules.Rule;
import io.primacy.election.tck.internal.timing.LateError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** READ-*: a read may be stale, but it never goes back to an older version. */
public class ReadRules {

  private static final RecordKey KEY = new RecordKey("tck", "read");
  private static final RecordKey CREATED = new RecordKey("tck", "read-created");
  private static final int WRITES = 50;
  private static final int READS_IN_LEASE = 20;

  @Rule("READ-1")
  final void aReadOfAMissingRecordIsEmpty(TckCluster cluster) {
    Client a = cluster.client("a");

    Client.requireMissing(a.read(KEY), "A read of a record that does not exist");
  }

  @Rule("READ-2")
  final void aReadShowsWritesOfOtherClientsInTime(TckCluster cluster) {
    Client a = cluster.client("a");
    Client b = cluster.client("b");
    long version = b.commit(KEY, 0, "first");
    b.catchUp(KEY, version);

    long later = a.commit(KEY, version, "second");

    b.catchUp(KEY, later);
    b.requireRead(KEY, "second");
  }

  @Rule("READ-3")
  final void readsNeverReturnAnOlderVersionThanBefore(TckCluster cluster) {
    Client a = cluster.client("a");
    Client b = cluster.client("b");
    long written = 0;
    long seen = 0;
    for (int i = 0; i < WRITES; i++) {
      CompletionStage<WriteOutcome> write = a.sendWrite(KEY, written, "write " + i);
      seen = requireNotOlder(b, seen);
      seen = requireNotOlder(b, seen);
      written = version(cluster.result("a write to " + KEY, write));
      seen = requireNotOlder(b, seen);
    }
    b.catchUp(KEY, written);
  }

  @Rule("READ-4")
  final void aReadReturnsValueAndVersionOfTheSameWrite(TckCluster cluster) {
    Client a = cluster.client("a");
    Client b = cluster.client("b");
    long written = a.commit(KEY, 0, "0");
    for (int i = 1; i < WRITES; i++) {
      CompletionStage<WriteOutcome> write = a.sendWrite(KEY, written, String.valueOf(i));
      Optional<StoredRecord> seen = b.read(KEY);
      long next = version(cluster.result("a write to " + KEY, write));
      requireValueOfVersion(seen, written, i - 1);
      requireValueOfVersion(seen, next, i);
      written = next;
    }
  }

  @Rule("READ-5")
  final void aReadShowsEverythingThatTheSameClientAlreadyKnows(TckCluster cluster) {
    Client a = cluster.client("a");
    Client b = cluster.client("b");
    b.read(KEY); // Some caches remember that a record is missing.
    long written = 0;
    for (int i = 0; i < WRITES; i++) {
      written = a.commit(KEY, written, "write " + i);
      requireNotOlder(a, written);
      requireNotOlder(b, b.currentVersion(KEY));
    }
    AtomicBoolean isDone = new AtomicBoolean();
    keepReading(cluster, a, isDone);
    try {
      requireNewReads(cluster, a, written);
    } finally {
      isDone.set(true);
    }
  }

  private static void keepReading(TckCluster cluster, Client client, AtomicBoolean isDone) {
    client
        .backend()
        .read(KEY)
        .whenComplete(
            (found, failure) -> {
              if (!isDone.get()) {
                cluster.execute(() -> keepReading(cluster, client, isDone));
              }
            });
  }

  /*
   * Some libraries merge a read with one that is in flight, which may have begun before the write.
   */
  private static void requireNewReads(TckCluster cluster, Client client, long version) {
    long written = version;
    for (int i = 0; i < WRITES; i++) {
      CompletionStage<WriteOutcome> write = client.sendWrite(KEY, written, "during reads " + i);
      CompletionStage<Optional<StoredRecord>> read =
          write.thenCompose(outcome -> client.sendRead(KEY));
      written = version(cluster.result("a write to " + KEY, write));
      requireNotOlder(cluster.result("a read of " + KEY, read), written);
    }
  }

  @Rule(value = "READ-6", needs = Fault.FREEZE_ONE_SERVER, needsEachServer = true)
  final void aServerThatLagsCausesNoOutdatedResults(TckCluster cluster) throws Exception {
    Client a = cluster.client("a");
    Client b = cluster.client("b");
    Client c = cluster.client("c");
    long first = a.commitWhenPossible(KEY, 0, "known to all servers");
    cluster.settle();
    LaggingServer server = new LaggingServer(cluster, List.of("a", "b", "c"));
    server.fillBuffers(a);
    // The clients learn the new versions in different ways: Committed, Conflict, and a read.
    long replaced = a.commitWhenPossible(KEY, first, "missed by one server");
    long created = a.commitWhenPossible(CREATED, 0, "missed by one server");
    Map<RecordKey, Long> known = Map.of(KEY, replaced, CREATED, created);
    b.current(KEY);
    b.current(CREATED);
    c.catchUp(KEY, replaced);
    c.catchUp(CREATED, created);
    StalenessProbes probes = new StalenessProbes(cluster, List.of(a, b, c), known);

    server.redirectNodes();
    // Some servers answer only until they notice that they are isolated, so queue reads before this
    // one resumes.
    probes.readUntil(cluster.quietly(), () -> false);
    server.resume();

    if (!probes.readUntil(cluster.eventually(), server::isReachedByAll)) {
      cluster.markInconclusive(
          "A client did not connect to the server that lags, although all others refused it");
    }
    probes.readUntil(cluster.lease(), () -> false);
    probes.awaitAnswers();
    probes.write(); // Writes come last: one that waits for a majority can hold up reads.
    probes.awaitAnswers();
    server.end();
    a.commitWhenPossible(KEY, replaced, "after the lag");
  }

  /** Calls that may fail, but must not return an older version than the clients already know. */
  private static final class StalenessProbes {

    private static final String LAG =
        ". The client could reach only a server that had missed this change, while the other servers were suspended";

    private final TckCluster cluster;
    private final List<Client> clients;
    private final Map<RecordKey, Long> known;
    private final List<CompletableFuture<?>> open = new ArrayList<>();
    private final List<String> wrong = new CopyOnWriteArrayList<>();

    StalenessProbes(TckCluster cluster, List<Client> clients, Map<RecordKey, Long> known) {
      this.cluster = cluster;
      this.clients = clients;
      this.known = new TreeMap<>(Comparator.comparing(RecordKey::toString));
      this.known.putAll(known);
    }

    /**
     * Keeps reading until the condition holds or the limit expires, and returns whether it holds.
     */
    boolean readUntil(Duration limit, BooleanSupplier condition) {
      return cluster.holdsWithin(
          limit,
          () -> {
            for (Client client : clients) {
              known.forEach((key, version) -> read(client, key, version));
            }
            cluster.pass(cluster.lease().dividedBy(READS_IN_LEASE));
            requireNoWrongAnswer();
            return condition.getAsBoolean();
          });
    }

    private void read(Client client, RecordKey key, long version) {
      open.add(
          client
              .sendRead(key)
              .thenAccept(found -> check("A read of " + key, found, version))
              .toCompletableFuture());
    }

    /** Tries to create the records, which exist. */
    void write() {
      for (Client client : clients) {
        known.forEach((key, version) -> write(client, key, version));
      }
    }

    private void write(Client client, RecordKey key, long version) {
      open.add(
          client
              .sendWrite(key, 0, Client.PROBE)
              .thenAccept(
                  outcome -> {
                    if (outcome instanceof WriteOutcome.Conflict conflict) {
                      check("A conflict of " + key, conflict.current(), version);
                    } else if (outcome instanceof WriteOutcome.Committed) {
                      wrong.add(
                          "A write created %s, which exists with version %d"
                              .formatted(key, version));
                    }
                  })
              .toCompletableFuture());
    }

    private void check(String source, Optional<StoredRecord> found, long version) {
      if (found.map(StoredRecord::version).orElse(0L) < version) {
        wrong.add(
            "%s returned %s, but an earlier call of this client returned version %d"
                .formatted(source, CallLog.describe(found), version));
      }
    }

    void awaitAnswers() {
      cluster.until(
          "all calls to the server that lags complete",
          () -> !wrong.isEmpty() || open.stream().allMatch(CompletableFuture::isDone));
      requireNoWrongAnswer();
    }

    private void requireNoWrongAnswer() {
      if (!wrong.isEmpty()) {
        throw new AssertionError(wrong.get(0) + LAG);
      }
    }
  }

  /* Checks only reads that returned this version. */
  private static void requireValueOfVersion(Optional<StoredRecord> seen, long version, int value) {
    if (seen.isPresent() && seen.get().version() == version) {
      Client.requireValue(String.valueOf(value), seen, "A read of " + KEY);
    }
  }

  private static long requireNotOlder(Client reader, long known) {
    return requireNotOlder(reader.read(KEY), known);
  }

  private static long requireNotOlder(Optional<StoredRecord> found, long known) {
    long now = found.map(StoredRecord::version).orElse(0L);
    if (now < known) {
      throw new AssertionError(
          "A read returned %s, but an earlier call of this client returned version %d"
              .formatted(CallLog.describe(found), known));
    }
    return now;
  }

  private static long version(WriteOutcome outcome) {
    if (outcome instanceof WriteOutcome.Committed committed) {
      return committed.version();
    }
    throw LateError.ofOutcome(
        outcome,
        "Expected Committed for the only writer, but the store returned "
            + CallLog.describe(outcome));
  }
}
