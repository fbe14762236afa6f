package io.primacy.election.service;

import java.time.Duration;
import java.util.Optional;

/**
 * The reason that the store and the log show for a failing check, and when another may replace it.
 * Each replacement costs a write in every election, so the minimum interval between replacements
 * doubles up to a limit.
 *
 * @param publishedAt when the text was published, in monotonic nanoseconds
 * @param minInterval how long the text stays at least if only the numbers in it change; a change of
 *     wording can replace it sooner
 */
record PublishedReason(String text, long publishedAt, Duration minInterval) {

  private static final Duration INITIAL_INTERVAL = Duration.ofSeconds(5);
  private static final Duration MAX_INTERVAL_FOR_WORDS = Duration.ofMinutes(1);

  /*
   * A change in numbers alone waits longer, because durations and sizes differ in every result. It
   * is still published eventually, because a number such as an HTTP status can matter.
   */
  private static final Duration MAX_INTERVAL_FOR_NUMBERS = Duration.ofMinutes(5);

  static PublishedReason first(String text, long now) {
    return new PublishedReason(text, now, INITIAL_INTERVAL);
  }

  /**
   * Returns what to publish after another failure; empty if the reason is the same, or it is too
   * early.
   */
  Optional<PublishedReason> next(String current, long now) {
    boolean hasSameWords = withoutNumbers(current).equals(withoutNumbers(text));
    Duration wait = hasSameWords ? minInterval : min(minInterval, MAX_INTERVAL_FOR_WORDS);
    return current.equals(text) || now - publishedAt < wait.toNanos()
        ? Optional.empty()
        : Optional.of(
            new PublishedReason(
                current, now, min(minInterval.multipliedBy(2), MAX_INTERVAL_FOR_NUMBERS)));
  }

  private static String withoutNumbers(String reason) {
    return reason.replaceAll("\\d+", "");
  }

  private static Duration min(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }
}
