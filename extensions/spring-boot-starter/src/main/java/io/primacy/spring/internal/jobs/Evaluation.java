package io.primacy.spring.internal.jobs;

import static io.primacy.spring.internal.jobs.JobRules.isRunning;
import static io.primacy.spring.internal.jobs.JobRules.time;
import static io.primacy.spring.internal.jobs.JobRules.withResult;

import io.primacy.election.JobRun;
import io.primacy.election.JobRun.Result;
import io.primacy.spring.internal.jobs.JobRules.Decision;
import io.primacy.spring.internal.jobs.JobRules.Moment;
import io.primacy.spring.internal.jobs.JobRules.Notice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides once whether the leader runs a periodic job now, and collects the log messages that
 * explain the decision. {@link JobRules} creates an instance for each decision. All times and
 * durations are in milliseconds.
 *
 * <p>A new leader cannot simply start a timer, because the timer does not know which runs the
 * former leader has started. So the store has a record of each job's last run, a {@link JobRun}.
 * The job is <em>settled</em> up to the time {@link JobRun#settledAt}: every run that was due by
 * then has been started or counted as missed. Only later runs can still be due.
 *
 * <p>For example, an hourly cron job is settled up to 09:00, and no instance leads from 09:30 to
 * 11:20. The new leader finds that runs were due at 10:00 and 11:00. By default, the leader counts
 * both as missed, settles the job up to 11:20, and waits until 12:00.
 *
 * <p>The subclasses make that calculation for their kind of schedule. This class handles the cases
 * in which the record cannot be taken at its word:
 *
 * <ul>
 *   <li>A wrong clock has settled the job up to a future time, which would suspend the job.
 *   <li>The record shows a run in progress, but the run is <em>unfinished</em>: an earlier
 *       leadership never recorded its end, as after a crash, or Primacy has interrupted the run.
 *   <li>The store was <em>recovered</em> after it lost writes. The unsettled runs that were due
 *       before the recovery are <em>uncertain</em>: they may have happened although no record shows
 *       them.
 * </ul>
 */
abstract sealed class Evaluation permits IntervalEvaluation, CronEvaluation {

  /** Clock skew between two instances that is tolerated without a warning. */
  static final long CLOCK_TOLERANCE = Duration.ofMinutes(1).toMillis();

  /** Another machine's clock dates a recovery of the store. That clock may be this far behind. */
  static final long RECOVERY_TOLERANCE = Duration.ofSeconds(10).toMillis();

  private static final long NEVER_RECOVERED = 0;

  static final String DELAYED =
      "its previous run, a slow start of the leader, a busy scheduler or the store delayed it.";

  /*
   * The message names two causes, because the store cannot tell them apart. No record shows whether
   * a run was still waiting for a thread when the leadership ended.
   */
  static final String NOT_STARTED =
      "no instance led, or a former leader did not start it, for example because its scheduler was"
          + " busy.";

  /** Consecutive times at which a job was due. */
  record Times(long count, long first) {

    @Override
    public String toString() {
      return count == 1 ? "at " + time(first) : count + " times since " + time(first);
    }

    String missed() {
      return "It has missed " + (count == 1 ? "its run " : "") + this;
    }
  }

  final JobRules rules;
  final Moment moment;
  final long now;
  final long leadingSince;

  /*
   * Up to this time, another leader may have begun runs whose records the store has lost. The value
   * is NEVER_RECOVERED if no recovery may have lost any.
   */
  final long uncertainUntil;

  private final List<Notice> notices = new ArrayList<>();

  Evaluation(JobRules rules, Moment moment) {
    this.rules = rules;
    this.moment = moment;
    this.now = moment.now();
    this.leadingSince = now - moment.leadingFor();
    this.uncertainUntil =
        moment
            .recoveredAt()
            .map(at -> Math.min(leadingSince, at.toEpochMilli() + RECOVERY_TOLERANCE))
            .orElse(NEVER_RECOVERED);
  }

  /** Decides for a job without a record. */
  abstract Decision decideFirstRun();

  /** Decides when the next regular run starts. The last run does not have to be repeated. */
  abstract Decision decideNextRun(JobRun last);

  /**
   * Decides when to repeat an unfinished run.
   *
   * @param description says which run did not end
   */
  abstract Decision decideRepetition(JobRun unfinished, String description);

  /** Returns the due times after one instant, up to and including another. */
  abstract Times dueTimes(long after, long until);

  /**
   * Returns how far {@link JobRun#settledAt} can lie in the future without any clock being wrong.
   * For example, a job with an initial delay of 60 minutes and a period of 10 minutes starts out
   * settled 50 minutes ahead. The first run is then due one period later, like every other run.
   */
  abstract long maxSettledAhead();

  /**
   * Returns whether a leader with a fast clock has already begun the run that is due next by this
   * instance's clock. For example, the record shows the run of 10:00, and this clock shows 09:55.
   * Calculating the next run from 09:55 would start the run of 10:00 a second time.
   */
  abstract boolean hasBegunNextRun(JobRun run);

  /**
   * Decides for a job that has a record.
   *
   * @param remembered whether the run comes from this process's memory instead of the store
   */
  final Decision decideAfter(JobRun last, boolean remembered) {
    JobRun run = correctFutureDate(last);
    boolean isFromOtherLeadership = run.token() != moment.token();
    boolean isUnfinished = isRunning(run) && (isFromOtherLeadership || run.interrupted());
    if (isUnfinished) {
      return decideAfterUnfinished(run);
    }
    // This leadership has stored the start of a run, but does not remember the run. So the store's
    // reply was lost, and the job's method was never called.
    boolean wasReplyLost = isRunning(run) && !remembered;
    if (wasReplyLost) {
      return start(run.result(), run.missed(), run.settledAt());
    }
    return decideNextRun(run);
  }

  private JobRun correctFutureDate(JobRun run) {
    long latestPlausibleDate = now + maxSettledAhead() + CLOCK_TOLERANCE;
    if (run.settledAt() <= latestPlausibleDate) {
      return run;
    }
    boolean keepsDate = hasBegunNextRun(run);
    warn(
        "Its last run is dated "
            + time(run.settledAt())
            + ", which is in the future: the clock of this instance or of "
            + run.node()
            + " is wrong. "
            + (keepsDate
                ? "That run is not started again when this clock reaches its time."
                : "The next run is calculated from the current time."));
    return keepsDate ? run : rules.settle(run, /* moreMissed= */ 0, now);
  }

  private Decision decideAfterUnfinished(JobRun run) {
    String description =
        "The run that began at "
            + time(run.startedAt())
            + " on "
            + run.node()
            + " did not end"
            + (run.interrupted() ? ", because it was interrupted when that leadership ended" : "");
    boolean isOutcomeUncertain =
        uncertainUntil > NEVER_RECOVERED && run.startedAt() <= uncertainUntil;
    // A run is repeated only once. The result of a repetition is REPEATING instead of RUNNING.
    boolean mayRepeat = rules.repeatsUnfinished() && run.result() == Result.RUNNING;
    if (isOutcomeUncertain) {
      warn(
          description
              + ", as far as the store knows. It is not repeated: "
              + describeRecovery()
              + ", and may have lost its outcome or a repeated run. Check what it has done.");
    } else if (mayRepeat) {
      return decideRepetition(run, description);
    } else {
      warn(description + ", and is not repeated. Check what it has done.");
    }
    return decideNextRun(withResult(run, Result.UNFINISHED, run.tookMillis(), run.interrupted()));
  }

  /**
   * Starts the repetition of an unfinished run.
   *
   * @param replacesUntil the repetition replaces the regular runs that were due up to this time.
   *     Those runs count as missed, unless the schedule has changed
   */
  final Decision repeat(JobRun unfinished, long replacesUntil) {
    long settledAt = Math.max(unfinished.settledAt(), replacesUntil);
    Times missed = dueTimes(unfinished.settledAt(), settledAt);
    long count = rules.scheduleChanged(unfinished) ? 0 : missed.count();
    if (count > 0) {
      warn(missed.missed() + ": " + NOT_STARTED);
    }
    return start(Result.REPEATING, unfinished.missed() + count, settledAt);
  }

  /** Counts the uncertain runs as missed, so that none of them runs a second time. */
  final JobRun skipUncertain(JobRun run) {
    Times uncertain = dueTimes(run.settledAt(), uncertainUntil);
    if (uncertain.count() == 0) {
      return run;
    }
    warn(
        "It was due "
            + uncertain
            + ", and may have run: "
            + describeRecovery()
            + ", and may have lost the record. There is no catch-up run. Check whether it ran.");
    return rules.settle(run, uncertain.count(), uncertainUntil);
  }

  final String describeRecovery() {
    return "the store was recovered at " + moment.recoveredAt().orElseThrow();
  }

  /** Returns the first record of a job, whose first run is calculated from {@code settledAt}. */
  final JobRun neverRun(long settledAt) {
    JobRun run =
        new JobRun(
            moment.node(),
            moment.token(),
            /* startedAt= */ 0,
            Result.WAITING,
            /* tookMillis= */ 0,
            /* missed= */ 0,
            /* settledAt= */ 0);
    return rules.settle(run, /* moreMissed= */ 0, settledAt);
  }

  /**
   * Returns the decision to run the job now.
   *
   * @param missed the job's total number of missed runs
   */
  final Decision start(Result result, long missed, long settledAt) {
    JobRun run =
        new JobRun(
            moment.node(),
            moment.token(),
            /* startedAt= */ now,
            result,
            /* tookMillis= */ 0,
            missed,
            /* settledAt= */ 0);
    JobRun settled = rules.settle(run, /* moreMissed= */ 0, settledAt);
    return new Decision(Optional.of(settled), /* runs= */ true, /* nextAt= */ now, notices);
  }

  final Decision waitUntil(JobRun run, long at) {
    return new Decision(Optional.of(run), /* runs= */ false, /* nextAt= */ at, notices);
  }

  final void warn(String text) {
    notices.add(new Notice(/* warning= */ true, text));
  }

  final void inform(String text) {
    notices.add(new Notice(/* warning= */ false, text));
  }
}
