package io.primacy.spring.internal.jobs;

import static io.primacy.spring.internal.jobs.JobRules.time;

import io.primacy.election.JobRun;
import io.primacy.election.JobRun.Result;
import io.primacy.spring.internal.jobs.JobRules.Decision;
import io.primacy.spring.internal.jobs.JobRules.Moment;

/** Decides for a cron job. A run that was due while nobody led is normally left out. */
final class CronEvaluation extends Evaluation {

  /** The limit for counting missed runs: about a week's worth for a job that runs every minute. */
  private static final int MAX_COUNTED = 10_000;

  private final JobSchedule schedule;

  CronEvaluation(JobRules rules, Moment moment) {
    super(rules, moment);
    this.schedule = rules.schedule();
  }

  /*
   * A time before this leadership is neither run nor counted as missed, because the job may not
   * have existed then.
   */
  @Override
  Decision decideFirstRun() {
    return runIfDue(neverRun(leadingSince));
  }

  @Override
  Decision decideNextRun(JobRun last) {
    return runIfDue(skipUncertain(adoptSchedule(last)));
  }

  /* The repetition replaces missed runs, but a run that is still on time starts afterwards. */
  @Override
  Decision decideRepetition(JobRun unfinished, String description) {
    warn(description + ". It is repeated now.");
    JobRun run = adoptSchedule(unfinished);
    return repeat(run, Math.min(now, nextOnTime(run) - 1));
  }

  @Override
  Times dueTimes(long after, long until) {
    long first = schedule.next(after);
    int count = 0;
    for (long at = first; at <= until && count < MAX_COUNTED; at = schedule.next(at)) {
      count++;
    }
    return new Times(count, first);
  }

  @Override
  long maxSettledAhead() {
    return 0;
  }

  /* A date beyond the run after next is not kept, because it could suspend the job for years. */
  @Override
  boolean hasBegunNextRun(JobRun run) {
    long next = schedule.next(now);
    return next <= run.startedAt() && run.settledAt() < schedule.next(next);
  }

  /*
   * A new schedule applies from the start of this leadership. A missed time that is in both the
   * old and the new schedule stays due.
   */
  private JobRun adoptSchedule(JobRun run) {
    if (!rules.scheduleChanged(run)) {
      return run;
    }
    long former = run.nextAt();
    boolean wasDue = former > 0 && former <= leadingSince;
    boolean isInBothSchedules = wasDue && schedule.next(former - 1) == former;
    inform("Its schedule has changed.");
    if (wasDue && !isInBothSchedules) {
      warn(
          "Its former schedule had a run at "
              + time(former)
              + ", when no instance led. There is no catch-up run.");
    }
    return rules.settle(
        run, 0, Math.max(run.settledAt(), isInBothSchedules ? former - 1 : leadingSince));
  }

  /**
   * Returns the first unsettled due time that is at most one failover before this leadership began.
   */
  private long nextOnTime(JobRun run) {
    return schedule.next(Math.max(run.settledAt(), leadingSince - moment.failover() - 1));
  }

  /*
   * A run that fell due during this leadership starts however late it is. If several are due, one
   * run replaces them all.
   */
  private Decision runIfDue(JobRun run) {
    Times due = dueTimes(run.settledAt(), now);
    if (due.count() == 0) {
      return waitUntil(rules.settle(run, 0, run.settledAt()), due.first());
    }
    boolean isOnTime = nextOnTime(run) <= now;
    if (!isOnTime && !rules.makesUpMissed()) {
      warn(due.missed() + ": " + NOT_STARTED);
      return waitUntil(rules.settle(run, due.count(), now), schedule.next(now));
    }
    Times missed = new Times(due.count() - 1, due.first());
    boolean nobodyLed = due.first() <= leadingSince;
    if (!isOnTime) {
      warn("No instance led " + due + ", when it was due. It runs now instead.");
    } else if (missed.count() > 0) {
      warn(missed.missed() + ": " + (nobodyLed ? NOT_STARTED : DELAYED));
    } else if (nobodyLed) {
      inform("It runs now. It was due " + due + ", while the leader changed.");
    }
    return start(Result.RUNNING, run.missed() + missed.count(), now);
  }
}
