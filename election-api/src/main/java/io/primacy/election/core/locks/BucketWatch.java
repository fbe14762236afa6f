package io.primacy.election.core.locks;

import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.store.CoreContext;
import io.primacy.election.core.store.RecordClient;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides when a {@link LockBucket} reads its record, and watches the sessions that have claims in
 * it, with as few reads as possible. Confined to the event loop.
 *
 * <p>A waiter near the front of a queue reads every change, while a waiter further back skips some.
 * Without a waiter, the node only needs to notice an overwritten record and the claims of dead
 * nodes. It then reads in a periodic <em>review</em>, at most once per renewal interval, and not at
 * all while nothing changes.
 */
final class BucketWatch {

  /** Above this many hints between two reviews, polling the record is cheaper than watching it. */
  private static final int MAX_HINTS_BEFORE_POLLING = 8;

  private final RecordClient<LockRecord> record;
  private final CoreContext context;
  private final LockHost.SessionWatch sessions;
  private final Runnable decideSoon;
  private final Timer reviewTimer;
  private final Timer postponedRead;
  private Set<String> watchedNodes = new TreeSet<>();
  private Set<Holder> claimants = Set.of();
  private boolean hasRequests;
  private int sessionsAhead;
  private int skippedHints; // Since the last read.
  private boolean hasWaited; // Since the last review.
  private boolean hasWritten; // Since the last review.
  private long reviewedAt;

  BucketWatch(RecordClient<LockRecord> record, LockScope scope, Runnable decideSoon) {
    this.record = record;
    this.context = scope.context();
    this.sessions = scope.host().newWatch(decideSoon);
    this.decideSoon = decideSoon;
    this.reviewTimer = context.timer(this::review);
    this.postponedRead = context.timer(this::read);
    this.reviewedAt = context.now();
  }

  /** Watches the sessions that block a request immediately, rather than from the next review. */
  void watchSessions(Set<Holder> holders) {
    if (watchedNodes.addAll(holders.stream().map(Holder::node).toList())) {
      sessions.watch(watchedNodes);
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
      hasWaited = true;
      if (!record.isFollowed()) {
        follow();
      } else if (skippedHints > 0) {
        postponeRead(); // A hint that was skipped earlier may matter now.
      }
    }
    if (isNeeded() || record.isFollowed() || !watchedNodes.isEmpty()) {
      reviewTimer.setNoLaterThan(context.now() + context.renewNanos());
    }
  }

  /** Notes that a write returned the current record, so the skipped hints need no read. */
  void onWriteAnswered() {
    hasWritten = true;
    clearSkippedHints();
  }

  /** Returns whether a hint calls for an immediate read. If not, schedules a later read. */
  boolean readsAfterHint() {
    // A holder that had to wait reads, too, so that its release does not conflict.
    boolean isContended = sessionsAhead > 0 || (hasWaited && hasRequests);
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
        record.unfollow();
      }
    }
    return false;
  }

  void close() {
    reviewTimer.set(Timer.NEVER);
    postponedRead.set(Timer.NEVER);
    sessions.watch(Set.of());
  }

  private boolean isNeeded() {
    return hasRequests || !claimants.isEmpty();
  }

  private void review() {
    reviewedAt = context.now();
    watchClaimants();
    if (!hasRequests && hasWritten) {
      reviewTimer.set(reviewedAt + context.renewNanos()); // The writes made a read unnecessary.
    } else if (!isNeeded()) {
      record.unfollow();
    } else if (!record.isFollowed()) {
      follow();
    } else if (skippedHints > 0 || sessionsAhead > 0) {
      read();
    }
    hasWaited = false;
    hasWritten = false;
  }

  /** Watches all sessions with claims, to detect dead nodes even on keys that nobody waits for. */
  private void watchClaimants() {
    Set<String> nodes = new TreeSet<>();
    claimants.forEach(holder -> nodes.add(holder.node()));
    if (!nodes.equals(watchedNodes)) {
      watchedNodes = nodes;
      sessions.watch(nodes);
      decideSoon.run();
    }
  }

  private void postponeRead() {
    postponedRead.setNoLaterThan(context.now() + LockPace.readDelayNanos(sessionsAhead));
  }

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
    postponedRead.set(Timer.NEVER);
  }
}
