package io.primacy.election.atomix;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Measures how far this voter lags behind the Raft leader. It measures time instead of entries,
 * because a healthy follower of a busy leader may never have the latest entry. Thread-safe.
 */
final class FollowerLag {

  /** The leader's commit index at a moment on the monotonic clock. */
  private record Commit(long index, long seenAtNanos) {}

  /** The latest sampled commit that this voter has stored. */
  private @Nullable Commit reached; // Guarded by this.

  /** The sampled commit that this voter is catching up with; null if it is not behind. */
  private @Nullable Commit target; // Guarded by this.

  /** Notes that the disk has the leader's log up to {@code storedIndex}. */
  synchronized void acknowledged(long storedIndex, long commitIndex, long now) {
    if (storedIndex >= commitIndex) {
      reached = new Commit(commitIndex, now);
      target = null;
    } else if (target == null) {
      target = new Commit(commitIndex, now);
    } else if (storedIndex >= target.index()) {
      reached = target;
      target = new Commit(commitIndex, now);
    }
  }

  /** Returns whether this voter has all that the leader had committed less than maxLag ago. */
  synchronized boolean isBelow(Duration maxLag, long now) {
    return reached != null && now - reached.seenAtNanos() < maxLag.toNanos();
  }
}
