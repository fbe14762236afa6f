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

  private final long lasts;
  // Starts ahead of invalidationsAtRead, so that the first call reads the marker.
  private long invalidations = 1;
  private long invalidationsAtRead;
  private long unchangedAt;
  private long watchedFrom = Long.MAX_VALUE;
  private long watchedTo;
  // The resourceVersion of a write that the watch has yet to report; 0 if there is none.
  private long awaited;
  private long awaitedSentAt;

  MarkerFreshness(Duration lasts) {
    this.lasts = lasts.toNanos();
  }

  synchronized boolean isFresh(long now) {
    return invalidationsAtRead == invalidations && now - unchangedAt < lasts;
  }

  /** Forces a read before the next call, because the marker may have changed. */
  synchronized void invalidate() {
    invalidations++;
  }

  /** Call this before reading the marker, and run the result if the read finds no recovery. */
  synchronized Runnable reading(long now) {
    long before = invalidations;
    return () -> read(before, now);
  }

  private synchronized void read(long invalidationsBefore, long sentAt) {
    invalidationsAtRead = invalidationsBefore;
    unchangedAt = sentAt;
  }

  /**
   * Records that a watch starts after this resourceVersion. Also forces a read, because that
   * version may predate a restore.
   */
  synchronized void watching(long resourceVersion) {
    invalidations++;
    watchedFrom = resourceVersion;
    watchedTo = resourceVersion;
    awaited = 0;
  }

  /** Records that the watch has reported everything up to this resourceVersion. */
  synchronized void watched(long resourceVersion) {
    watchedTo = resourceVersion;
    confirm();
  }

  /** Records that a write by this process received this resourceVersion. */
  synchronized void written(long resourceVersion, long sentAt) {
    if (awaited == 0 && resourceVersion > watchedFrom) {
      awaited = resourceVersion;
      awaitedSentAt = sentAt;
      confirm();
    }
  }

  private void confirm() {
    if (awaited != 0 && awaited <= watchedTo) {
      awaited = 0;
      if (awaitedSentAt - unchangedAt > 0) {
        unchangedAt = awaitedSentAt;
      }
    }
  }
}
