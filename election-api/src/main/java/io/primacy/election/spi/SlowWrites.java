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
 * Groups the queued writes of a {@link BlockingWorker} into batches, so that other writes do not
 * cost the node its session if the store is slow. Confined to the worker thread.
 *
 * <p>The examples use a lease of 10 s, which counts from when a renewal was sent. The store is
 * <em>slow</em> if a batch takes more than an eighth of the lease, here 1.25 s. A <em>row</em> is
 * one write in a batch. An <em>ordinary</em> write is one that does not open or renew the session.
 *
 * <p>Executing writes as they arrive fails if each batch takes 3.4 s. A renewal that is sent at 0 s
 * is confirmed at 3.4 s, when the next renewal is already due. If an ordinary write slips in first,
 * that renewal is confirmed at 10.2 s, and the lease has expired. So ordinary writes wait up to
 * 0.31 s for the renewal, and <em>share</em> its batch, which ends at 6.8 s.
 *
 * <p>Sharing does not help if each row is slow, for example because of a trigger. So this class
 * times a batch of two rows against a batch of one. If one row takes 3 s and two take 6 s, writes
 * go one at a time from then on, and each ordinary write is followed by two renewals:
 *
 * <pre>
 * 0 to  3 s  An ordinary write. A renewal is sent at 0 s, and has to wait.
 * 3 to  6 s  That renewal, whose lease ends at 10 s. Another ordinary write would delay the
 *            next confirmation until 12 s.
 * 6 to  9 s  A second renewal, which did not wait, so its lease ends at 16 s.
 * 9 to 15 s  Now there is time for an ordinary write and the renewal behind it.
 * </pre>
 */
final class SlowWrites {

  /** What a slow store spends its time on. */
  private enum Cost {
    /** The store is fast, or timing two rows against one has not decided the question yet. */
    UNKNOWN,
    /** Two rows take little longer than one, so writes share batches. */
    PER_BATCH,
    /** Two rows take much longer than one, so writes go one at a time. */
    PER_ROW
  }

  private static final int RENEWALS_BETWEEN_SLOW_ROWS = 2;

  private static final int MAX_RECENT_PATHS = 64;

  private static final int MAX_PER_ROW_EVIDENCE = 4;
  private static final long MAX_GROWTH_FACTOR = 3;

  private final long leaseNanos;

  /*
   * The records that were last written one at a time, oldest first, so that records take turns. The
   * queue's order is not enough: waiting writes time out and queue again, so a busy record would
   * get every turn.
   */
  private final List<String> recentPaths = new ArrayList<>();

  // The version of this node's session; 0 until this worker has written it.
  private long sessionVersion;
  private long lastBatchNanos; // The duration of the last batch that changed a record.
  private int lastBatchRows; // The number of records that the same batch changed.
  private long oneRowNanos; // The duration of the last batch that changed a single record.
  private long maxSharedRows = 2; // The size limit of a batch while the cost is per batch.
  // The nanoTime until which other writes wait for the next renewal.
  private long renewalExpectedBy;
  private Cost cost = Cost.UNKNOWN;
  // Rises each time that two rows are much slower than one, and falls each time they are not.
  private int perRowEvidence;
  // How many renewals must precede the next ordinary write while the cost is per row.
  private int renewalsOwed;
  private boolean hasSharedBatchFailed;

  SlowWrites(Duration lease) {
    this.leaseNanos = lease.toNanos();
  }

  /** Returns the writes to execute next, at most one per record. Session writes come first. */
  List<QueuedWrite> nextBatch(Collection<QueuedWrite> waiting, int limit) {
    Set<String> paths = new HashSet<>();
    List<QueuedWrite> candidates =
        waiting.stream()
            .filter(write -> paths.add(write.path()))
            .sorted(Comparator.comparing(write -> !write.isUrgent()))
            .toList();
    List<QueuedWrite> repeatedRenewal =
        candidates.stream().filter(this::repeatsStoredRenewal).limit(1).toList();
    if (isSlow() && !repeatedRenewal.isEmpty()) {
      return repeatedRenewal;
    }
    if (cost == Cost.PER_ROW) {
      // Pick a renewal if one is owed. Otherwise prefer an urgent write, and then the record that
      // was written least recently.
      boolean isTurnOfRenewal = renewalsOwed > 0;
      return candidates.stream()
          .min(
              Comparator.comparing((QueuedWrite write) -> write.grantsLease() != isTurnOfRenewal)
                  .thenComparingInt(
                      write -> write.isUrgent() ? -1 : recentPaths.indexOf(write.path())))
          .stream()
          .toList();
    }
    // Session writes go alone in two cases. After a batch that took half the lease, there is no
    // time for another like it. After a shared batch has failed, for example on a locked row, the
    // write at fault must not make the renewal fail again.
    boolean onlySessions =
        (tookHalfALease() || hasSharedBatchFailed)
            && candidates.stream().anyMatch(QueuedWrite::isUrgent);
    return candidates.stream()
        .filter(write -> !onlySessions || write.isUrgent())
        .limit(Math.min(limit, cost == Cost.UNKNOWN ? affordableRows(candidates) : maxSharedRows))
        .toList();
  }

