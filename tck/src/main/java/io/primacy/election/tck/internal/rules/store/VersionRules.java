package io.primacy.election.tck.internal.rules.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Tests the VERSION rules of {@code docs/vendors/spec.md}: a record's version always increases.
 * Conditional writes and fencing tokens depend on that.
 */
public class VersionRules {

  private static final RecordKey KEY = new RecordKey("tck", "version");
  private static final RecordKey DELAYED_KEY = new RecordKey("tck", "version-delayed");
  private static final int WRITES = 20;
  private static final int PAUSES = 3;
  private static final int DELETIONS = 10;

  /**
   * No store commits this many writes per millisecond, so a version that grows faster is not a
   * counter.
   */
  private static final double MAX_VERSIONS_PER_MILLI = 100;

  /**
   * The largest expected clock difference between this machine and a server. A counter is very
   * unlikely to be that close to the current time.
   */
  private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(10);

  @Rule(value = "VERSION-1", alone = true)
  final void versionsIncreaseWithEveryWrite(TckCluster cluster) throws Exception {
    Client a = cluster.client("a");
    Client behind = cluster.clientWithClock("b", Duration.ofHours(-1));

    long first = a.commit(KEY, 0, "first");
    long second = a.commit(KEY, first, "second");
    requireLarger(second, first);
    long version = a.commit(KEY, second, "second");
    if (version <= second) {
      throw new AssertionError(
          "Expected a version larger than %d, but a write of the same value returned version %d. Nodes rewrite an unchanged record to shut out a late write"
              .formatted(second, version));
    }
    boolean areTimestamps = true;
    for (int i = 0; i < WRITES; i++) {
      long next = a.commit(KEY, version, "write " + i);
      requireLarger(next, version);
      areTimestamps &= isCurrentTime(next, cluster.harness().environment().time().wallMillis());
      version = behind.commit(KEY, next, "write " + i + " of a client whose clock is behind");
      if (version <= next) {
        throw new AssertionError(
            "Expected a version larger than %d, but the next write, by b, returned version %d. The wall clock of b is an hour behind that of a; versions must not depend on it"
                .formatted(next, version));
      }
    }
    if (cluster.harness().hasHybridClock()) {
      requireStoreAssignsVersions(cluster, a);
    } else if (areTimestamps || versionsGrowWithTime(cluster, a, version)) {
      throw new AssertionError(
          "Versions such as %d increase with the time. Clocks go back, and those of two writers differ, so a later write can get a smaller version. If they come from a hybrid logical clock of the store, which never goes back, return true from hasHybridClock() of the harness"
              .formatted(version));
    }
  }

  /**
   * Returns whether a number is the current Unix time, in seconds or in any decimal fraction of a
   * second.
   */
  static boolean isCurrentTime(long version, long wallMillis) {
    double inSeconds = version;
    double now = wallMillis / 1_000.0;
    while (inSeconds > 2 * now) {
      inSeconds /= 10;
    }
    return Math.abs(inSeconds - now) < MAX_CLOCK_SKEW.toSeconds();
  }

  /*
   * Returns whether versions grow quickly and evenly with time. This detects timestamps in any unit
   * and with any epoch, for example in the version's high bits. A counter with large gaps can look
   * the same, but it grows much faster while one write follows the other. A clock does not.
   */
  private static boolean versionsGrowWithTime(TckCluster cluster, Client a, long before) {
    long version = before;
    long start = cluster.nanoTime();
    long[] steps = new long[WRITES];
    for (int i = 0; i < WRITES; i++) {
      steps[i] = a.commit(KEY, version, "without a pause") - version;
      version += steps[i];
    }
    Duration oneWrite = Duration.ofNanos(Math.max(1, (cluster.nanoTime() - start) / WRITES));
    Arrays.sort(steps); // The median ignores the rare jumps of a coarse clock.
    double withoutPauses = perMilli(steps[WRITES / 2], oneWrite.toNanos());

    long time = cluster.nanoTime();
    double slowest = Double.MAX_VALUE;
    double fastest = 0;
    for (int i = 0; i < PAUSES; i++) {
      cluster.sleep(cluster.observationPeriod().plus(oneWrite.multipliedBy(5)));
      long next = a.commit(KEY, version, "after a pause");
      long now = cluster.nanoTime();
      double versionsPerMilli = perMilli(next - version, now - time);
      slowest = Math.min(slowest, versionsPerMilli);
      fastest = Math.max(fastest, versionsPerMilli);
      version = next;
      time = now;
    }
    return slowest > MAX_VERSIONS_PER_MILLI && fastest < 2 * slowest && withoutPauses < 3 * slowest;
  }

  private static double perMilli(long versions, long nanos) {
    return (double) versions * Duration.ofMillis(1).toNanos() / nanos;
  }

