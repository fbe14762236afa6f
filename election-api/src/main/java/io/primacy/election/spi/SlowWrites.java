package io.primacy.election.spi;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Chooses the batches of a connection so that other writes do not delay the renewals of the
 * session, even if the store is slow. Confined to the thread that writes.
 *
 * <p>On a slow store, the next renewal is due as soon as the last one is confirmed. If another
 * write slips in between, two renewals span three batches, which is the whole lease if a batch
 * takes a third. So other writes wait a moment, and share the batch of the renewal.
 *
 * <p>Sharing does not help if each row is slow, for example because of a trigger. A batch of two
 * rows reveals that. Writes then go one at a time, with two renewals after every other write: the
 * first has waited behind that write, and only the second leaves time for another one.
 */
final class SlowWrites {

  /** What a slow store spends its time on. */
  private enum Cost {
    UNKNOWN,
    PER_BATCH,
    PER_ROW
  }

  private static final int RENEWALS_BETWEEN_SLOW_ROWS = 2;

  private static final int MAX_SERVED = 64;

  private static final int MAX_DOUBTS = 4;
  private static final long MAX_GROWTH = 3;

  private final long leaseNanos;

  /*
   * The last slow rows, oldest first. Waiting writes time out and queue again, so without this a
   * busy record would get every turn.
   */
  private final List<String> served = new ArrayList<>();

  private long sessionVersion; // Of this node's session; 0 until this connection has written it.
  private long tookNanos; // The duration of the last batch that changed a record.
  private int tookRows; // How many it changed.
  private long oneRowNanos; // The duration of the last batch that changed a single record.
  private long sharedRows = 2; // The size limit of a batch while the cost is per batch.
  private long renewalExpectedBy;
  private Cost cost = Cost.UNKNOWN;
  private int doubts; // How much more often two rows were slower than one than they were not.
  private int renewalsOwed;
  private boolean hasSharedBatchFailed;

  SlowWrites(Duration lease) {
    this.leaseNanos = lease.toNanos();
  }

  /** The writes to execute now, at most one of each record. Those of sessions come first. */
  List<QueuedWrite> nextBatch(Collection<QueuedWrite> waiting, int limit) {
    Set<String> paths = new HashSet<>();
    List<QueuedWrite> all =
        waiting.stream()
            .filter(write -> paths.add(write.path()))
            .sorted(Comparator.comparing(write -> !write.isUrgent()))
            .toList();
    List<QueuedWrite> repeated = all.stream().filter(this::repeatsStoredRenewal).limit(1).toList();
    if (isSlow() && !repeated.isEmpty()) {
      return repeated;
    }
    if (cost == Cost.PER_ROW) {
      boolean isTurnOfRenewal = renewalsOwed > 0;
      return all.stream()
          .min(
              Comparator.comparing((QueuedWrite write) -> write.grantsLease() != isTurnOfRenewal)
                  .thenComparingInt(write -> write.isUrgent() ? -1 : served.indexOf(write.path())))
          .stream()
          .toList();
    }
    // After a batch that has used up half the lease, there is no time for another one like it.
    // And the write that made a batch fail, for example of a locked row, must not do so again.
    boolean onlySessions =
        (tookHalfALease() || hasSharedBatchFailed) && all.stream().anyMatch(QueuedWrite::isUrgent);
    return all.stream()
        .filter(write -> !onlySessions || write.isUrgent())
        .limit(Math.min(limit, cost == Cost.UNKNOWN ? affordableRows(all) : sharedRows))
        .toList();
  }

  /* A renewal, and other rows for a quarter of the lease if each costs its share of the last batch. */
  private long affordableRows(List<QueuedWrite> waiting) {
    if (isSlow()) {
      return tookRows == 1 ? 2 : 1; // Two rows tell something only in comparison with one.
    }
    int renewal = waiting.stream().anyMatch(QueuedWrite::grantsLease) ? 1 : 0;
    return sessionVersion == 0
        ? Long.MAX_VALUE
        : renewal + tookRows * (leaseNanos / 4) / Math.max(1, tookNanos);
  }

  /** How much longer these writes wait for the next renewal; not positive if they can start now. */
  long delayNanos(Collection<QueuedWrite> waiting, long now) {
    boolean awaitsRenewal =
        (cost == Cost.PER_ROW ? renewalsOwed > 0 : isSlow())
            && waiting.stream().noneMatch(QueuedWrite::grantsLease);
    return awaitsRenewal && !waiting.isEmpty() ? renewalExpectedBy - now : 0;
  }

