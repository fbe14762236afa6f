package io.primacy.election.node.supervise;

import io.primacy.election.node.config.WatchdogConfig.Restarts;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * Decides when a dead process is restarted: with exponential backoff, and at most a configured
 * number of times within a period. Used by the supervising thread only. All times are in
 * nanoseconds on the same monotonic clock.
 */
final class RestartPlan {

  private final Restarts limits;
  private final ArrayDeque<Long> restarts = new ArrayDeque<>();
  private Duration nextDelay;

  RestartPlan(Restarts limits) {
    this.limits = limits;
    this.nextDelay = limits.firstPause();
  }

  /** Returns the delay before the next start, or empty if the process died too often. */
  Optional<Duration> delayBeforeRestart(long started, long died) {
    long window = limits.within().toNanos();
    while (!restarts.isEmpty() && died - restarts.peek() >= window) {
      restarts.remove();
    }
    if (restarts.size() >= limits.maxRestarts()) {
      return Optional.empty();
    }
    restarts.add(died);
    // A process that ran for the whole period resets the backoff.
    if (died - started >= window) {
      nextDelay = limits.firstPause();
    }
    Duration delay = nextDelay;
    Duration doubled = nextDelay.multipliedBy(2);
    nextDelay = doubled.compareTo(limits.longestPause()) < 0 ? doubled : limits.longestPause();
    return Optional.of(delay);
  }
}
