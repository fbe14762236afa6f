package io.primacy.election.service.health;

import io.primacy.election.ConfigurationException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * How often a check runs, and how its results are damped: the number of consecutive failures or
 * successes that change its state.
 *
 * @param every the time between the starts of two checks
 * @param timeout when a check without a result counts as failed; at most {@code every}, unless a
 *     single failure is enough
 * @param fall failures in a row until the result is unhealthy
 * @param rise successes in a row until the result is healthy again
 */
public record Schedule(Duration every, Duration timeout, int fall, int rise) {

  private static final Duration MIN_DURATION = Duration.ofMillis(10);
  private static final Duration MAX_DURATION = Duration.ofHours(1);
  private static final int MAX_COUNT = 100;

  /**
   * Runs every 5 s with a 2 s timeout. Three failures make it unhealthy, and two successes healthy
   * again.
   */
  public static final Schedule DEFAULT =
      new Schedule(Duration.ofSeconds(5), Duration.ofSeconds(2), 3, 2);

  public Schedule {
    List<String> problems = new ArrayList<>();
    checkDuration("every", every, problems);
    checkDuration("timeout", timeout, problems);
    checkCount("fall", fall, problems);
    checkCount("rise", rise, problems);
    if (fall != 1 && timeout.compareTo(every) > 0) {
      problems.add(
          "timeout = " + format(timeout) + ": write at most every = " + format(every) + ".");
    }
    if (!problems.isEmpty()) {
      throw new ConfigurationException(problems);
    }
  }

  /** Returns a copy of this schedule with a different interval. */
  public Schedule withEvery(Duration interval) {
    return new Schedule(interval, timeout, fall, rise);
  }

  /** Returns a copy of this schedule with a different value of {@code fall}. */
  public Schedule withFall(int failures) {
    return new Schedule(every, timeout, failures, rise);
  }

  private static void checkDuration(String name, Duration value, List<String> problems) {
    if (value.compareTo(MIN_DURATION) < 0 || value.compareTo(MAX_DURATION) > 0) {
      problems.add(
          name
              + " = "
              + format(value)
              + ": write "
              + format(MIN_DURATION)
              + " to "
              + format(MAX_DURATION)
              + ".");
    }
  }

  private static void checkCount(String name, int value, List<String> problems) {
    if (value < 1 || value > MAX_COUNT) {
      problems.add(name + " = " + value + ": write a number from 1 to " + MAX_COUNT + ".");
    }
  }

  private static String format(Duration length) {
    boolean whole = length.toMillisPart() == 0;
    return whole ? length.toSeconds() + "s" : TimeUnit.MILLISECONDS.convert(length) + "ms";
  }
}
