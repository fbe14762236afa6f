package io.primacy.election.core.record;

import io.primacy.election.Interruptions;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The interruptions of the renewals of one node, of this week and of the week before, as its
 * session record remembers them: they survive a restart of the process. A week is seven days in
 * which the node had a session, on the monotonic clock. Immutable.
 *
 * @param ageMillis since this week began
 */
public record InterruptionHistory(Week present, Week before, long ageMillis) {

  /**
   * What was observed in a week.
   *
   * @param longestMillis the longest interruption
   * @param observedMillis for how long an interruption would have been noticed
   */
  public record Week(long longestMillis, long observedMillis) {

    private static final Week EMPTY = new Week(0, 0);

    private Week and(Week other) {
      return new Week(
          Math.max(longestMillis, other.longestMillis),
          Math.max(observedMillis, other.observedMillis));
    }
  }

  public static final InterruptionHistory NONE = new InterruptionHistory(Week.EMPTY, Week.EMPTY, 0);

  /**
   * A renewal notices interruptions at the moment when it is due. One each 250 ms notices all that
   * matter to the shortest lease, so one renewal counts for that much observed time.
   */
  private static final long NOTICED_MILLIS = 250;

  private static final long WEEK_MILLIS = TimeUnit.DAYS.toMillis(7);
  private static final Pattern TEXT =
      Pattern.compile("(\\d{1,9}):(\\d{1,9}):(\\d{1,9}):(\\d{1,9}):(\\d{1,9})");

  /**
   * The history after another confirmed renewal.
   *
   * @param elapsedMillis since the last one
   * @param interruptionMillis from when it was due until it was confirmed
   * @param longestLeaseMillis a longer interruption than three quarters of it teaches nothing: no
   *     lease that could be chosen survives it
   */
  public InterruptionHistory after(
      long elapsedMillis, long interruptionMillis, long longestLeaseMillis) {
    boolean survivable = interruptionMillis <= longestLeaseMillis / 4 * 3;
    Week next =
        new Week(
            Math.max(present.longestMillis, survivable ? interruptionMillis : 0),
            present.observedMillis + Math.min(elapsedMillis, NOTICED_MILLIS));
    long age = ageMillis + elapsedMillis;
    return age < WEEK_MILLIS
        ? new InterruptionHistory(next, before, age)
        : new InterruptionHistory(Week.EMPTY, next, 0);
  }

  /** This history, with what another process has recorded. */
  public InterruptionHistory and(InterruptionHistory other) {
    return new InterruptionHistory(
        present.and(other.present), before.and(other.before), Math.max(ageMillis, other.ageMillis));
  }

  /** Both weeks together. */
  public Interruptions interruptions() {
    return new Interruptions(
        Duration.ofMillis(Math.max(present.longestMillis, before.longestMillis)),
        Duration.ofMillis(present.observedMillis + before.observedMillis));
  }

  String text() {
    return present.longestMillis
        + ":"
        + present.observedMillis
        + ":"
        + before.longestMillis
        + ":"
        + before.observedMillis
        + ":"
        + ageMillis;
  }

  /** No history if the text is not one: a session must go on. */
  static InterruptionHistory parse(String text) {
    Matcher found = TEXT.matcher(text);
    return found.matches()
        ? new InterruptionHistory(
            new Week(number(found, 1), number(found, 2)),
            new Week(number(found, 3), number(found, 4)),
            number(found, 5))
        : NONE;
  }

  private static long number(Matcher found, int group) {
    return Long.parseLong(found.group(group));
  }
}
