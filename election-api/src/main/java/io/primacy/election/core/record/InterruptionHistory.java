package io.primacy.election.core.record;

import io.primacy.election.Interruptions;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The interruptions of one node's renewals in this week and the previous one. An interruption is
 * the time from when a renewal is due until the store confirms it. The history is stored in the
 * node's session record, so it survives a restart. A week is seven days of having a session,
 * measured on the monotonic clock. Immutable.
 *
 * @param ageMillis the time since this week began
 */
public record InterruptionHistory(Week currentWeek, Week previousWeek, long ageMillis) {

  /**
   * What was observed in a week.
   *
   * @param longestMillis the longest interruption
   * @param observedMillis how much of the week was actually observed
   */
  public record Week(long longestMillis, long observedMillis) {

    private static final Week EMPTY = new Week(0, 0);

    private Week merge(Week other) {
      return new Week(
          Math.max(longestMillis, other.longestMillis),
          Math.max(observedMillis, other.observedMillis));
    }
  }

  public static final InterruptionHistory NONE = new InterruptionHistory(Week.EMPTY, Week.EMPTY, 0);

  /**
   * The most observed time that one renewal counts for. A renewal probes the store only at one
   * instant, and it takes a probe every 250 ms to catch every interruption that matters to the
   * shortest lease.
   */
  private static final long OBSERVED_PER_RENEWAL_MILLIS = 250;

  private static final long WEEK_MILLIS = TimeUnit.DAYS.toMillis(7);
  private static final Pattern TEXT =
      Pattern.compile("(\\d{1,9}):(\\d{1,9}):(\\d{1,9}):(\\d{1,9}):(\\d{1,9})");

  /**
   * Returns the history after another confirmed renewal.
   *
   * @param elapsedMillis the time since the previous renewal
   * @param interruptionMillis the time from when this renewal was due until it was confirmed
   * @param longestLeaseMillis an interruption longer than three quarters of this lease is ignored,
   *     because no allowed lease would survive it
   */
  public InterruptionHistory afterRenewal(
      long elapsedMillis, long interruptionMillis, long longestLeaseMillis) {
    boolean survivable = interruptionMillis <= longestLeaseMillis / 4 * 3;
    Week next =
        new Week(
            Math.max(currentWeek.longestMillis, survivable ? interruptionMillis : 0),
            currentWeek.observedMillis + Math.min(elapsedMillis, OBSERVED_PER_RENEWAL_MILLIS));
    long age = ageMillis + elapsedMillis;
    return age < WEEK_MILLIS
        ? new InterruptionHistory(next, previousWeek, age)
        : new InterruptionHistory(Week.EMPTY, next, 0);
  }

  /** Merges this history with one that another process has recorded. */
  public InterruptionHistory merge(InterruptionHistory other) {
    return new InterruptionHistory(
        currentWeek.merge(other.currentWeek),
        previousWeek.merge(other.previousWeek),
        Math.max(ageMillis, other.ageMillis));
  }

  /** Returns the longest interruption and the total observed time of both weeks. */
  public Interruptions interruptions() {
    return new Interruptions(
        Duration.ofMillis(Math.max(currentWeek.longestMillis, previousWeek.longestMillis)),
        Duration.ofMillis(currentWeek.observedMillis + previousWeek.observedMillis));
  }

  String encode() {
    return currentWeek.longestMillis
        + ":"
        + currentWeek.observedMillis
        + ":"
        + previousWeek.longestMillis
        + ":"
        + previousWeek.observedMillis
        + ":"
        + ageMillis;
  }

  /**
   * Parses the stored form. Returns {@link #NONE} for invalid text, which must not stop a session.
   */
  static InterruptionHistory parse(String text) {
    Matcher matcher = TEXT.matcher(text);
    return matcher.matches()
        ? new InterruptionHistory(
            new Week(number(matcher, 1), number(matcher, 2)),
            new Week(number(matcher, 3), number(matcher, 4)),
            number(matcher, 5))
        : NONE;
  }

  private static long number(Matcher matcher, int group) {
    return Long.parseLong(matcher.group(group));
  }
}
