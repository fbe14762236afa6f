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

  private static final long MAX_BACKOFF_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int MAX_DOUBLINGS = 16;

  private final Timing timing;
  private int failures;
  private long backOffUntil;
  private boolean hasCoolDown;
  private long coolDownUntil;

  public BackOff(Timing timing) {
    this.timing = timing;
  }

  public void recordFailure(long now) {
    failures++;
    restart(now);
  }

  /** Restarts the current back-off period, without counting another failure. */
  public void restart(long now) {
    if (failures > 0) {
      long initialNanos = timing.renewEvery().toNanos();
      backOffUntil =
          now + Math.min(MAX_BACKOFF_NANOS, initialNanos << Math.min(failures - 1, MAX_DOUBLINGS));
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
      hasCoolDown = true;
    }
  }

  /** Returns the candidacy, made ineligible while a back-off or cool-down lasts. */
  public Candidacy apply(Candidacy wanted, long now) {
    return isBackingOff(now) || isCoolingDown(now) ? wanted.withEligible(false) : wanted;
  }

  /** Returns the earlier of {@code time} and the end of the back-off or cool-down. */
  public long earlier(long time, long now) {
    long earliest = isBackingOff(now) ? Timer.earlier(time, backOffUntil) : time;
    return isCoolingDown(now) ? Timer.earlier(earliest, coolDownUntil) : earliest;
  }

  /** Ends the back-off and the cool-down now. */
  public void end() {
    failures = 0;
    hasCoolDown = false;
  }

  /** Returns the nanoseconds until the node may lead again; 0 if it may. */
  public long remainingNanos(long now) {
    return Math.max(
        isBackingOff(now) ? backOffUntil - now : 0, isCoolingDown(now) ? coolDownUntil - now : 0);
  }

  private boolean isBackingOff(long now) {
    return failures > 0 && now - backOffUntil < 0;
  }

  private boolean isCoolingDown(long now) {
    return hasCoolDown && now - coolDownUntil < 0;
  }
}
