package io.primacy.election.atomix;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Measures how far this voter lags behind the Raft leader. It measures time instead of entries,
 * because a healthy follower of a busy leader may never have the latest entry. Thread-safe.
 *
 * <p>A voter that is behind samples the leader's commit index as its target, and takes the next
 * sample once it has stored the log up to there. The lag is the age of the last sample reached.
 */
final class FollowerLag {

  /** The leader's commit index at a moment on the monotonic clock. */
  private record Commit(long index, long seenAtNanos) {}

  /** The latest sampled commit that this voter has stored. */
  private @Nullable Commit reached; // Guarded by this.

  /** The sampled commit that this voter is catching up with; null if it is not behind. */
  private @Nullable Commit target; // Guarded by this.

  /** Notes that the disk has the leader's log up to {@code storedIndex}. */
  synchronized void recordProgress(long storedIndex, long commitIndex, long now) {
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

  /** Returns whether the lag is known and less than {@code maxLag}. */
  synchronized boolean isBelow(Duration maxLag, long now) {
    return reached != null && now - reached.seenAtNanos() < maxLag.toNanos();
  }
}
