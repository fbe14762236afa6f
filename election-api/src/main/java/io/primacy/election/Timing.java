package io.primacy.election;

import static java.util.Objects.requireNonNull;

import io.primacy.election.ConfigurationException.Problem;
import io.primacy.election.internal.admin.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The lease, timeouts and other durations of an election.
 *
 * @param lease how long a session lasts without a confirmed renewal; can differ between nodes
 * @param renewEvery the interval between renewals
 * @param callTimeout the time budget for a single call to the store. A slow call gets up to 75 %
 *     more, as far as the lease allows
 * @param clockDrift the largest difference between the clock rates of two machines, as a fraction:
 *     0.01 is one second in a hundred. With a larger difference, only fencing tokens protect
 * @param margin added to the time that another node waits after a lease, to allow for clock
 *     resolution
 * @param stagger the head start that each candidate gives to the next better one
 * @param drainLimit how long a leadership lasts once its work was asked to stop. A planned handover
 *     waits for the work beyond that
 */
public record Timing(
    Duration lease,
    Duration renewEvery,
    Duration callTimeout,
    double clockDrift,
    Duration margin,
    Duration stagger,
    Duration drainLimit) {

  /** The longest lease in a configuration or a record. */
  public static final Duration LONGEST_LEASE = Duration.ofMinutes(10);

  static final Duration MIN_LEASE = Duration.ofMillis(100);
  static final double MAX_CLOCK_DRIFT = 0.2;
  private static final Duration MIN_DURATION = Duration.ofMillis(1);
  private static final Duration MAX_DRAIN_LIMIT = Duration.ofDays(1);
  private static final int NANOS_PER_MILLI = 1_000_000;

  public Timing {
    requireNonNull(lease, "lease");
    requireNonNull(renewEvery, "renewEvery");
    requireNonNull(callTimeout, "callTimeout");
    requireNonNull(margin, "margin");
    requireNonNull(stagger, "stagger");
    requireNonNull(drainLimit, "drainLimit");
    List<Problem> problems =
        outOfBounds(lease, renewEvery, callTimeout, clockDrift, margin, stagger, drainLimit);
    if (problems.isEmpty()) {
      problems = contradictions(lease, renewEvery, callTimeout);
    }
    if (!problems.isEmpty()) {
      throw ConfigurationException.of(problems);
    }
  }

  /** Returns the default timing for a lease. */
  public static Timing ofLease(Duration lease) {
    if (!isValidLease(lease)) {
      throw ConfigurationException.of(List.of(invalidLease(lease)));
    }
    return new Timing(
        lease,
        lease.dividedBy(4),
        lease.dividedBy(4),
        0.01,
        lease.dividedBy(100),
        lease.dividedBy(40),
        lease);
  }

  /**
   * Returns how long other nodes wait after the last change of a session with this lease before
   * they may close it: the lease with clock drift and margin.
   */
  public Duration patience(Duration sessionLease) {
    long nanos = (long) Math.ceil(Durations.capped(sessionLease).toNanos() * (1 + clockDrift));
    return Duration.ofNanos(nanos).plus(margin);
  }

  /**
   * Returns the longest time from the death of a leader's process to the next leadership, if the
   * store answers each call within {@code callTimeout}. It consists of one call each for the last
   * renewal and for seeing it, {@link #patience}, one call each to close the session and to see
   * that, and one call to claim the election.
   *
   * @param deadCandidates the number of better candidates that are dead too; each adds {@code
   *     stagger}
   */
  public Duration worstCaseFailover(int deadCandidates) {
    if (deadCandidates < 0) {
      throw new IllegalArgumentException(
          deadCandidates + " dead candidates: write 0 or the number of better candidates.");
    }
    return patience(lease)
        .plus(callTimeout.multipliedBy(5))
        .plus(stagger.multipliedBy(deadCandidates));
  }

  /**
   * Returns how long the store's client waits before it abandons a call.
   *
   * <p>This is up to 75 % more than the call timeout, because cancelling and repeating a slow write
   * takes longer than waiting for it, and a slow store would then confirm nothing. The default is
   * 7/16 of the lease, which lets a write take a third of the lease even if the client keeps some
   * time in reserve. The result always leaves one call timeout of the lease for another renewal.
   */
  Duration maxCallDuration() {
    Duration wanted = callTimeout.multipliedBy(7).dividedBy(4);
    Duration available = lease.minus(renewEvery).minus(callTimeout);
    return wanted.compareTo(available) < 0 ? wanted : available;
  }

  /** Returns the durations in configuration syntax. */
  @Override
  public String toString() {
    return "lease "
        + text(lease)
        + ", renew-every "
        + text(renewEvery)
        + ", call-timeout "
        + text(callTimeout)
        + ", clock-drift "
        + clockDrift
        + ", margin "
        + text(margin)
        + ", stagger "
        + text(stagger)
        + ", drain-limit "
        + text(drainLimit);
  }

  /*
   * Returns whether a duration is a valid lease. It must be whole milliseconds, because records
   * store no fraction, so other nodes would wait for less than the lease.
   */
  static boolean isValidLease(Duration lease) {
    return isBetween(MIN_LEASE, lease, LONGEST_LEASE) && lease.toNanos() % NANOS_PER_MILLI == 0;
  }

  /** Checks the lower bound of an adaptive lease, and returns an empty list if it is valid. */
  static List<Problem> shortestLeaseProblems(Duration shortest, Duration longest) {
    if (isValidLease(shortest) && shortest.compareTo(longest) <= 0) {
      return List.of();
    }
    return List.of(
        problem(
            "shortest-lease",
            text(shortest),
            ": write whole milliseconds from "
                + text(MIN_LEASE)
                + " to the longest lease, which is "
                + text(longest)
                + "."));
  }

  static Problem invalidLease(Duration lease) {
    return problem(
        "lease",
        text(lease),
        isBetween(MIN_LEASE, lease, LONGEST_LEASE)
            ? ": write whole milliseconds."
            : ": write " + text(MIN_LEASE) + " to " + text(LONGEST_LEASE) + ".");
  }

  private static Problem problem(String name, String value, String explanation) {
    String key = "election.timing." + name;
    return new Problem(key, "primacy." + key + " = " + value + explanation);
  }

  /** Checks each value on its own. */
  static List<Problem> outOfBounds(
      Duration lease,
      Duration renewEvery,
      Duration callTimeout,
      double clockDrift,
      Duration margin,
      Duration stagger,
      Duration drainLimit) {
    List<Problem> problems = new ArrayList<>();
    if (!isValidLease(lease)) {
      problems.add(invalidLease(lease));
    }
    checkRange("renew-every", renewEvery, LONGEST_LEASE, problems);
    checkRange("call-timeout", callTimeout, LONGEST_LEASE, problems);
    if (!(clockDrift >= 0 && clockDrift <= MAX_CLOCK_DRIFT)) {
      problems.add(
          problem(
              "clock-drift",
              String.valueOf(clockDrift),
              ": write a fraction from 0 to " + MAX_CLOCK_DRIFT + ", for example 0.01."));
    }
    checkRange("margin", margin, LONGEST_LEASE, problems);
    checkRange("stagger", stagger, LONGEST_LEASE, problems);
    checkRange("drain-limit", drainLimit, MAX_DRAIN_LIMIT, problems);
    return problems;
  }

  /** Checks that values which are valid on their own do not contradict each other. */
  static List<Problem> contradictions(Duration lease, Duration renewEvery, Duration callTimeout) {
    // The lease must leave time for one lost renewal and one retry.
    Duration needed = renewEvery.plus(callTimeout.multipliedBy(2));
    if (needed.compareTo(lease) <= 0) {
      return List.of();
    }
    return List.of(
        problem(
            "lease",
            text(lease),
            " is too short: renew-every ("
                + text(renewEvery)
                + ") plus two call-timeouts ("
                + text(callTimeout)
                + " each) are "
                + text(needed)
                + ". Lengthen the lease or shorten the others."));
  }

  private static void checkRange(
      String name, Duration value, Duration max, List<Problem> problems) {
    if (!isBetween(MIN_DURATION, value, max)) {
      problems.add(
          problem(name, text(value), ": write " + text(MIN_DURATION) + " to " + text(max) + "."));
    }
  }

  private static boolean isBetween(Duration min, Duration value, Duration max) {
    return value.compareTo(min) >= 0 && value.compareTo(max) <= 0;
  }

  /** Formats a duration for messages, for example {@code 10s} or {@code 250ms}. */
  static String text(Duration duration) {
    if (duration.toNanosPart() == 0) {
      return duration.toSeconds() + "s";
    }
    boolean wholeMillis = duration.toNanosPart() % NANOS_PER_MILLI == 0;
    // A duration beyond all valid settings keeps its ISO form, because converting it could
    // overflow.
    return isBetween(MAX_DRAIN_LIMIT.negated(), duration, MAX_DRAIN_LIMIT)
        ? wholeMillis ? duration.toMillis() + "ms" : duration.toNanos() + "ns"
        : duration.toString();
  }
}
