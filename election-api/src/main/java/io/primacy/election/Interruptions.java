package io.primacy.election;

import static java.util.Objects.requireNonNull;

import io.primacy.election.internal.admin.Durations;
import java.time.Duration;

/**
 * How long session renewals have been interrupted. An interruption is the time from the moment when
 * a renewal was due until one was confirmed: the store did not answer, or the process did not run.
 *
 * @param longest the longest interruption of the last two weeks, as far as it was noticed
 * @param observed how much of that time was actually observed. A renewal only samples the moment
 *     when it is due, so this is less than the elapsed time
 */
public record Interruptions(Duration longest, Duration observed) {

  /** Nothing was observed yet. */
  public static final Interruptions NONE = new Interruptions(Duration.ZERO, Duration.ZERO);

  /** The shortest lease that {@link #lease()} recommends. */
  public static final Duration SHORTEST_LEASE = Duration.ofSeconds(1);

  /** The longest lease that {@link #lease()} recommends. */
  public static final Duration LONGEST_LEASE = Duration.ofSeconds(10);

  /**
   * A renewal is due after each quarter of a lease, so a lease survives an interruption of three
   * quarters. This factor therefore gives a safety margin of 3 * 3/4 = 2.25.
   */
  private static final int LEASE_PER_INTERRUPTION = 3;

  /** The interruption that a lease allows for even if all observed ones were shorter. */
  private static final Duration MIN_INTERRUPTION = Duration.ofMillis(100);

  private static final Duration WEEK = Duration.ofDays(7);

  public Interruptions {
    requireNonNull(longest, "longest");
    requireNonNull(observed, "observed");
  }

  /**
   * Combines the observations of two nodes. Most interruptions come from the store and affect both.
   */
  public Interruptions and(Interruptions other) {
    return new Interruptions(longer(longest, other.longest), longer(observed, other.observed));
  }

  /**
   * Returns the lease that a leader with this configuration has, or would have if it were adaptive.
   */
  public Duration lease(ElectionsConfig config) {
    return config
        .shortestLease()
        .map(shortest -> lease(shortest, config.timing().lease()))
        .orElseGet(this::lease);
  }

  /** Returns the lease that suits these interruptions, from 1 s to 10 s. */
  public Duration lease() {
    return lease(SHORTEST_LEASE, LONGEST_LEASE);
  }

  /**
   * Returns the lease that survives these interruptions with a safety margin. Until a full week has
   * been observed, the longest interruption of a week has probably not happened yet, so the margin
   * is larger.
   *
   * @param least the shortest lease to choose
   * @param most the longest lease to choose, and the result if nothing has been observed
   */
  public Duration lease(Duration least, Duration most) {
    if (observed.isZero()) {
      return most;
    }
    double uncertaintyFactor =
        Math.sqrt(Math.max(1.0, (double) WEEK.toMillis() / (double) millis(observed)));
    double safeLeaseMillis =
        LEASE_PER_INTERRUPTION
            * uncertaintyFactor
            * (double) millis(longer(MIN_INTERRUPTION, longest));
    long millis = (long) Math.ceil(safeLeaseMillis);
    return Duration.ofMillis(Math.min(millis(most), Math.max(millis(least), millis)));
  }

  private static long millis(Duration duration) {
    return Durations.capped(duration).toMillis();
  }

  private static Duration longer(Duration a, Duration b) {
    return a.compareTo(b) >= 0 ? a : b;
  }
}
