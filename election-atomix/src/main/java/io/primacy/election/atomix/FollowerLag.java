package io.primacy.election.atomix;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Measures how far this voter lags behind the Raft leader. It measures time instead of entries,
 * because a healthy follower of a busy leader may never have the latest entry. Thread-safe.
 */
final class FollowerLag {

  /** The leader's commit index at a moment on the monotonic clock. */
  private record Commit(long index, long at) {}

  /** The latest sampled commit that this voter has stored. */
  private @Nullable Commit reached; // Guarded by this.

  /** The sampled commit that this voter is catching up with; null if it is not behind. */
  private @Nullable Commit next; // Guarded by this.

  /** Notes that the disk has the leader's log up to {@code storedIndex}. */
  synchronized void acknowledged(long stored, long committed, long now) {
    if (stored >= committed) {
      reached = new Commit(committed, now);
      next = null;
    } else if (next == null) {
      next = new Commit(committed, now);
    } else if (stored >= next.index()) {
      reached = next;
      next = new Commit(committed, now);
    }
  }

  /** Returns whether this voter has all that the leader had committed less than maxLag ago. */
  synchronized boolean isBelow(Duration limit, long now) {
    return reached != null && now - reached.at() < limit.toNanos();
  }
}
