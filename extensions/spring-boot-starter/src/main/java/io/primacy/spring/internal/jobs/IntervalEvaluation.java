package io.primacy.spring.internal.jobs;

import static io.primacy.spring.internal.jobs.JobRules.time;

import io.primacy.election.JobRun;
import io.primacy.election.JobRun.Result;
import io.primacy.election.internal.text.Plural;
import io.primacy.spring.internal.jobs.JobRules.Decision;
import io.primacy.spring.internal.jobs.JobRules.Moment;
import io.primacy.spring.internal.jobs.JobSchedule.Every;
import java.time.Duration;

/** Decides for a job with a fixed rate or delay. An overdue run starts however late it is. */
final class IntervalEvaluation extends Evaluation {

  /** A fixed-rate run that starts at most this late does not shift the following runs. */
  private static final long ON_TIME_TOLERANCE = Duration.ofSeconds(1).toMillis();

  private final Every every;
  private final long initialDelayEnd;

  /*
   * An initial delay of a whole period or more applies only to the very first run, so the job runs
   * even if no instance lives that long.
   */
  private final boolean delaysOnlyFirstRun;

  private final long notBefore; // The earliest time for any later run.

  IntervalEvaluation(JobRules rules, Every every, Moment moment) {
    super(rules, moment);
    this.every = every;
    this.initialDelayEnd = now + every.initialDelay() - moment.startedFor();
    this.delaysOnlyFirstRun = every.initialDelay() >= every.period();
    this.notBefore = delaysOnlyFirstRun ? now : initialDelayEnd;
  }

  @Override
  Decision decideFirstRun() {
    long first = initialDelayEnd;
    // After leaders that kept no records, a job waits one period, unless that period is endless
    // and the job would never run. Those leaders ran such a job after each start, so one more run
    // is harmless.
    boolean afterUnrecorded = moment.afterUnrecorded() && !every.isEndless();
    long unrecordedUntil = afterUnrecorded ? now : uncertainUntil;
    if (unrecordedUntil > 0 && unrecordedUntil + every.period() > now) {
      // Running late is safer than running twice.
      first = Math.max(first, unrecordedUntil + every.period());
      warn(
          "Its first recorded run is at "
              + time(first)
              + ", and not now: "
              + (afterUnrecorded
                  ? "an earlier leader may have run it without a record."
                  : describeRecovery() + ", and may have lost an earlier run."));
    }
    return first <= now && !delaysOnlyFirstRun
        ? start(Result.RUNNING, 0, now)
        : waitUntil(neverRun(Math.max(0, first - every.period())), first);
  }

  @Override
  Decision decideNextRun(JobRun last) {
    JobRun run = skipUncertain(last);
    long next = every.next(run.settledAt());
    if (Math.max(next, notBefore) > now) {
      // A leader without this job has cleared its next run (see RemovedJobs), so restore that time.
      boolean wasRemoved = run.nextAt() == 0 && !run.schedule().isEmpty();
      // Record a new period at once, or the job would look overdue from its former time on.
      boolean hasNewPeriod = rules.scheduleChanged(run) && next > now;
      return waitUntil(
          wasRemoved || hasNewPeriod ? rules.settle(run, 0, run.settledAt()) : run,
          Math.max(next, notBefore));
    }
    // A shortened period does not apply retroactively.
    long due =
        rules.scheduleChanged(run) ? Math.max(next, Math.min(run.nextAt(), leadingSince)) : next;
    long missed = (now - due) / every.period();
    String overdue =
        "It runs now. It was due at "
            + time(due)
            + (due <= leadingSince ? ", when this instance did not lead yet." : ", but " + DELAYED);
    if (missed > 0) {
      warn(overdue + " Since then, it has missed " + Plural.of(missed, "more run") + ".");
    } else if (due <= leadingSince) {
      inform(overdue);
    }
    return start(
        Result.RUNNING, run.missed() + missed, now - next <= ON_TIME_TOLERANCE ? next : now);
  }

  @Override
  Decision decideRepetition(JobRun unfinished, String description) {
    if (notBefore > now) {
      return waitUntil(unfinished, notBefore);
    }
    warn(description + ". It is repeated now.");
    return repeat(unfinished, now);
  }

  @Override
  Times dueTimes(long after, long until) {
    return new Times(Math.max(0, (until - after) / every.period()), every.next(after));
  }

  /* A job that has never run is settled up to one period before the end of its initial delay. */
  @Override
  long maxSettledAhead() {
    return Math.max(0, every.initialDelay() - every.period());
  }

  /* Starting over repeats nothing, because the next run is then a whole period away. */
  @Override
  boolean hasBegunNextRun(JobRun run) {
    return false;
  }
}
