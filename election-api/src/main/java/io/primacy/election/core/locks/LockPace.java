package io.primacy.election.core.locks;

import io.primacy.election.Timing;
import java.util.OptionalLong;

/**
 * Decides how fast a node writes and reads the records of locks. They share the store, and often
 * one connection, with the renewals of its session and with other nodes. Pure functions. Exclusion
 * does not depend on them.
 *
 * @param leaseNanos the present lease, which can be shorter than the configured one
 */
record LockPace(Timing timing, long leaseNanos) {

  /** The weight that may be in flight before the speed of the store is known. */
  static final int FIRST_WINDOW = 1;

  /** Enough to write all buckets of a set in one round trip. */
  static final int LARGEST_WINDOW = 64;

  private static final int CLAIMS_PER_WEIGHT = 25;

  /** A node asks for its turn after this many conflicts in a row. */
  private static final int CONFLICTS = 8;

  private static final int MOST_DOUBLINGS = 8;

  private static final long READ_DELAY_NANOS = 20_000_000;

  /**
   * How many hints a waiter can ignore. Each session ahead of it must write once before its turn
   * comes. A quarter is kept in reserve, because one hint can stand for several writes.
   */
  static int skippableHints(int sessionsAhead) {
    return Math.max(0, sessionsAhead - 1) * 3 / 4;
  }

  /** How long a waiter can ignore a hint, which may have been the last one before its turn. */
  static long readDelayNanos(int sessionsAhead) {
    return skippableHints(sessionsAhead) * READ_DELAY_NANOS;
  }

  /**
   * Whether a request claims all its buckets in one round trip. Two such requests can block each
   * other for a moment, so each must have the time to let the other one back off.
   */
  static boolean claimsAllAtOnce(Timing timing, long waitNanos) {
    return waitNanos >= timing.callTimeout().toNanos();
  }

  /**
   * A wait that is usually enough for a request whose writes go one by one. A bucket takes two
   * writes when it is first used, and renewals take up to half of the time.
   */
  static long sufficientWaitNanos(int buckets, long roundTripNanos) {
    return 4L * buckets * roundTripNanos;
  }

  /** How much of the window a write takes. A large record counts as several small ones. */
  static int weight(int claims) {
    return 1 + claims / CLAIMS_PER_WEIGHT;
  }

  /**
   * How much may be in flight now. Nothing may while a renewal is overdue, or after a slow one. The
   * last renewal also limits the window, because the store may have slowed down since the last
   * lock.
   */
  int allowance(int window, long remainingNanos, long lastRenewalNanos) {
    long tolerated = slackNanos() / 4;
    boolean isAtRisk = remainingNanos <= slackNanos() - tolerated || lastRenewalNanos >= tolerated;
    return isAtRisk ? 0 : Math.min(window, affordable(lastRenewalNanos));
  }

  /**
   * The window after an answer.
   *
   * @param weightInFlight when the answered write was sent, including its own
   */
  int window(int before, int weightInFlight, long roundTripNanos) {
    return Math.min(2 * before, affordable(roundTripNanos / weightInFlight));
  }

  /**
   * Limits the writes in flight, so that they delay a renewal by at most 1/8 of its time budget,
   * even if the store executes them one by one.
   */
  private int affordable(long writeNanos) {
    return (int) Math.max(1, Math.min(LARGEST_WINDOW, slackNanos() / 8 / Math.max(1, writeNanos)));
  }

  /** How long a renewal can take before the lease expires. */
  private long slackNanos() {
    double interval = (double) timing.renewEvery().toNanos() / timing.lease().toNanos();
    return (long) (leaseNanos * (1 - Math.max(0.25, interval)));
  }

  /** Whether a node has lost so often that it writes even if another one has asked for a pause. */
  static boolean isStarving(int conflicts) {
    return conflicts >= CONFLICTS;
  }

  /**
   * Whether a node may ask for its turn now. Asking is a conditional write too, which a distant
   * node loses as long as near ones keep asking. So after a run of requests that has lasted a call
   * timeout, those who have only just begun to lose leave a {@linkplain #endsRun gap}.
   *
   * @param losingNanos how long this node has lost all writes
   * @param runNanos from the first request of the present run until now
   * @param silentNanos since its last request
   */
  static boolean mayAsk(Timing timing, long losingNanos, long runNanos, long silentNanos) {
    return runNanos < timing.callTimeout().toNanos()
        || endsRun(timing, Math.max(losingNanos, silentNanos));
  }

  /** Whether a gap between two requests for a turn is long enough for a distant node to ask. */
  static boolean endsRun(Timing timing, long gapNanos) {
    return gapNanos >= timing.callTimeout().toNanos() / 2;
  }

  /**
   * The pause that a node asks of the others now, if any. It begins with four round trips, and
   * doubles while it does not help, because a hint can be much slower than a write.
   *
   * @param conflicts in a row
   */
  static OptionalLong turnNanos(int conflicts, long roundTripNanos) {
    return isStarving(conflicts) && conflicts % CONFLICTS == 0
        ? OptionalLong.of(roundTripNanos << Math.min(MOST_DOUBLINGS, 1 + conflicts / CONFLICTS))
        : OptionalLong.empty();
  }
}
