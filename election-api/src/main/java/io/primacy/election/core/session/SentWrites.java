package io.primacy.election.core.session;

import static java.util.Objects.requireNonNull;

import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.Lease.Moment;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Remembers when each write of the session record was sent, and which lease it promised. A lease
 * counts from the moment its write was sent, and the confirmation can arrive much later, even after
 * further writes. Confined to the event loop.
 */
final class SentWrites {

  private final long longestLeaseNanos;
  private final NavigableMap<Long, Moment> sentAt = new TreeMap<>(); // By sequence number.
  private long latestSequence;
  private long latestLeaseMillis;
  private OptionalLong promisedUntil = OptionalLong.empty(); // The latest lease end of any write.
  // When the first renewal that expects the record's current version was sent.
  private OptionalLong firstAttemptAt = OptionalLong.empty();

  SentWrites(Duration longestLease) {
    this.longestLeaseNanos = longestLease.toNanos();
  }

  /** Records a write that is about to be sent. It gets the next sequence number. */
  void add(Moment now, long leaseMillis) {
    sentAt.put(++latestSequence, now);
    latestLeaseMillis = leaseMillis;
    long until = now.nanos() + TimeUnit.MILLISECONDS.toNanos(leaseMillis);
    if (promisedUntil.isEmpty() || until - promisedUntil.getAsLong() > 0) {
      promisedUntil = OptionalLong.of(until);
    }
    // A write that is older than the longest lease can no longer confirm anything.
    while (now.nanos() - sentAt.firstEntry().getValue().nanos() > longestLeaseNanos) {
      sentAt.pollFirstEntry();
    }
  }

  long latestSequence() {
    return latestSequence;
  }

  long latestLeaseMillis() {
    return latestLeaseMillis;
  }

  /** Returns when the last lease that any write has promised ends. Empty before the first write. */
  OptionalLong promisedUntil() {
    return promisedUntil;
  }

  /** Returns the sequence numbers of the writes that can still be confirmed. */
  Set<Long> sequences() {
    return sentAt.keySet();
  }

  /**
   * Returns when the write with this content was sent. It must be one of the {@link #sequences}.
   */
  Moment sentAt(SessionRecord confirmed) {
    return requireNonNull(sentAt.get(confirmed.sequence()));
  }

  /** Forgets the writes before a confirmed one, which can no longer take effect. */
  void forgetBefore(SessionRecord confirmed) {
    sentAt.headMap(confirmed.sequence()).clear();
  }

  /**
   * Records an attempt to renew the session, and returns the time since the first attempt to
   * replace the same version.
   */
  long addRenewalAttempt(Moment now) {
    if (firstAttemptAt.isEmpty()) {
      firstAttemptAt = OptionalLong.of(now.nanos());
    }
    return now.nanos() - firstAttemptAt.getAsLong();
  }

  /** Notes that the record has a new version, so the next renewal is a first attempt again. */
  void versionChanged() {
    firstAttemptAt = OptionalLong.empty();
  }
}
