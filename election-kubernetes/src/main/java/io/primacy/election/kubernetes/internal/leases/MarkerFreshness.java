package io.primacy.election.kubernetes.internal.leases;

import java.time.Duration;

/**
 * Decides whether the {@link RecoveryMarker} must be read again before a call.
 *
 * <p>A watch reports changes in order. Once it has passed a write of this process without reporting
 * the marker, the marker was unchanged when that write was sent. So a node that renews its session
 * reads the marker only once for each watch request, and a watch that hangs delays nothing.
 *
 * <p>Thread-safe. Times are those of the monotonic clock.
 */
final class MarkerFreshness {

  private final long lasts;
  private long invalidations = 1;
  private long invalidationsAtRead;
  private long unchangedAt;
  private long watchedFrom = Long.MAX_VALUE;
  private long watchedTo;
  private long awaited; // The version of a write that the watch has not passed; 0 without one.
  private long awaitedSentAt;

  MarkerFreshness(Duration lasts) {
    this.lasts = lasts.toNanos();
  }

  synchronized boolean isFresh(long now) {
    return invalidationsAtRead == invalidations && now - unchangedAt < lasts;
  }

  /** The marker may have changed. */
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

  /** A watch starts after this resourceVersion, which may predate a restore. */
  synchronized void watching(long resourceVersion) {
    invalidations++;
    watchedFrom = resourceVersion;
    watchedTo = resourceVersion;
    awaited = 0;
  }

  /** The watch has reported everything up to this resourceVersion. */
  synchronized void watched(long resourceVersion) {
    watchedTo = resourceVersion;
    confirm();
  }

  /** A write by this process received this resourceVersion. */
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
