package io.primacy.election.core.session;

import io.primacy.election.core.record.InterruptionHistory;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.Lease.Moment;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long a renewal takes, and how long renewals are interrupted, including interruptions
 * that cost the session. An interruption lasts from when a renewal is due until one is confirmed.
 * Confined to the event loop, except {@link #history}.
 */
final class InterruptionMeter {

  /** Each new sample contributes 1/SMOOTHING_DIVISOR to the moving average. */
  private static final int SMOOTHING_DIVISOR = 16;

  private final long longestLeaseMillis;
  private @Nullable Moment lastSent; // When the last confirmed renewal was sent.
  private long intervalNanos; // From that renewal to the next.
  private long meanNanos;
  private volatile InterruptionHistory history = InterruptionHistory.NONE;

  /**
   * @param longestLeaseMillis the upper limit of an adaptive lease
   */
  InterruptionMeter(long longestLeaseMillis) {
    this.longestLeaseMillis = longestLeaseMillis;
  }

  /** Adds the interruptions that an earlier process of this node, or another node, has recorded. */
  void mergeHistory(SessionRecord recorded) {
    history = history.merge(recorded.interruptions());
  }

  /**
   * Measures a renewal that the store has just confirmed.
   *
   * @param nextNanos the time from sending it until the next one is due
   */
  void recordRenewal(Moment sent, Moment now, long nextNanos) {
    if (lastSent != null && sent.nanos() - lastSent.nanos() <= 0) {
      return; // This renewal has already been counted.
    }
    meanNanos += (now.nanos() - sent.nanos() - meanNanos) / SMOOTHING_DIVISOR;
    if (lastSent != null) {
      recordInterruption(lastSent, sent, now);
    }
    lastSent = sent;
    intervalNanos = nextNanos;
  }

  private void recordInterruption(Moment previousSent, Moment sent, Moment now) {
    long suspended =
        previousSent.suspended().isPresent() && now.suspended().isPresent()
            ? Math.max(0, now.suspended().getAsLong() - previousSent.suspended().getAsLong())
            : 0;
    long elapsed = sent.nanos() - previousSent.nanos();
    // If the renewal was sent early, only a slow answer counts as an interruption.
    long due = Math.min(elapsed, intervalNanos);
    long interruption = now.nanos() - previousSent.nanos() - due + suspended;
    history =
        history.afterRenewal(
            Math.max(0, TimeUnit.NANOSECONDS.toMillis(elapsed)),
            TimeUnit.NANOSECONDS.toMillis(interruption),
            longestLeaseMillis);
  }

  /** Returns the moving average of the renewal latency. */
  long meanRenewalNanos() {
    return meanNanos;
  }

  /** Returns the interruptions so far. Any thread may call this. */
  InterruptionHistory history() {
    return history;
  }
}
