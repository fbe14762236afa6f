package io.primacy.election.tck.internal.cluster;

import java.time.Duration;

/**
 * The pauses between a client's connection attempts. They are sums of scheduled intervals rather
 * than clock readings, so a slow or paused machine does not make them longer.
 *
 * @param attempts how often the client has tried to connect
 * @param isCounting whether an attempt was seen, which shows that the harness counts them
 */
record Pauses(long attempts, boolean isCounting, Duration present, Duration longest) {

  static final Pauses NONE = after(0);

  /** The state at the start of an outage. */
  static Pauses after(long attempts) {
    return new Pauses(attempts, false, Duration.ZERO, Duration.ZERO);
  }

  /** The state after at least one more interval. */
  Pauses next(Duration interval, long attemptsNow) {
    if (attemptsNow != attempts) {
      return new Pauses(attemptsNow, true, Duration.ZERO, longest);
    }
    Duration pause = isCounting ? present.plus(interval) : Duration.ZERO;
    return new Pauses(attempts, isCounting, pause, pause.compareTo(longest) > 0 ? pause : longest);
  }
}
