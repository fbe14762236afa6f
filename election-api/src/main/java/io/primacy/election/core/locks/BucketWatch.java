package io.primacy.election.core.locks;

import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.store.CoreContext;
import io.primacy.election.core.store.RecordClient;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides when a {@link LockBucket} reads its record, and watches the sessions that have claims in
 * that record. Confined to the event loop.
 *
 * <p>The store sends a <em>hint</em> when a watched record may have changed. Reading after every
 * hint would be expensive: with 10 nodes in a queue, each write would cause 9 reads, although only
 * one node can get the lock next. So the reads depend on what this node is waiting for:
 *
 * <ul>
 *   <li>With 1 or 2 sessions ahead of its request, the node reads after every hint.
 *   <li>With 9 sessions ahead, it {@linkplain LockPace#skippableHints skips} 6 hints and reads
 *       after the 7th. If too few hints come, it reads 120 ms after the first skipped one.
 *   <li>Without a waiting request, it only has to notice an overwritten record and the claims of
 *       dead nodes. It leaves the read to the next <em>review</em>, a check that runs at most once
 *       per renewal interval. A review does not read a watched record that has had no hint.
 * </ul>
 */
final class BucketWatch {

  /** Above this many hints between two reviews, polling the record is cheaper than watching it. */
  private static final int MAX_HINTS_BEFORE_POLLING = 8;

  private final RecordClient<LockRecord> record;
  private final CoreContext context;
  private final LockHost.SessionWatch sessionWatch;
  private final Runnable decideSoon;
  private final Timer reviewTimer;
  private final Timer postponedReadTimer;
  private Set<String> watchedNodes = new TreeSet<>();
  private Set<Holder> claimants = Set.of();
  private boolean hasRequests;
  private int sessionsAhead;
  private int skippedHints; // Since the last read.
  private boolean hasWaitedSinceReview;
  private boolean hasWrittenSinceReview;
  private long reviewedAt;

  BucketWatch(RecordClient<LockRecord> record, LockScope scope, Runnable decideSoon) {
    this.record = record;
    this.context = scope.context();
    this.sessionWatch = scope.host().newWatch(decideSoon);
    this.decideSoon = decideSoon;
    this.reviewTimer = context.timer(this::review);
    this.postponedReadTimer = context.timer(this::read);
    this.reviewedAt = context.now();
  }

  /** Watches the sessions that block a request immediately, rather than from the next review. */
  void watchSessions(Set<Holder> holders) {
    if (watchedNodes.addAll(holders.stream().map(Holder::node).toList())) {
      sessionWatch.watch(watchedNodes);
    }
  }

  /**
   * Adjusts the watch to the bucket's latest decision.
   *
   * @param claimants the other sessions that have claims in the record
   * @param sessionsAhead the number of sessions ahead of this node's first waiter; 0 if no request
   *     waits for another node
   */
  void update(Set<Holder> claimants, boolean hasRequests, int sessionsAhead) {
    this.claimants = claimants;
    this.hasRequests = hasRequests;
    this.sessionsAhead = sessionsAhead;
    if (sessionsAhead > 0) {
      hasWaitedSinceReview = true;
      if (!record.isFollowed()) {
        follow();
      } else if (skippedHints > 0) {
        postponeRead(); // A hint that was skipped earlier may matter now.
      }
    }
    if (hasRequestsOrClaimants() || record.isFollowed() || !watchedNodes.isEmpty()) {
      reviewTimer.setNoLaterThan(context.now() + context.renewNanos());
    }
  }

  /** Notes that a write returned the current record, so the skipped hints need no read. */
  void onWriteAnswered() {
    hasWrittenSinceReview = true;
    clearSkippedHints();
  }

  /** Returns whether a hint calls for an immediate read. If not, schedules a later read. */
  boolean readsAfterHint() {
    // A node that has just got a contended lock keeps reading. Other nodes may still join the
    // queue, and a release with an outdated version would conflict.
    boolean isContended = sessionsAhead > 0 || (hasWaitedSinceReview && hasRequests);
    if (isContended && skippedHints >= LockPace.skippableHints(sessionsAhead)) {
      clearSkippedHints();
      return true;
    }
    skippedHints++;
    if (isContended) {
      postponeRead();
    } else {
      reviewTimer.setNoLaterThan(reviewedAt + context.renewNanos());
      if (skippedHints > MAX_HINTS_BEFORE_POLLING) {
        record.unfollow(); // The next review reads and watches again, if that is still needed.
      }
    }
    return false;
  }

  void close() {
    reviewTimer.set(Timer.NEVER);
    postponedReadTimer.set(Timer.NEVER);
    sessionWatch.watch(Set.of());
  }

  private boolean hasRequestsOrClaimants() {
    return hasRequests || !claimants.isEmpty();
  }

  private void review() {
    reviewedAt = context.now();
    watchClaimants();
    if (!hasRequests && hasWrittenSinceReview) {
      // The response to a write has shown the record, so the read can wait for another review.
      reviewTimer.set(reviewedAt + context.renewNanos());
    } else if (!hasRequestsOrClaimants()) {
      record.unfollow();
    } else if (!record.isFollowed()) {
      follow();
    } else if (skippedHints > 0 || sessionsAhead > 0) {
      read();
    }
    hasWaitedSinceReview = false;
    hasWrittenSinceReview = false;
  }

  /** Watches all sessions with claims, to detect dead nodes even on keys that nobody waits for. */
  private void watchClaimants() {
    Set<String> nodes = new TreeSet<>();
    claimants.forEach(holder -> nodes.add(holder.node()));
    if (!nodes.equals(watchedNodes)) {
      watchedNodes = nodes;
      sessionWatch.watch(nodes);
      decideSoon.run();
    }
  }

  private void postponeRead() {
    postponedReadTimer.setNoLaterThan(context.now() + LockPace.readDelayNanos(sessionsAhead));
  }

  /** Starts to watch the record, which also reads it. */
  private void follow() {
    clearSkippedHints();
    record.follow();
  }

  private void read() {
    clearSkippedHints();
    record.read();
  }

  private void clearSkippedHints() {
    skippedHints = 0;
    postponedReadTimer.set(Timer.NEVER);
  }
}
