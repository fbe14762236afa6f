package io.primacy.election.core.session;

import io.primacy.election.core.safety.Lease;
import io.primacy.election.core.safety.Lease.Moment;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** Explains to operators why no renewal was confirmed within a lease. No decision depends on it. */
final class ExpiredLease {

  private ExpiredLease() {}

  /**
   * Describes the most probable cause of the expiry.
   *
   * @param last the last confirmed renewal
   * @param longestStallNanos the longest stall of the event loop since then
   * @param failure why the store did not answer or refused, if that is known
   */
  static String describeCause(
      Lease.Renewal last, Moment now, long longestStallNanos, Optional<String> failure) {
    Moment start = last.sent();
    long lease = last.lengthNanos();
    long elapsed = now.nanos() - start.nanos();
    long wallClockLead =
        TimeUnit.MILLISECONDS.toNanos(now.wallMillis() - start.wallMillis()) - elapsed;
    OptionalLong suspended =
        start.suspended().isPresent() && now.suspended().isPresent()
            ? OptionalLong.of(now.suspended().getAsLong() - start.suspended().getAsLong())
            : OptionalLong.empty();
    // A shorter disturbance would not have prevented the next renewal.
    long threshold = lease / 4;
    if (suspended.orElse(0) > threshold) {
      return "the machine was suspended for " + millis(suspended.getAsLong());
    }
    if (suspended.isEmpty() && elapsed < lease && wallClockLead > threshold) {
      return "the wall clock went "
          + millis(wallClockLead)
          + " ahead of the monotonic clock: it was set, or the machine was suspended";
    }
    if (longestStallNanos > threshold) {
      return "this process did not run for "
          + millis(longestStallNanos)
          + ". Check its memory and garbage collection, and the load of the machine";
    }
    return "the store confirmed no renewal for "
        + millis(elapsed)
        + failure.map(reason -> ". " + reason).orElse("");
  }

  private static String millis(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(nanos) + " ms";
  }
}
