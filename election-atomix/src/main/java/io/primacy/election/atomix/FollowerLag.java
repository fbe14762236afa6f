package io.primacy.election.atomix;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Measures how far this voter lags behind its leader. It measures time instead of entries, because
 * a healthy follower of a busy leader may never have the latest entry. Thread-safe.
 */
final class FollowerLag {

  /** The leader's commit index at a moment on the monotonic clock. */
  private record Commit(long index, long at) {}

  private @Nullable Commit reached; // Guarded by this.
  private @Nullable Commit next; // Guarded by this.

  /** Notes that the disk has the leader's log up to {@code stored}. */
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

  /** Whether it has everything that the leader had committed at most this long ago. */
  synchronized boolean isBelow(Duration limit, long now) {
    return reached != null && now - reached.at() < limit.toNanos();
  }
}
