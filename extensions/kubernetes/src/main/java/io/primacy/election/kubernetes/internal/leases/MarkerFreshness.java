package io.primacy.election.kubernetes.internal.leases;

import java.time.Duration;

/**
 * Decides whether the {@link RecoveryMarker} must be read again before a call. No read is needed
 * while the marker is known to have been unchanged within a maximum age.
 *
 * <p>A watch reports changes in order. If it reports a write of this process and no change of the
 * marker before it, then the marker was unchanged when that write was sent. So a node that renews
 * its session reads the marker only once for each watch request, and if the watch hangs, the node
 * falls back to reading the marker whenever that age is exceeded.
 *
 * <p>Thread-safe. Times are those of the monotonic clock.
 */
final class MarkerFreshness {

  private final long maxAge;
  // Starts ahead of invalidationsAtRead, so that the first call reads the marker.
  private long invalidations = 1;
  private long invalidationsAtRead;
  private long unchangedAtNanos;
  // The range of resourceVersions that the current watch has reported.
  private long watchedFrom = Long.MAX_VALUE;
  private long watchedTo;
  // The resourceVersion of a write that the watch has yet to report; 0 if there is none.
  private long awaitedVersion;
  private long awaitedSentAt;

  MarkerFreshness(Duration maxAge) {
    this.maxAge = maxAge.toNanos();
  }

  synchronized boolean isFresh(long now) {
    return invalidationsAtRead == invalidations && now - unchangedAtNanos < maxAge;
  }

  /** Forces a read before the next call, because the marker may have changed. */
  synchronized void invalidate() {
    invalidations++;
  }

  /** Call this before reading the marker, and run the result if the read finds no recovery. */
  synchronized Runnable beginRead(long now) {
    long before = invalidations;
    return () -> finishRead(before, now);
  }

  private synchronized void finishRead(long invalidationsBefore, long sentAt) {
    invalidationsAtRead = invalidationsBefore;
    unchangedAtNanos = sentAt;
  }

  /**
   * Records that a watch starts after this resourceVersion. Also forces a read, because that
   * version may predate a restore.
   */
  synchronized void onWatchStarted(long resourceVersion) {
    invalidations++;
    watchedFrom = resourceVersion;
    watchedTo = resourceVersion;
    awaitedVersion = 0;
  }

  /** Records that the watch has reported everything up to this resourceVersion. */
  synchronized void onWatchEvent(long resourceVersion) {
    watchedTo = resourceVersion;
    confirmAwaitedWrite();
  }

  /** Records that a write by this process received this resourceVersion. */
  synchronized void onWrite(long resourceVersion, long sentAt) {
    if (awaitedVersion == 0 && resourceVersion > watchedFrom) {
      awaitedVersion = resourceVersion;
      awaitedSentAt = sentAt;
      confirmAwaitedWrite();
    }
  }

  private void confirmAwaitedWrite() {
    if (awaitedVersion != 0 && awaitedVersion <= watchedTo) {
      awaitedVersion = 0;
      if (awaitedSentAt - unchangedAtNanos > 0) {
        unchangedAtNanos = awaitedSentAt;
      }
    }
  }
}
