package io.primacy.election.internal.stores;

import io.primacy.election.internal.admin.Durations;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Exponential backoff with jitter for reconnecting to a store. While the store has no free
 * connection or refuses the login, each attempt adds to the problem. So each pause is twice as long
 * as the one before, up to a limit, and partly random, so that nodes that failed together do not
 * all retry at once. Confined to one thread.
 */
public final class ReconnectPause {

  /** The maximum pause including jitter, unless the first pause is already longer. */
  static final Duration MAX_PAUSE = Duration.ofSeconds(4);

  private static final int MAX_DOUBLINGS = 16;

  /* A failure that comes more than this long after the last pause resets the backoff. */
  private static final long RESET_AFTER_NANOS = Duration.ofSeconds(5).toNanos();

  private final Duration first;
  private int consecutiveFailures;
  private long pauseEndNanos;

  /**
   * @param first the length of the first pause
   */
  public ReconnectPause(Duration first) {
    this.first = Durations.capped(first);
  }

  /**
   * Begins a pause after a failure, and returns its length.
   *
   * @param now the time of a monotonic clock in nanoseconds
   * @param mayHaveLease whether this node may still have a valid lease. If so, the pause is as
   *     short as the first one, because a longer pause could cost the node a leadership
   */
  public Duration begin(long now, boolean mayHaveLease) {
    consecutiveFailures =
        consecutiveFailures > 0 && now - pauseEndNanos > RESET_AFTER_NANOS
            ? 0
            : consecutiveFailures;
    double random = ThreadLocalRandom.current().nextDouble();
    Duration pause = mayHaveLease ? first : pauseAfter(first, consecutiveFailures, random);
    consecutiveFailures = Math.min(consecutiveFailures + 1, MAX_DOUBLINGS);
    pauseEndNanos = now + pause.toNanos();
    return pause;
  }

  /*
   * Doubles the first pause per failure, and adds up to 25 % of jitter as random goes from 0 to 1.
   */
  static Duration pauseAfter(Duration first, int consecutiveFailures, double random) {
    // 4/5 of MAX_PAUSE plus 25 % of jitter is MAX_PAUSE.
    long maxBeforeJitter = Math.max(first.toNanos(), MAX_PAUSE.toNanos() * 4 / 5);
    // Unlike a shift, this saturates.
    long doubled =
        (long) Math.scalb((double) first.toNanos(), Math.min(consecutiveFailures, MAX_DOUBLINGS));
    long pause = Math.min(doubled, maxBeforeJitter);
    return Duration.ofNanos(pause + (long) (pause * random / 4));
  }
}
