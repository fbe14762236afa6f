package io.primacy.spring.internal.jobs;

import io.primacy.election.JobRun;
import io.primacy.election.JobRun.Result;
import io.primacy.election.internal.Plural;
import io.primacy.spring.internal.jobs.JobSchedule.Every;
import io.primacy.spring.internal.methods.JobCall.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Decides whether the leader runs a periodic job now, and what to record in the store. A pure
 * function of the last run and the time. All times and durations are in milliseconds.
 *
 * <p>A job is "settled" up to a time when every run that was due by then has been started or
 * counted as missed. A run is "unfinished" if its instance crashed or Primacy interrupted it. A
 * period is "endless" if it is so long that the job is meant to run only once.
 *
 * @param makesUpMissed whether one catch-up run replaces the missed runs of a cron job
 * @param repeatsUnfinished whether an unfinished run is repeated, once
 */
record JobRules(JobSchedule schedule, boolean makesUpMissed, boolean repeatsUnfinished) {

  /** Clock skew between two instances that is tolerated without a warning. */
  static final long CLOCK_TOLERANCE = Duration.ofMinutes(1).toMillis();

  /** The time of a store recovery comes from another clock, which may be this far behind. */
  static final long RECOVERY_TOLERANCE = Duration.ofSeconds(10).toMillis();

  /** A fixed-rate run that starts at most this late does not shift the following runs. */
  private static final long ON_TIME_TOLERANCE = Duration.ofSeconds(1).toMillis();

  /** The limit for counting missed runs: about a week's worth for a job that runs every minute. */
  private static final int MAX_COUNTED = 10_000;

  private static final String DELAYED =
      "its previous run, a busy scheduler or the store delayed it.";

