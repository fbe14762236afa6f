package io.primacy.election.tck.internal.cluster;

import java.time.Duration;

/**
 * Measures the pauses between a client's connection attempts, to find its longest reconnect
 * backoff. The pauses are sums of scheduled intervals rather than clock readings, so a slow or
 * paused machine does not make them longer.
 *
 * @param attempts how often the client has tried to connect
 * @param isCounting whether an attempt was seen, which shows that the harness counts them
 */
record Pauses(long attempts, boolean isCounting, Duration current, Duration longest) {

  static final Pauses NONE = startingAt(0);

  /** Returns the state at the start of an outage. */
  static Pauses startingAt(long attempts) {
    return new Pauses(attempts, /* isCounting= */ false, Duration.ZERO, Duration.ZERO);
  }

  /**
   * Returns the state after another polling interval, given the total number of attempts by then.
   */
  Pauses next(Duration interval, long attemptsNow) {
    if (attemptsNow != attempts) {
      return new Pauses(attemptsNow, /* isCounting= */ true, Duration.ZERO, longest);
    }
    Duration pause = isCounting ? current.plus(interval) : Duration.ZERO;
    return new Pauses(attempts, isCounting, pause, pause.compareTo(longest) > 0 ? pause : longest);
  }
}
