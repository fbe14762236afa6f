package io.primacy.election.core.session;

import io.primacy.election.Interruptions;
import io.primacy.election.Timing;
import io.primacy.election.internal.text.Plural;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Chooses the lease that the next renewal of a session should contain, and when the renewal after
 * it is due. A pure function. {@code Safety.leaseMillis} can lengthen this lease.
 *
 * @param timing contains the longest lease, which all nodes use while they do not lead
 * @param shortest the shortest lease of a leader; empty if the lease is fixed
 */
public record LeaseRules(Timing timing, Optional<Duration> shortest) {

  /**
   * Every candidate reads every renewal. To limit the load on the store, the interval is at least
   * this long per candidate.
   */
  private static final long NANOS_PER_CANDIDATE = TimeUnit.MILLISECONDS.toNanos(25);

  /** The interval is at least this many times as long as a renewal takes. */
  private static final int INTERVAL_PER_LATENCY = 20;

  /** A leader renews this often even if its lease is long, so that it sees short interruptions. */
  private static final long USUAL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final int INTERVALS_PER_LEASE = 4;

  /**
   * The input of {@link LeaseRules#choose}.
   *
   * @param leads whether this node leads an election
   * @param interruptions how long the renewals of this node and the nodes that it watches were
   *     interrupted
   * @param candidates how many nodes can read each renewal, including this one
   * @param renewalNanos how long a renewal takes on average
   */
  public record State(
      boolean leads, Interruptions interruptions, int candidates, long renewalNanos) {}

  /**
   * The chosen lease and renewal interval.
   *
   * @param renewNanos the time from the next renewal to the one after it
   * @param reason why the lease has this length, for the log
   */
  public record Choice(long leaseMillis, long renewNanos, String reason) {}

  public Choice choose(State state) {
    long maxLeaseMillis = timing.lease().toMillis();
    long maxInterval = timing.renewEvery().toNanos();
    if (shortest.isEmpty()) {
      return new Choice(maxLeaseMillis, maxInterval, "it is configured");
    }
    if (!state.leads()) {
      return new Choice(maxLeaseMillis, maxInterval, "this node does not lead");
    }
    long usualInterval =
        Math.min(USUAL_INTERVAL_NANOS, shortest.get().toNanos() / INTERVALS_PER_LEASE);
    long intervalForCandidates = state.candidates() * NANOS_PER_CANDIDATE;
    long intervalForStore = state.renewalNanos() * INTERVAL_PER_LATENCY;
    long interval =
        Math.min(
            maxInterval,
            Math.max(usualInterval, Math.max(intervalForCandidates, intervalForStore)));
    long leaseForInterruptions =
        state.interruptions().lease(shortest.get(), timing.lease()).toMillis();
    long leaseForInterval =
        Math.min(maxLeaseMillis, TimeUnit.NANOSECONDS.toMillis(interval * INTERVALS_PER_LEASE));
    if (leaseForInterruptions >= leaseForInterval) {
      return new Choice(
          leaseForInterruptions,
          interval,
          "renewals were interrupted for at most "
              + state.interruptions().longest().toMillis()
              + " ms");
    }
    return new Choice(
        leaseForInterval,
        interval,
        intervalForStore > intervalForCandidates
            ? "a renewal takes " + TimeUnit.NANOSECONDS.toMillis(state.renewalNanos()) + " ms"
            : Plural.of(state.candidates(), "candidate reads", "candidates read")
                + " each renewal");
  }
}
