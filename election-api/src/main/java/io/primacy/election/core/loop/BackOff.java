package io.primacy.election.core.loop;

import io.primacy.election.Candidacy;
import io.primacy.election.Timing;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a node from leading for a while. After a step-down, it waits for the requested cool-down.
 * After a failure of its contender, it backs off exponentially, from one renewal interval up to one
 * minute.
 */
public final class BackOff {

  private static final long LONGEST = TimeUnit.MINUTES.toNanos(1);
  private static final int MAX_DOUBLINGS = 16;

  private final Timing timing;
  private int failures;
  private long failureUntil;
  private boolean coolsDown;
  private long coolDownUntil;

  public BackOff(Timing timing) {
    this.timing = timing;
  }

  public void failed(long now) {
    failures++;
    restart(now);
  }

  /** Restarts the current back-off period, without counting another failure. */
  public void restart(long now) {
    if (failures > 0) {
      long first = timing.renewEvery().toNanos();
      failureUntil = now + Math.min(LONGEST, first << Math.min(failures - 1, MAX_DOUBLINGS));
    }
  }

  /** Clears the failures, which ends the back-off but not a cool-down. */
  public void reset() {
    failures = 0;
  }

  /** Extends the cool-down to this length, if it is not longer already. */
  public void coolDown(long now, long nanos) {
    if (nanos > 0 && !(isCoolingDown(now) && coolDownUntil - now > nanos)) {
      coolDownUntil = now + nanos;
      coolsDown = true;
    }
  }

  /** Returns the candidacy, made ineligible while a back-off or cool-down lasts. */
  public Candidacy apply(Candidacy wanted, long now) {
    return backsOff(now) || isCoolingDown(now) ? wanted.withEligible(false) : wanted;
  }

  /** Returns the earlier of {@code time} and the end of the back-off or cool-down. */
  public long earlier(long time, long now) {
    long earliest = backsOff(now) ? Timer.earlier(time, failureUntil) : time;
    return isCoolingDown(now) ? Timer.earlier(earliest, coolDownUntil) : earliest;
  }

  /** Ends the back-off and the cool-down now. */
  public void end() {
    failures = 0;
    coolsDown = false;
  }

  /** Returns the nanoseconds until the node may lead again; 0 if it may. */
  public long remaining(long now) {
    return Math.max(
        backsOff(now) ? failureUntil - now : 0, isCoolingDown(now) ? coolDownUntil - now : 0);
  }

  private boolean backsOff(long now) {
    return failures > 0 && now - failureUntil < 0;
  }

  private boolean isCoolingDown(long now) {
    return coolsDown && now - coolDownUntil < 0;
  }
}