  /*
   * The message names both causes, because the store does not show whether a run was still waiting
   * for a thread when the leadership ended.
   */
  private static final String NOT_STARTED =
      "no instance led, or a former leader did not start it, for example because its scheduler was"
          + " busy.";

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
            .filter(
                local ->
                    local.token() == moment.token()
                        || stored.filter(run -> isNewer(local.run(), run)).isPresent())
            .map(Memory::run);
    Evaluation evaluation = new Evaluation(moment);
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
            true,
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
      return withResult(run, run.result(), 0, true);
    }
    Result result = outcome == Outcome.SUCCEEDED ? Result.SUCCEEDED : Result.FAILED;
    JobRun ended = withResult(run, result, Math.max(0, tookMillis), false);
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
   * An empty schedule is not a change, because earlier Primacy versions do not record the schedule.
   */
  private boolean scheduleChanged(JobRun run) {
    return !run.schedule().isEmpty() && !run.schedule().equals(schedule.id());
  }

  private static JobRun withResult(
      JobRun run, Result result, long tookMillis, boolean interrupted) {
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
  private JobRun settle(JobRun run, long moreMissed, long at) {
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

  private static Instant time(long millis) {
    return Instant.ofEpochMilli(millis);
  }

  /** Consecutive times at which a job was due. */
  private record Times(long count, long first) {

    @Override
    public String toString() {
      return count == 1 ? "at " + time(first) : count + " times since " + time(first);
    }

    String missed() {
      return "It has missed " + (count == 1 ? "its run " : "") + this;
    }
  }

  /** Returns the due times after one instant, up to and including another. */
  private Times dueTimes(long after, long until) {
    long first = schedule.next(after);
    if (schedule instanceof Every every) {
      return new Times(Math.max(0, (until - after) / every.period()), first);
    }
    int count = 0;
    for (long at = first; at <= until && count < MAX_COUNTED; at = schedule.next(at)) {
      count++;
    }
    return new Times(count, first);
  }

  /** Makes one decision, and collects the log messages that explain it. */
  private final class Evaluation {

    private final Moment moment;
    private final long now;
    private final long leadingSince;
    private final long notBefore; // When the initial delay ends.

    /* Up to this time, another leader may have begun runs that the store has lost. */
    private final long uncertainUntil;

    private final List<Notice> notices = new ArrayList<>();

    Evaluation(Moment moment) {
      this.moment = moment;
      this.now = moment.now();
      this.leadingSince = now - moment.leadingFor();
      this.notBefore =
          schedule instanceof Every every && every.initialDelay() < every.period()
              ? now + every.initialDelay() - moment.startedFor()
              : now;
      this.uncertainUntil =
          moment
              .recoveredAt()
              .map(at -> Math.min(leadingSince, at.toEpochMilli() + RECOVERY_TOLERANCE))
              .orElse(0L);
    }

    /*
     * Decides for a job without a record. A cron time before this leadership is neither run nor
     * counted as missed, because the job may not have existed then. An initial delay of a whole period or more applies only
     * to the very first run, so the job runs even if no instance lives that long.
     */
    Decision decideFirstRun() {
      if (!(schedule instanceof Every every)) {
        return decideCron(neverRun(leadingSince));
      }
      boolean isWholePeriod = every.initialDelay() >= every.period();
      long first = isWholePeriod ? now + every.initialDelay() - moment.startedFor() : notBefore;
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
      return first <= now && !isWholePeriod
          ? start(Result.RUNNING, 0, now)
          : waitUntil(neverRun(Math.max(0, first - every.period())), first);
    }

    private JobRun neverRun(long settledAt) {
      return settle(
          new JobRun(moment.node(), moment.token(), 0, Result.WAITING, 0, 0, 0), 0, settledAt);
    }

    /**
     * Decides for a job that has a record.
     *
     * @param remembered whether the run comes from this process's memory instead of the store
     */
    Decision decideAfter(JobRun last, boolean remembered) {
      JobRun run = last;
      if (run.settledAt() > now + maxSettledAhead() + CLOCK_TOLERANCE) {
        warn(
            "Its last run is dated "
                + time(run.settledAt())
                + ", which is in the future: the clock of this instance or of "
                + run.node()
                + " is wrong. The next run is calculated from the current time.");
        run = settle(run, 0, now);
      }
      if (isRunning(run) && (run.token() != moment.token() || run.interrupted())) {
        String description =
            "The run that began at "
                + time(run.startedAt())
                + " on "
                + run.node()
                + " did not end"
                + (run.interrupted()
                    ? ", because it was interrupted when that leadership ended"
                    : "");
        if (uncertainUntil > 0 && run.startedAt() <= uncertainUntil) {
          warn(
              description
                  + ", as far as the store knows. It is not repeated: "
                  + describeRecovery()
                  + ", and may have lost its outcome or a repeated run. Check what it has"
                  + " done.");
        } else if (repeatsUnfinished && run.result() == Result.RUNNING) {
          return notBefore > now ? waitUntil(run, notBefore) : repeat(run, description);
        } else {
          warn(description + ", and is not repeated. Check what it has done.");
        }
        run = withResult(run, Result.UNFINISHED, run.tookMillis(), run.interrupted());
      } else if (isRunning(run) && !remembered) {
        // The store recorded the start, but the reply was lost, so the method was never called.
        return start(run.result(), run.missed(), run.settledAt());
      }
      return schedule instanceof Every every
          ? decideInterval(every, skipUncertain(run))
          : decideCron(skipUncertain(adoptSchedule(run)));
    }

    /** Returns how far in the future a job can be settled because of a long initial delay. */
    private long maxSettledAhead() {
      return schedule instanceof Every every
          ? Math.max(0, every.initialDelay() - every.period())
          : 0;
    }

    /*
     * Repeats an unfinished run. The repetition also replaces missed runs, but a cron run that is
     * still on time starts afterwards.
     */
    private Decision repeat(JobRun unfinished, String description) {
      warn(description + ". It is repeated now.");
      boolean isCron = !(schedule instanceof Every);
      JobRun run = isCron ? adoptSchedule(unfinished) : unfinished;
      long settledAt = Math.max(run.settledAt(), isCron ? Math.min(now, nextOnTime(run) - 1) : now);
      Times missed = dueTimes(run.settledAt(), settledAt);
      long count = scheduleChanged(run) ? 0 : missed.count();
      if (count > 0) {
        warn(missed.missed() + ": " + NOT_STARTED);
      }
      return start(Result.REPEATING, run.missed() + count, settledAt);
    }

    /** Skips the runs that may have happened although a recovered store has no record of them. */
    private JobRun skipUncertain(JobRun run) {
      Times uncertain = dueTimes(run.settledAt(), uncertainUntil);
      if (uncertain.count() == 0) {
        return run;
      }
      warn(
          "It was due "
              + uncertain
              + ", and may have run: "
              + describeRecovery()
              + ", and may have lost the record. There is no catch-up run. Check whether it"
              + " ran.");
      return settle(run, uncertain.count(), uncertainUntil);
    }

    private String describeRecovery() {
      return "the store was recovered at " + moment.recoveredAt().orElseThrow();
    }

    private Decision decideInterval(Every every, JobRun run) {
      long next = every.next(run.settledAt());
      if (Math.max(next, notBefore) > now) {
        // A leader without this job has cleared its next run (see RemovedJobs), so restore that
        // time.
        boolean wasRemoved = run.nextAt() == 0 && !run.schedule().isEmpty();
        return waitUntil(
            wasRemoved ? settle(run, 0, run.settledAt()) : run, Math.max(next, notBefore));
      }
      // A shortened period does not apply retroactively.
      long due = scheduleChanged(run) ? Math.max(next, Math.min(run.nextAt(), leadingSince)) : next;
      long missed = (now - due) / every.period();
      if (due <= leadingSince || missed > 0) {
        notices.add(
            new Notice(
                missed > 0,
                "It runs now. It was due at "
                    + time(due)
                    + (due <= leadingSince
                        ? ", when this instance did not lead yet."
                        : ", but " + DELAYED)
                    + (missed > 0
                        ? " Since then, it has missed " + Plural.of(missed, "more run") + "."
                        : "")));
      }
      return start(
          Result.RUNNING, run.missed() + missed, now - next <= ON_TIME_TOLERANCE ? next : now);
    }

    /*
     * A new schedule applies from the start of this leadership. A missed time that is in both the
     * old and the new schedule stays due.
     */
    private JobRun adoptSchedule(JobRun run) {
      if (!scheduleChanged(run)) {
        return run;
      }
      long former = run.nextAt();
      boolean wasDue = former > 0 && former <= leadingSince;
      boolean isInBothSchedules = wasDue && schedule.next(former - 1) == former;
      notices.add(new Notice(false, "Its schedule has changed."));
      if (wasDue && !isInBothSchedules) {
        warn(
            "Its former schedule had a run at "
                + time(former)
                + ", when no instance led. There is no catch-up run.");
      }
      return settle(
          run, 0, Math.max(run.settledAt(), isInBothSchedules ? former - 1 : leadingSince));
    }

    /**
     * Returns the first unsettled due time that is at most one failover before this leadership
     * began.
     */
    private long nextOnTime(JobRun run) {
      return schedule.next(Math.max(run.settledAt(), leadingSince - moment.failover() - 1));
    }

    /*
     * A run that fell due during this leadership starts however late it is. If several are due, one
     * run replaces them all.
     */
    private Decision decideCron(JobRun run) {
      Times due = dueTimes(run.settledAt(), now);
      if (due.count() == 0) {
        return waitUntil(settle(run, 0, run.settledAt()), due.first());
      }
      boolean isOnTime = nextOnTime(run) <= now;
      if (!isOnTime && !makesUpMissed) {
        warn(due.missed() + ": " + NOT_STARTED);
        return waitUntil(settle(run, due.count(), now), schedule.next(now));
      }
      Times missed = new Times(due.count() - 1, due.first());
      boolean nobodyLed = due.first() <= leadingSince;
      if (!isOnTime) {
        warn("No instance led " + due + ", when it was due. It runs now instead.");
      } else if (missed.count() > 0) {
        warn(missed.missed() + ": " + (nobodyLed ? NOT_STARTED : DELAYED));
      } else if (nobodyLed) {
        notices.add(
            new Notice(false, "It runs now. It was due " + due + ", while the leader changed."));
      }
      return start(Result.RUNNING, run.missed() + missed.count(), now);
    }

    private Decision start(Result result, long missed, long settledAt) {
      JobRun run = new JobRun(moment.node(), moment.token(), now, result, 0, missed, 0);
      return new Decision(Optional.of(settle(run, 0, settledAt)), true, now, notices);
    }

    private Decision waitUntil(JobRun run, long at) {
      return new Decision(Optional.of(run), false, at, notices);
    }

    private void warn(String text) {
      notices.add(new Notice(true, text));
    }
  }
}
