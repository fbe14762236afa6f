package io.primacy.election.tck.internal.history;

import java.time.Duration;

/**
 * The time limits with which {@link HistoryChecker} checks liveness properties. They apply during
 * <i>quiet time</i>, when no fault is active and the system has settled after the last repair.
 *
 * @param settle the time after a repair until quiet time begins
 * @param failover the longest time without a leader although there is an eligible candidate
 * @param release like {@code failover}, but after the last leader withdrew, closed or handed over
 * @param convergence the longest time until all members see the current leader
 * @param eligibility the longest time for which a leadership may still be granted after the
 *     candidate confirmed that it is not eligible
 */
public record Bounds(
    Duration settle,
    Duration failover,
    Duration release,
    Duration convergence,
    Duration eligibility) {

  /** Returns the limits for a lease, including two seconds for a busy machine. */
  public static Bounds ofLease(Duration lease) {
    Duration busyAllowance = Duration.ofSeconds(2);
    return new Bounds(
        lease.multipliedBy(2).plus(busyAllowance),
        lease.multipliedBy(3).plus(busyAllowance),
        lease.plus(busyAllowance),
        lease.plus(busyAllowance),
        lease);
  }
}
