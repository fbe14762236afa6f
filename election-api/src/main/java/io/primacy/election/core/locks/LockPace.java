package io.primacy.election.core.locks;

import io.primacy.election.Timing;
import java.util.OptionalLong;

/**
 * Decides how fast a node writes and reads lock records. This traffic shares the store, and often
 * one connection, with session renewals and with other nodes. All methods are pure functions, and
 * mutual exclusion does not depend on them.
 *
 * <p>The <em>window</em> is the total {@link #weight} of the writes that may be in flight (see
 * {@link WriteWindow}). A <em>turn</em> is a pause that a node requests from the other nodes when
 * its writes keep conflicting (see {@link LockTurns}).
 *
 * @param leaseNanos the current lease, which can be shorter than the configured lease
 */
record LockPace(Timing timing, long leaseNanos) {

  /** The weight that may be in flight before the speed of the store is known. */
  static final int INITIAL_WINDOW = 1;

  /** Enough to write all buckets of a set in one round trip. */
  static final int MAX_WINDOW = 64;

  private static final int CLAIMS_PER_WEIGHT = 25;

  /** A node asks for its turn after this many conflicts in a row. */
  private static final int STARVATION_CONFLICTS = 8;

  private static final int MAX_DOUBLINGS = 8;

  private static final long READ_DELAY_NANOS = 20_000_000;

  /**
   * Returns how many hints a waiter can ignore. Each session ahead of it must write once before the
   * waiter is first. A quarter is kept in reserve, because one hint can stand for several writes.
   */
  static int skippableHints(int sessionsAhead) {
    return Math.max(0, sessionsAhead - 1) * 3 / 4;
  }

  /**
   * Returns how long a waiter may delay the read for a skipped hint, in case no more hints come.
   */
  static long readDelayNanos(int sessionsAhead) {
    return skippableHints(sessionsAhead) * READ_DELAY_NANOS;
  }

  /**
   * Returns whether a request claims all its buckets in one round trip. Two such requests can block
   * each other for a moment, so each must have the time to let the other one back off.
   */
  static boolean claimsAllAtOnce(Timing timing, long waitNanos) {
    return waitNanos >= timing.callTimeout().toNanos();
  }

  /**
   * Returns a wait that is usually enough for a request whose writes are sequential. A bucket takes
   * two writes when it is first used, and renewals take up to half of the time.
   */
  static long sufficientWaitNanos(int buckets, long roundTripNanos) {
    return 4L * buckets * roundTripNanos;
  }

  /** Returns how much of the window a write takes. A large record counts as several small ones. */
  static int weight(int claims) {
    return 1 + claims / CLAIMS_PER_WEIGHT;
  }

  /**
   * Returns the weight that may be in flight now, which is 0 while a renewal is overdue or after a
   * slow renewal. The duration of the last renewal also caps the result, because the store may have
   * slowed down since the last lock write.
   */
  int allowance(int window, long remainingNanos, long lastRenewalNanos) {
    long tolerated = slackNanos() / 4;
    boolean isAtRisk = remainingNanos <= slackNanos() - tolerated || lastRenewalNanos >= tolerated;
    return isAtRisk ? 0 : Math.min(window, affordableWindow(lastRenewalNanos));
  }

  /**
   * Returns the new window size after a write has completed.
   *
   * @param weightInFlight the total weight in flight when that write was sent, including the write
   *     itself
   */
  int nextWindow(int previousWindow, int weightInFlight, long roundTripNanos) {
    return Math.min(2 * previousWindow, affordableWindow(roundTripNanos / weightInFlight));
  }

  /**
   * Returns the largest window whose writes delay a renewal by at most 1/8 of its time budget, even
   * if the store executes them one by one.
   */
  private int affordableWindow(long writeNanos) {
    return (int) Math.max(1, Math.min(MAX_WINDOW, slackNanos() / 8 / Math.max(1, writeNanos)));
  }

  /** Returns how long a renewal can take before the lease expires. */
  private long slackNanos() {
    double interval = (double) timing.renewEvery().toNanos() / timing.lease().toNanos();
    return (long) (leaseNanos * (1 - Math.max(0.25, interval)));
  }

  /**
   * Returns whether a node has had so many conflicts that it ignores other nodes' pause requests.
   */
  static boolean isStarving(int conflicts) {
    return conflicts >= STARVATION_CONFLICTS;
  }

  /**
   * Returns whether a node may request a turn now. The request is itself a conditional write, which
   * a distant node loses as long as nearby nodes keep requesting turns. So once a run of turn
   * requests has lasted a call timeout, nodes whose conflicts began only recently leave a
   * {@linkplain #endsRun gap}.
   *
   * @param losingNanos how long all writes of this node have conflicted
   * @param runNanos the time since the first request of the current run
   * @param silentNanos the time since the last request by any node
   */
  static boolean mayRequestTurn(Timing timing, long losingNanos, long runNanos, long silentNanos) {
    return runNanos < timing.callTimeout().toNanos()
        || endsRun(timing, Math.max(losingNanos, silentNanos));
  }

  /** Returns whether a gap between two turn requests is long enough for a distant node to ask. */
  static boolean endsRun(Timing timing, long gapNanos) {
    return gapNanos >= timing.callTimeout().toNanos() / 2;
  }

  /**
   * Returns the pause to request from the other nodes now, if any. The pause starts at four round
   * trips, and doubles while it does not help, because a hint can be much slower than a write.
   *
   * @param conflicts the number of consecutive conflicts
   */
  static OptionalLong turnNanos(int conflicts, long roundTripNanos) {
    return isStarving(conflicts) && conflicts % STARVATION_CONFLICTS == 0
        ? OptionalLong.of(
            roundTripNanos << Math.min(MAX_DOUBLINGS, 1 + conflicts / STARVATION_CONFLICTS))
        : OptionalLong.empty();
  }
}
