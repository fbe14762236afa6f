package io.primacy.election.core.node;

import io.primacy.election.core.record.InterruptionHistory;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.rules.Lease.Moment;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Measures for how long the renewals of this node's session are interrupted, also when this ends
 * the session, and how long a renewal takes. Confined to the event loop, except {@link #history}.
 */
final class InterruptionMeter {

  /** A renewal counts for this part of the mean duration. */
  private static final int WEIGHT = 16;

  private final long longestLeaseMillis;
  private @Nullable Moment last; // When the last confirmed renewal was sent.
  private long intervalNanos; // From that one to the next.
  private long meanNanos;
  private volatile InterruptionHistory history = InterruptionHistory.NONE;

  /**
   * @param longestLeaseMillis see {@link InterruptionHistory#after}
   */
  InterruptionMeter(long longestLeaseMillis) {
    this.longestLeaseMillis = longestLeaseMillis;
  }

  /** Adds what an earlier process of this node, or another node, has recorded. */
  void remember(SessionRecord recorded) {
    history = history.and(recorded.interruptions());
  }

  /**
   * A renewal is confirmed now.
   *
   * @param nextNanos when the next one is due after it was sent
   */
  void confirmed(Moment sent, Moment now, long nextNanos) {
    if (last != null && sent.nanos() - last.nanos() <= 0) {
      return; // It was confirmed before.
    }
    meanNanos += (now.nanos() - sent.nanos() - meanNanos) / WEIGHT;
    if (last != null) {
      add(last, sent, now);
    }
    last = sent;
    intervalNanos = nextNanos;
  }

  private void add(Moment before, Moment sent, Moment now) {
    long suspended =
        before.suspended().isPresent() && now.suspended().isPresent()
            ? Math.max(0, now.suspended().getAsLong() - before.suspended().getAsLong())
            : 0;
    long elapsed = sent.nanos() - before.nanos();
    // A renewal can be sent early. Then it is late only if the answer is.
    long due = Math.min(elapsed, intervalNanos);
    long interruption = now.nanos() - before.nanos() - due + suspended;
    history =
        history.after(
            Math.max(0, TimeUnit.NANOSECONDS.toMillis(elapsed)),
            TimeUnit.NANOSECONDS.toMillis(interruption),
            longestLeaseMillis);
  }

  /** How long a renewal takes on average. The last ones count most. */
  long meanRenewalNanos() {
    return meanNanos;
  }

  /** From any thread. */
  InterruptionHistory history() {
    return history;
  }
}
