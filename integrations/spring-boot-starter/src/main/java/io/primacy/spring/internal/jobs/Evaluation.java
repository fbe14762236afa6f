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
 * Makes one decision of {@link JobRules}, and collects the log messages that explain it. This class
 * handles what can happen to any job: a wrong clock, an unfinished run and a recovered store. The
 * subclasses know when their kind of schedule is due.
 */
abstract sealed class Evaluation permits IntervalEvaluation, CronEvaluation {

  /** Clock skew between two instances that is tolerated without a warning. */
  static final long CLOCK_TOLERANCE = Duration.ofMinutes(1).toMillis();

  /** The time of a store recovery comes from another clock, which may be this far behind. */
  static final long RECOVERY_TOLERANCE = Duration.ofSeconds(10).toMillis();

  static final String DELAYED =
      "its previous run, a slow start of the leader, a busy scheduler or the store delayed it.";

  /*
   * The message names both causes, because the store does not show whether a run was still waiting
   * for a thread when the leadership ended.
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

  /* Up to this time, another leader may have begun runs that the store has lost. */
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
            .orElse(0L);
  }

  /** Decides for a job without a record. */
  abstract Decision decideFirstRun();

  /** Decides for a job whose last run needs no more attention. */
  abstract Decision decideNextRun(JobRun last);

  /**
   * Decides when to repeat an unfinished run.
   *
   * @param description says which run did not end
   */
  abstract Decision decideRepetition(JobRun unfinished, String description);

  /** Returns the due times after one instant, up to and including another. */
  abstract Times dueTimes(long after, long until);

  /** Returns how far in the future a job can be settled although the clocks agree. */
  abstract long maxSettledAhead();

  /**
   * Returns whether a record from a faster clock shows the very run that is due next by this clock,
   * so that starting over from the current time would repeat it.
   */
  abstract boolean hasBegunNextRun(JobRun run);

  /**
   * Decides for a job that has a record.
   *
   * @param remembered whether the run comes from this process's memory instead of the store
   */
  final Decision decideAfter(JobRun last, boolean remembered) {
    JobRun run = correctFutureDate(last);
    if (isRunning(run) && (run.token() != moment.token() || run.interrupted())) {
      return decideAfterUnfinished(run);
    }
    if (isRunning(run) && !remembered) {
      // The store recorded the start, but the reply was lost, so the method was never called.
      return start(run.result(), run.missed(), run.settledAt());
    }
    return decideNextRun(run);
  }

  private JobRun correctFutureDate(JobRun run) {
    if (run.settledAt() <= now + maxSettledAhead() + CLOCK_TOLERANCE) {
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
    return keepsDate ? run : rules.settle(run, 0, now);
  }

  private Decision decideAfterUnfinished(JobRun run) {
    String description =
        "The run that began at "
            + time(run.startedAt())
            + " on "
            + run.node()
            + " did not end"
            + (run.interrupted() ? ", because it was interrupted when that leadership ended" : "");
    if (uncertainUntil > 0 && run.startedAt() <= uncertainUntil) {
      warn(
          description
              + ", as far as the store knows. It is not repeated: "
              + describeRecovery()
              + ", and may have lost its outcome or a repeated run. Check what it has done.");
    } else if (rules.repeatsUnfinished() && run.result() == Result.RUNNING) {
      return decideRepetition(run, description);
    } else {
      warn(description + ", and is not repeated. Check what it has done.");
    }
    return decideNextRun(withResult(run, Result.UNFINISHED, run.tookMillis(), run.interrupted()));
  }

  /** Starts the repetition of an unfinished run, which replaces the runs due up to a time. */
  final Decision repeat(JobRun unfinished, long replacesUntil) {
    long settledAt = Math.max(unfinished.settledAt(), replacesUntil);
    Times missed = dueTimes(unfinished.settledAt(), settledAt);
    long count = rules.scheduleChanged(unfinished) ? 0 : missed.count();
    if (count > 0) {
      warn(missed.missed() + ": " + NOT_STARTED);
    }
    return start(Result.REPEATING, unfinished.missed() + count, settledAt);
  }

  /** Skips the runs that may have happened although a recovered store has no record of them. */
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

  final JobRun neverRun(long settledAt) {
    return rules.settle(
        new JobRun(moment.node(), moment.token(), 0, Result.WAITING, 0, 0, 0), 0, settledAt);
  }

  final Decision start(Result result, long missed, long settledAt) {
    JobRun run = new JobRun(moment.node(), moment.token(), now, result, 0, missed, 0);
    return new Decision(Optional.of(rules.settle(run, 0, settledAt)), true, now, notices);
  }

  final Decision waitUntil(JobRun run, long at) {
    return new Decision(Optional.of(run), false, at, notices);
  }

  final void warn(String text) {
    notices.add(new Notice(true, text));
  }

  final void inform(String text) {
    notices.add(new Notice(false, text));
  }
}