  /**
   * @param committed the new versions by path; a batch of conflicts says nothing about the speed
   */
  void batchEnded(
      Collection<QueuedWrite> batch, Map<String, Long> committed, long began, long now) {
    renewalExpectedBy = now + leaseNanos / 32;
    hasSharedBatchFailed &= batch.stream().noneMatch(QueuedWrite::grantsLease);
    Optional<Long> renewed =
        batch.stream()
            .filter(QueuedWrite::grantsLease)
            .findAny()
            .map(write -> committed.get(write.path()));
    if (committed.isEmpty() && isLong(now - began)) {
      // A write that lost a race at its end has delayed the renewal all the same.
      renewalsOwed = RENEWALS_BETWEEN_SLOW_ROWS;
    }
    // Only a renewal shows that the store is fast again: a trigger may spare inserts, for example.
    if (committed.isEmpty() || (isSlow() && renewed.isEmpty() && !isLong(now - began))) {
      return;
    }
    if (isSlow() && cost == Cost.UNKNOWN && committed.size() > 1 && isOneStatement(batch)) {
      compareWithOneRow(now - began);
    }
    long previousNanos = tookNanos;
    tookNanos = now - began;
    tookRows = committed.size();
    sessionVersion = renewed.orElse(sessionVersion);
    boolean isOnlyRenewal = renewed.isPresent() && committed.size() == 1;
    renewalsOwed = isOnlyRenewal ? Math.max(0, renewalsOwed - 1) : RENEWALS_BETWEEN_SLOW_ROWS;
    if (!isSlow()) {
      cost = Cost.UNKNOWN;
      doubts = 0;
      sharedRows = 2;
    }
    if (tookRows == 1) {
      oneRowNanos = tookNanos;
    } else if (cost == Cost.PER_BATCH) {
      resizeSharedBatches(previousNanos, isOneStatement(batch) ? 0 : oneRowNanos);
    }
    if (cost == Cost.PER_ROW) {
      served.removeAll(committed.keySet());
      served.addAll(committed.keySet());
      served.subList(0, Math.max(0, served.size() - MAX_SERVED)).clear();
    } else if (cost == Cost.PER_BATCH && renewed.isPresent()) {
      // The next renewal is not due before its interval, normally a quarter of the lease, is over.
      renewalExpectedBy += Math.max(0, leaseNanos / 4 - tookNanos);
    }
  }

  /*
   * Commits vary, and single rows would never correct a wrong conclusion. So the comparison is
   * repeated for as long as the lease can afford two rows.
   */
  private void compareWithOneRow(long twoRowsNanos) {
    boolean isSlower = twoRowsNanos > tookNanos / 2 * 3;
    doubts = Math.min(MAX_DOUBTS, doubts + (isSlower ? 1 : -1));
    if (doubts < 0) {
      cost = Cost.PER_BATCH;
    } else if (isSlower && twoRowsNanos > longestBatchNanos()) {
      cost = Cost.PER_ROW;
    }
  }

  /*
   * Rows that cost little beside the commit still add up, and one fast commit makes them look free.
   * So batches grow in steps, by what the longer of the last two has to spare. They shrink only if
   * they are far too long, because commits vary. The second commit that a new record can take is
   * not the fault of the rows.
   */
  private void resizeSharedBatches(long previousNanos, long secondCommitNanos) {
    long nanos = Math.max(previousNanos, tookNanos);
    long rowNanos = Math.max(1, (nanos - oneRowNanos) / (tookRows - 1));
    long targetNanos = Math.max(leaseNanos / 4, oneRowNanos + leaseNanos / 32);
    long rows = Math.min(MAX_GROWTH * tookRows, tookRows + (targetNanos - nanos) / rowNanos);
    boolean isFarTooLong = tookNanos - secondCommitNanos > longestBatchNanos();
    sharedRows = Math.max(isFarTooLong ? 2 : sharedRows, rows);
  }

  /* After this time, the node gives up waiting for a renewal and sends it again. */
  private long longestBatchNanos() {
    return leaseNanos / 8 * 3;
  }

  void batchFailed(Collection<QueuedWrite> batch, long began, long now) {
    hasSharedBatchFailed |= batch.size() > 1;
    // A client library gives up a batch of slow rows before its duration is known.
    boolean tookLonger = now - began > tookNanos;
    if (cost == Cost.PER_BATCH && tookLonger) {
      sharedRows = Math.max(2, batch.size() / 2);
    }
    if (isSlow()
        && cost == Cost.UNKNOWN
        && batch.size() > 1
        && isOneStatement(batch)
        && tookLonger) {
      cost = Cost.PER_ROW;
      renewalsOwed = RENEWALS_BETWEEN_SLOW_ROWS;
    }
    if (cost == Cost.PER_ROW) {
      renewalExpectedBy = now + leaseNanos / 8; // The node pauses before it tries again.
    }
  }

  boolean isSlow() {
    return isLong(tookNanos) && sessionVersion > 0;
  }

  private boolean isLong(long nanos) {
    return nanos > leaseNanos / 8;
  }

  /* Creating some records and replacing others takes two statements. */
  private static boolean isOneStatement(Collection<QueuedWrite> batch) {
    return batch.stream().map(write -> write.expectedVersion() == 0).distinct().count() == 1;
  }

  /*
   * A repeated attempt that expects an older version will only conflict. But if the first attempt
   * has timed out, the node needs that conflict to learn that its lease is extended. Alone, it
   * needs no commit.
   */
  private boolean repeatsStoredRenewal(QueuedWrite write) {
    return write.grantsLease() && write.expectedVersion() < sessionVersion;
  }

  private boolean tookHalfALease() {
    return tookNanos > leaseNanos / 2;
  }
}
