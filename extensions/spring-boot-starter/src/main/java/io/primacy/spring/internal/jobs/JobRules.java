package io.primacy.spring.internal.jobs;

import io.primacy.election.JobRun;
import io.primacy.election.JobRun.Result;
import io.primacy.spring.internal.jobs.JobSchedule.Every;
import io.primacy.spring.internal.methods.JobCall.Outcome;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Decides whether the leader runs a periodic job now, and what to record in the store. A pure
 * function of the last run and the time. All times and durations are in milliseconds. An {@link
 * Evaluation} for the kind of schedule makes each decision.
 *
 * <p>A job is "settled" up to a time when every run that was due by then has been started or
 * counted as missed. A run is "unfinished" if its instance crashed or Primacy interrupted it. A
 * period is "endless" if it is so long that the job is meant to run only once.
 *
 * @param makesUpMissed whether one catch-up run replaces the missed runs of a cron job
 * @param repeatsUnfinished whether an unfinished run is repeated, once
 */
record JobRules(JobSchedule schedule, boolean makesUpMissed, boolean repeatsUnfinished) {

  /**
   * The leader's situation at one moment.
   *
   * @param now its wall-clock time, like the times in a {@link JobRun}
   * @param leadingFor how long it has been both leader and in charge of this job
   * @param startedFor how long ago the application scheduled the job
   * @param afterUnrecorded whether earlier leaders may have run jobs without recording them, as the
   *     first Primacy versions did
   * @param failover how long a failover can take; a cron run that was due at most this long before
   *     this leadership began still starts
   * @param recoveredAt the time of the last recovery of the store that may have lost runs
   */
  record Moment(
      String node,
      long token,
      long now,
      long leadingFor,
      long startedFor,
      boolean afterUnrecorded,
      long failover,
      Optional<Instant> recoveredAt) {}

  /**
   * What this process last knew about the job while it was the leader.
   *
   * @param token the fencing token of that leadership
   */
  record Memory(long token, JobRun run) {}

  /**
   * The outcome of {@link JobRules#decide}.
   *
   * @param last the record that must be in the store first
   * @param runs whether to run the job once that record is stored
   * @param nextAt when the job is due, if it does not run now
   * @param notices what to log once the record is stored
   */
  record Decision(Optional<JobRun> last, boolean runs, long nextAt, List<Notice> notices) {}

  /** A log message. */
  record Notice(boolean warning, String text) {}

  Decision decide(Moment moment, Optional<JobRun> stored, Optional<Memory> memory) {
    // This process's memory overrides the store if it is from this leadership, or is newer.
    Optional<JobRun> remembered =
        memory
            .filter(local ->
                local.token() == moment.token()
                    || stored.filter(run -> isNewer(local.run(), run)).isPresent())
            .map(Memory::run);
    Evaluation evaluation =
        switch (schedule) {
          case Every every -> new IntervalEvaluation(this, every, moment);
          case JobSchedule.Cron _ -> new CronEvaluation(this, moment);
        };
    return remembered
        .or(() -> stored)
        .filter(run -> !isUndated(run))
        .map(run -> evaluation.decideAfter(run, remembered.isPresent()))
        .orElseGet(evaluation::decideFirstRun);
  }

  /**
   * Explains a decision that keeps a job with an endless period from running, where plain Spring
   * would run it after each start.
   */
  Optional<Notice> explainSkipAtStart(Moment moment, Decision decision) {
    if (!(schedule instanceof Every every && every.isEndless())
        || decision.nextAt() - moment.now() <= every.initialDelay()) {
      return Optional.empty();
    }
    JobRun run = decision.last().orElseThrow();
    String reason =
        run.result() == Result.WAITING
            ? "an earlier leader may have run it without a record"
            : "it ran at %s on %s (%s)"
                .formatted(
                    time(run.startedAt()),
                    run.node(),
                    run.result().name().toLowerCase(Locale.ROOT));
    return Optional.of(
        new Notice(
            /* warning= */ true,
            "It does not run after this start, because its period is endless and "
                + reason
                + ". It is next due at "
                + time(decision.nextAt())
                + ". To run it once more, call the method on the leader. To run it after every"
                + " start, remove 'job' from its @LeaderOnly."));
  }

