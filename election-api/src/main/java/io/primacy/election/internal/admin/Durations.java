package io.primacy.election.internal.admin;

import java.time.Duration;

/** Makes endless durations, such as that of {@code ChronoUnit.FOREVER}, safe to calculate with. */
public final class Durations {

  /** Practically forever, yet short enough not to overflow the monotonic clock. */
  public static final Duration ENDLESS = Duration.ofDays(36_500);

  private Durations() {}

  /** Returns the duration, or {@link #ENDLESS} if that is shorter. */
  public static Duration capped(Duration duration) {
    return duration.compareTo(ENDLESS) < 0 ? duration : ENDLESS;
  }

  /** Returns a timeout for an API that takes its milliseconds as an int: at most 24 days. */
  public static int intMillis(Duration timeout) {
    return (int) Math.min(Integer.MAX_VALUE, capped(timeout).toMillis());
  }
}