  /*
   * Checks that the store assigns the version when a write takes effect, rather than the writer
   * when it sends the write.
   */
  private static void requireStoreAssignsVersions(TckCluster cluster, Client a) throws Exception {
    if (!cluster.harness().faults().contains(Fault.HOLD_REQUESTS)) {
      return;
    }
    Client c = cluster.client("c");
    Outage outage = cluster.disturb("c", Fault.HOLD_REQUESTS);
    String value = "delayed by the network";
    CompletionStage<WriteOutcome> write = c.sendWrite(DELAYED_KEY, 0, value);
    cluster.sleep(c.callTimeout().dividedBy(4));
    long meanwhile = a.commit(new RecordKey("tck", "version-meanwhile"), 0, "not delayed");
    outage.end();
    a.awaitEffect(DELAYED_KEY, value, write);

    long delayed = a.currentVersion(DELAYED_KEY);
    if (delayed < meanwhile) {
      throw new AssertionError(
          "The network delivered a write after another record got version %d. Expected a later time, but the write got version %d: it depends on the clock of the writer"
              .formatted(meanwhile, delayed));
    }
  }

  @Rule("VERSION-2")
  final void aReadReturnsTheVersionOfTheWrite(TckCluster cluster) {
    Client a = cluster.client("a");
    Client b = cluster.client("b");

    long version = writeTwice(a);

    b.awaitVersion(KEY, version);
    assertEquals(
        version,
        b.read(KEY).map(StoredRecord::version).orElse(0L),
        "The version that a read returns differs from the version that the write returned");
  }

  @Rule(
      value = "VERSION-3",
      needs = Fault.RESTART_SERVICE,
      claims = Capability.SURVIVES_FULL_RESTART)
  final void committedWritesSurviveARestart(TckCluster cluster) throws Exception {
    Client a = cluster.client("a");
    long version = writeTwice(a);
    Map<RecordKey, Long> others = a.commitWithEachPurpose("version");

    cluster.restartStore();

    // Asks a new client, because some libraries never reconnect to a server that has lost data.
    Client b = cluster.client("b");
    if (b.tryRead(KEY).isEmpty() && b.currentIfPresent(KEY).isEmpty()) {
      throw new AssertionError(
          "A committed write has disappeared: %s had version %d, but does not exist after the restart"
              .formatted(KEY, version));
    }
    b.requireUnchanged(others, "in the restart");
    a.awaitStore(KEY);
    a.awaitVersion(KEY, version);
    a.requireRead(KEY, "second");
  }

  @Rule(
      value = "VERSION-4",
      needs = Fault.RESTART_SERVICE,
      claims = Capability.SURVIVES_FULL_RESTART)
  final void versionsContinueToIncreaseAfterARestart(TckCluster cluster) throws Exception {
    Client a = cluster.client("a");
    long before = writeTwice(a);

    cluster.restartStore();

    a.awaitStore(KEY);
    a.awaitVersion(KEY, before);
    long after = a.commitWhenPossible(KEY, before, "third");
    requireLarger(after, before);
    a.requireConflict(KEY, before, "version is from before the restart");
  }

  @Rule(
      value = "VERSION-5",
      needs = Fault.DELETE_RECORD,
      claims = Capability.SURVIVES_OPERATOR_DELETION)
  final void versionsContinueToIncreaseAfterADeletion(TckCluster cluster) throws Exception {
    Client a = cluster.client("a");
    long version = 0;
    // Repeats the test, because writes by other rules can raise the version and hide that it is
    // reused.
    for (int i = 0; i < DELETIONS; i++) {
      long before = a.commit(KEY, a.commit(KEY, version, "first"), "second");

      cluster.deleteRecord(KEY);

      version = a.commitWhenPossible(KEY, 0, "third");
      requireLarger(version, before);
    }
  }

  @Rule(
      value = "VERSION-6",
      needs = Fault.DELETE_RECORD,
      claims = Capability.SURVIVES_OPERATOR_DELETION)
  final void aVersionFromBeforeADeletionIsNotAccepted(TckCluster cluster) throws Exception {
    Client a = cluster.client("a");
    Client b = cluster.client("b");
    long before = writeTwice(a);

    cluster.deleteRecord(KEY);
    long recreated = b.commitWhenPossible(KEY, 0, "third");
    b.commit(KEY, recreated, "fourth");

    Client.requireValue(
        "fourth",
        a.requireConflict(KEY, before, "version is from before the deletion"),
        "The record in the Conflict");
  }

  @Rule(value = "VERSION-7", needs = Fault.DELETE_RECORD)
  final void aDeletedRecordIsNotReplaced(TckCluster cluster) throws Exception {
    Client a = cluster.client("a");
    long before = a.commit(KEY, 0, "first");

    cluster.deleteRecord(KEY);

    a.requireConflict(KEY, before, "record was deleted");
    cluster.await("a read shows that " + KEY + " was deleted", () -> a.read(KEY).isEmpty());
  }

  private static long writeTwice(Client client) {
    return client.commit(KEY, client.commit(KEY, 0, "first"), "second");
  }

  private static void requireLarger(long next, long previous) {
    if (next <= previous) {
      throw new AssertionError(
          "Expected a version larger than %d, but the write returned version %d"
              .formatted(previous, next));
    }
  }
}
