package io.primacy.election.tck.internal.rules.store;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.tck.Fault;
import io.primacy.election.tck.internal.cluster.CallLog;
import io.primacy.election.tck.internal.cluster.Client;
import io.primacy.election.tck.internal.cluster.TckCluster;
import io.primacy.election.tck.internal.rules.Rule;
import io.primacy.election.tck.internal.timing.LateError;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Timeout;

/**
 * Tests the READ rules of {@code docs/vendors/spec.md}: a read may be stale, but it never goes back
 * to an older version.
 */
public class ReadRules {

  private static final RecordKey KEY = new RecordKey("tck", "read");
  private static final int WRITES = 50;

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
    b.awaitVersion(KEY, version);

    long later = a.commit(KEY, version, "second");

    b.awaitVersion(KEY, later);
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
      written = committedVersion(cluster.awaitResult("a write to " + KEY, write));
      seen = requireNotOlder(b, seen);
    }
    b.awaitVersion(KEY, written);
  }

  @Rule("READ-4")
  final void aReadReturnsValueAndVersionOfTheSameWrite(TckCluster cluster) {
    Client a = cluster.client("a");
    Client b = cluster.client("b");
    long written = a.commit(KEY, 0, "0");
    for (int i = 1; i < WRITES; i++) {
      CompletionStage<WriteOutcome> write = a.sendWrite(KEY, written, String.valueOf(i));
      Optional<StoredRecord> seen = b.read(KEY);
      long next = committedVersion(cluster.awaitResult("a write to " + KEY, write));
      requireValueOfVersion(seen, written, i - 1);
      requireValueOfVersion(seen, next, i);
      written = next;
    }
  }

  @Rule("READ-5")
  final void aReadShowsEverythingThatTheSameClientAlreadyKnows(TckCluster cluster) {
    Client a = cluster.client("a");
    Client b = cluster.client("b");
    b.read(KEY); // Primes any cache that remembers missing records.
    long written = 0;
    for (int i = 0; i < WRITES; i++) {
      written = a.commit(KEY, written, "write " + i);
      requireNotOlder(a, written);
      requireNotOlder(b, b.currentVersion(KEY));
    }
    AtomicBoolean isDone = new AtomicBoolean();
    keepReading(cluster, a, isDone);
    try {
      requireFreshReads(cluster, a, written);
    } finally {
      isDone.set(true);
    }
  }

  private static void keepReading(TckCluster cluster, Client client, AtomicBoolean isDone) {
    client
        .backend()
        .read(KEY)
        .whenComplete((found, _) -> {
          if (!isDone.get()) {
            cluster.execute(() -> keepReading(cluster, client, isDone));
          }
        });
  }

  /*
   * Checks that a read right after a write sees that write. Some libraries merge a read with one
   * that is in flight, which may have begun before the write.
   */
  private static void requireFreshReads(TckCluster cluster, Client client, long version) {
    long written = version;
    for (int i = 0; i < WRITES; i++) {
      CompletionStage<WriteOutcome> write = client.sendWrite(KEY, written, "during reads " + i);
      CompletionStage<Optional<StoredRecord>> read =
          write.thenCompose(outcome -> client.sendRead(KEY));
      written = committedVersion(cluster.awaitResult("a write to " + KEY, write));
      requireNotOlder(cluster.awaitResult("a read of " + KEY, read), written);
    }
  }

  @Rule(value = "READ-6", needs = Fault.FREEZE_ONE_SERVER, needsEachServer = true)
  @Timeout(value = Rule.MINUTES_FOR_TURNS, unit = TimeUnit.MINUTES)
  final void aServerThatLagsCausesNoOutdatedResults(TckCluster cluster) throws Exception {
    new LagScenario(cluster).run();
  }

  /* Checks the value if the read returned the given version, and otherwise does nothing. */
  private static void requireValueOfVersion(Optional<StoredRecord> seen, long version, int value) {
    if (seen.isPresent() && seen.get().version() == version) {
      Client.requireValue(String.valueOf(value), seen, "A read of " + KEY);
    }
  }

  private static long requireNotOlder(Client reader, long knownVersion) {
    return requireNotOlder(reader.read(KEY), knownVersion);
  }

  private static long requireNotOlder(Optional<StoredRecord> found, long knownVersion) {
    long readVersion = found.map(StoredRecord::version).orElse(0L);
    if (readVersion < knownVersion) {
      throw new AssertionError(
          "A read returned %s, but an earlier call of this client returned version %d"
              .formatted(CallLog.describe(found), knownVersion));
    }
    return readVersion;
  }

  private static long committedVersion(WriteOutcome outcome) {
    if (outcome instanceof WriteOutcome.Committed committed) {
      return committed.version();
    }
    throw LateError.forOutcome(
        outcome,
        "Expected Committed for the only writer, but the store returned "
            + CallLog.describe(outcome));
  }
}