  /**
   * Returns whether a record does not show when the first run is due. A job that has never run is
   * settled up to one period before its first run, and if that is before 1970, the record holds 0.
   */
  private static boolean isUndated(JobRun run) {
    return run.result() == Result.WAITING && run.settledAt() == 0;
  }

  /**
   * Returns whether the store is missing a run or its outcome, because the write failed or was
   * lost.
   */
  private static boolean isNewer(JobRun local, JobRun stored) {
    return local.token() >= stored.token()
        && local.settledAt() >= stored.settledAt()
        && (local.settledAt() > stored.settledAt() || isRunning(stored));
  }

  /**
   * Returns the record of a run that has ended. An interrupted run stays marked as running, so that
   * the next leader, whatever its Primacy version, treats it like a run whose instance crashed.
   *
   * @param returnedAt when the method returned to the scheduler
   */
  JobRun ended(JobRun run, Outcome outcome, long tookMillis, long returnedAt) {
    if (outcome == Outcome.INTERRUPTED) {
      return withResult(run, run.result(), 0, /* interrupted= */ true);
    }
    Result result = outcome == Outcome.SUCCEEDED ? Result.SUCCEEDED : Result.FAILED;
    JobRun ended = withResult(run, result, Math.max(0, tookMillis), /* interrupted= */ false);
    return countsFromEnd() ? settle(ended, 0, Math.max(0, returnedAt)) : ended;
  }

  /** Returns when the job runs next if nothing happens; in the past if it is overdue. */
  long nextAfter(JobRun run) {
    if (isUndated(run) || (countsFromEnd() && isRunning(run))) {
      return JobSchedule.NEVER;
    }
    // A standby with a newer schedule must not report a run as overdue that the leader's schedule
    // does not contain.
    return scheduleChanged(run) && run.nextAt() > 0 ? run.nextAt() : schedule.next(run.settledAt());
  }

  /**
   * Like {@link #nextAfter}, but includes the initial delay and also works before the first record.
   */
  long expectedAt(Optional<JobRun> last, long now, long startedFor) {
    if (!(schedule instanceof Every every)) {
      return schedule.next(now);
    }
    long delayed = now - startedFor + every.initialDelay();
    return last.filter(run -> !isUndated(run))
        .map(this::nextAfter)
        .map(next -> every.initialDelay() < every.period() ? Math.max(next, delayed) : next)
        .orElse(delayed);
  }

  /** Clears the next run in the record of a job that the leader's application does not define. */
  static JobRun withoutNextRun(JobRun run) {
    return new JobRun(
        run.node(),
        run.token(),
        run.startedAt(),
        run.result(),
        run.tookMillis(),
        run.missed(),
        run.settledAt(),
        run.schedule(),
        0,
        run.interrupted());
  }

  static boolean isRunning(JobRun run) {
    return run.result() == Result.RUNNING || run.result() == Result.REPEATING;
  }

  /** Returns whether the schedule is a fixed delay, which counts from the end of a run. */
  private boolean countsFromEnd() {
    return schedule instanceof Every every && every.afterEnd();
  }

  /*
   * An empty schedule is not a change, because a run that preview 2 recorded has none.
   */
  boolean scheduleChanged(JobRun run) {
    return !run.schedule().isEmpty() && !run.schedule().equals(schedule.id());
  }

  static JobRun withResult(JobRun run, Result result, long tookMillis, boolean interrupted) {
    return new JobRun(
        run.node(),
        run.token(),
        run.startedAt(),
        result,
        tookMillis,
        run.missed(),
        run.settledAt(),
        run.schedule(),
        run.nextAt(),
        interrupted);
  }

  /** Settles the job up to a time, and records the schedule that applies from then on. */
  JobRun settle(JobRun run, long moreMissed, long at) {
    long next = at == 0 ? JobSchedule.NEVER : schedule.next(at);
    return new JobRun(
        run.node(),
        run.token(),
        run.startedAt(),
        run.result(),
        run.tookMillis(),
        run.missed() + moreMissed,
        at,
        schedule.id(),
        next == JobSchedule.NEVER ? 0 : next,
        run.interrupted());
  }

  static Instant time(long millis) {
    return Instant.ofEpochMilli(millis);
  }
}