  /*
   * Returns the batch size to use while the cost is unknown. On a fast store, that is a renewal
   * plus as many rows as fit into a quarter of the lease at the speed of the last batch.
   */
  private long affordableRows(List<QueuedWrite> waiting) {
    if (isSlow()) {
      return lastBatchRows == 1 ? 2 : 1; // Alternate, to time two rows against one.
    }
    int renewalRows = waiting.stream().anyMatch(QueuedWrite::grantsLease) ? 1 : 0;
    return sessionVersion == 0
        ? Long.MAX_VALUE
        : renewalRows + lastBatchRows * (leaseNanos / 4) / Math.max(1, lastBatchNanos);
  }

  /**
   * Returns how much longer these writes wait for the next renewal; not positive if they can start
   * now.
   */
  long delayNanos(Collection<QueuedWrite> waiting, long now) {
    boolean awaitsRenewal =
        (cost == Cost.PER_ROW ? renewalsOwed > 0 : isSlow())
            && waiting.stream().noneMatch(QueuedWrite::grantsLease);
    return awaitsRenewal && !waiting.isEmpty() ? renewalExpectedBy - now : 0;
  }

  /**
   * Updates the estimate of the store's speed after a batch has returned.
   *
   * @param committed the new versions by path; empty if all writes conflicted, which says nothing
   *     about the speed
   */
  void batchEnded(
      Collection<QueuedWrite> batch, Map<String, Long> committed, long startNanos, long now) {
    // Give the node a moment to queue its next renewal.
    renewalExpectedBy = now + leaseNanos / 32;
    // After a failed batch, session writes go alone only until a renewal has returned.
    hasSharedBatchFailed &= batch.stream().noneMatch(QueuedWrite::grantsLease);
    Optional<Long> renewedVersion =
        batch.stream()
            .filter(QueuedWrite::grantsLease)
            .findAny()
            .map(write -> committed.get(write.path()));
    if (committed.isEmpty() && exceedsSlowThreshold(now - startNanos)) {
      // A slow write delays the renewal even if it ends in a conflict.
      renewalsOwed = RENEWALS_BETWEEN_SLOW_ROWS;
    }
    // Only a renewal shows that the store is fast again: a slow trigger may not fire on inserts,
    // for example.
    if (committed.isEmpty()
        || (isSlow() && renewedVersion.isEmpty() && !exceedsSlowThreshold(now - startNanos))) {
      return;
    }
    // Only a single statement with several rows can be compared with the time for one row.
    if (isSlow() && cost == Cost.UNKNOWN && committed.size() > 1 && isOneStatement(batch)) {
      compareWithOneRow(now - startNanos);
    }
    long previousNanos = lastBatchNanos;
    lastBatchNanos = now - startNanos;
    lastBatchRows = committed.size();
    sessionVersion = renewedVersion.orElse(sessionVersion);
    boolean isOnlyRenewal = renewedVersion.isPresent() && committed.size() == 1;
    renewalsOwed = isOnlyRenewal ? Math.max(0, renewalsOwed - 1) : RENEWALS_BETWEEN_SLOW_ROWS;
    if (!isSlow()) {
      cost = Cost.UNKNOWN;
      perRowEvidence = 0;
      maxSharedRows = 2;
    }
    if (lastBatchRows == 1) {
      oneRowNanos = lastBatchNanos;
    } else if (cost == Cost.PER_BATCH) {
      resizeSharedBatches(
          previousNanos, /* secondCommitNanos= */ isOneStatement(batch) ? 0 : oneRowNanos);
    }
    if (cost == Cost.PER_ROW) {
      recentPaths.removeAll(committed.keySet());
      recentPaths.addAll(committed.keySet());
      recentPaths.subList(0, Math.max(0, recentPaths.size() - MAX_RECENT_PATHS)).clear();
    } else if (cost == Cost.PER_BATCH && renewedVersion.isPresent()) {
      // The next renewal is not due before its interval, normally a quarter of the lease, is over.
      renewalExpectedBy += Math.max(0, leaseNanos / 4 - lastBatchNanos);
    }
  }

