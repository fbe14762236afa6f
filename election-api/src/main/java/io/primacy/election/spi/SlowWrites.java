package io.primacy.election.spi;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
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
  private static final int SINGLE_ROW_SAMPLES = 4;

  private final long leaseNanos;

  /*
   * The last slow rows, oldest first. Waiting writes time out and queue again, so without this a
   * busy record would get every turn.
   */
  private final List<String> served = new ArrayList<>();

  private final List<Long> singleRowNanos = new ArrayList<>(); // The last batches of one row.

  private long sessionVersion; // Of this node's session; 0 until this connection has written it.
  private long tookNanos; // The duration of the last batch that changed a record.
  private int tookRows; // How many it changed.
  private long rowNanos; // How much longer it would have taken with one more.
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
        .limit(cost == Cost.UNKNOWN ? Math.min(limit, affordableRows(all)) : limit)
        .toList();
  }

  /* A renewal, and other rows for a quarter of the lease. */
  private long affordableRows(List<QueuedWrite> waiting) {
    if (isSlow()) {
      return tookRows == 1 ? 2 : 1; // Two rows tell something only in comparison with one.
    }
    int renewal = waiting.stream().anyMatch(QueuedWrite::grantsLease) ? 1 : 0;
    return sessionVersion == 0 ? Long.MAX_VALUE : renewal + leaseNanos / 4 / Math.max(1, rowNanos);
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
    tookNanos = now - began;
    tookRows = committed.size();
    estimateRowTime(batch);
    sessionVersion = renewed.orElse(sessionVersion);
    boolean isOnlyRenewal = renewed.isPresent() && committed.size() == 1;
    renewalsOwed = isOnlyRenewal ? Math.max(0, renewalsOwed - 1) : RENEWALS_BETWEEN_SLOW_ROWS;
    if (!isSlow()) {
      cost = Cost.UNKNOWN;
      doubts = 0;
    }
    if (cost == Cost.PER_ROW) {
      served.removeAll(committed.keySet());
      served.addAll(committed.keySet());
      keepLast(served, MAX_SERVED);
    }
  }

  /*
   * The commit takes its time only once, so further rows cost what the batch took longer than a
   * single row. That is the fastest of several, because one slow commit would make rows look free.
   */
  private void estimateRowTime(Collection<QueuedWrite> batch) {
    rowNanos = tookNanos / tookRows;
    if (tookRows == 1) {
      singleRowNanos.add(tookNanos);
      keepLast(singleRowNanos, SINGLE_ROW_SAMPLES);
    } else if (singleRowNanos.size() == SINGLE_ROW_SAMPLES && isOneStatement(batch)) {
      // A batch that is much faster than those shows only that they are out of date.
      long difference = Math.abs(tookNanos - Collections.min(singleRowNanos));
      rowNanos = Math.min(rowNanos, difference / (tookRows - 1));
    }
  }

  private static void keepLast(List<?> list, int count) {
    list.subList(0, Math.max(0, list.size() - count)).clear();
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
    } else if (isSlower && twoRowsNanos > leaseNanos / 8 * 3) {
      cost = Cost.PER_ROW;
    }
  }

  void batchFailed(Collection<QueuedWrite> batch, long began, long now) {
    hasSharedBatchFailed |= batch.size() > 1;
    // A client library gives up a batch of slow rows before its duration is known.
    boolean tookLonger = now - began > tookNanos;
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