  /**
   * Decides from a batch of two rows whether the cost is per batch or per row. Two rows count as
   * slower if they take over 1.5 times as long as the previous batch.
   *
   * <p>Commit times vary, and once rows go one at a time, nothing would correct a wrong {@code
   * PER_ROW}. So that verdict also requires that the two rows took more than {@link
   * #maxBatchNanos}.
   */
  private void compareWithOneRow(long twoRowsNanos) {
    boolean isSlower = twoRowsNanos > lastBatchNanos / 2 * 3;
    perRowEvidence = Math.min(MAX_PER_ROW_EVIDENCE, perRowEvidence + (isSlower ? 1 : -1));
    if (perRowEvidence < 0) {
      cost = Cost.PER_BATCH;
    } else if (isSlower && twoRowsNanos > maxBatchNanos()) {
      cost = Cost.PER_ROW;
    }
  }

  /**
   * Adapts the size of shared batches, so that a batch takes about a quarter of the lease. If one
   * row alone takes nearly that long or longer, further rows may add 1/32 of the lease.
   *
   * <p>Cheap rows still add up, and one fast commit makes them look free. So the size at most
   * triples, as in 2, 6, 18, 54, and is based on the slower of the last two batches. Because commit
   * times vary, the size shrinks only after a batch that took far too long.
   *
   * @param secondCommitNanos the time for the extra commit that creating a record can need, which
   *     does not count towards "far too long"
   */
  private void resizeSharedBatches(long previousNanos, long secondCommitNanos) {
    long slowerNanos = Math.max(previousNanos, lastBatchNanos);
    long rowNanos = Math.max(1, (slowerNanos - oneRowNanos) / (lastBatchRows - 1));
    long targetNanos = Math.max(leaseNanos / 4, oneRowNanos + leaseNanos / 32);
    long rows =
        Math.min(
            MAX_GROWTH_FACTOR * lastBatchRows,
            lastBatchRows + (targetNanos - slowerNanos) / rowNanos);
    boolean isFarTooLong = lastBatchNanos - secondCommitNanos > maxBatchNanos();
    maxSharedRows = Math.max(isFarTooLong ? 2 : maxSharedRows, rows);
  }

  /* Returns the time after which the node gives up waiting for a renewal and sends it again. */
  private long maxBatchNanos() {
    return leaseNanos / 8 * 3;
  }

  void batchFailed(Collection<QueuedWrite> batch, long startNanos, long now) {
    hasSharedBatchFailed |= batch.size() > 1;
    // A batch of slow rows can time out in the client library, so a late failure counts as a slow
    // batch.
    boolean tookLonger = now - startNanos > lastBatchNanos;
    if (cost == Cost.PER_BATCH && tookLonger) {
      maxSharedRows = Math.max(2, batch.size() / 2);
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
    return exceedsSlowThreshold(lastBatchNanos) && sessionVersion > 0;
  }

  private boolean exceedsSlowThreshold(long nanos) {
    return nanos > leaseNanos / 8;
  }

  /* Creating some records and replacing others takes two statements. */
  private static boolean isOneStatement(Collection<QueuedWrite> batch) {
    return batch.stream().map(write -> write.expectedVersion() == 0).distinct().count() == 1;
  }

  /*
   * Returns whether the write retries a renewal that has already been committed. The retry can only
   * conflict, but a node whose first attempt timed out needs that conflict to learn that its lease
   * was extended. In a batch of its own, the retry does not wait for a slow commit.
   */
  private boolean repeatsStoredRenewal(QueuedWrite write) {
    return write.grantsLease() && write.expectedVersion() < sessionVersion;
  }

  private boolean tookHalfALease() {
    return lastBatchNanos > leaseNanos / 2;
  }
}
