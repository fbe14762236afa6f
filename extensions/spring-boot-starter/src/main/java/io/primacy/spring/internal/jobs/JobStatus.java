package io.primacy.spring.internal.jobs;

import io.primacy.election.JobRun;
import io.primacy.election.JobRun.Result;
import java.time.Duration;
import java.util.Optional;

/**
 * A snapshot of a scheduled job, for the actuator endpoint and the metrics. Times are in
 * milliseconds since 1970-01-01 UTC.
 *
 * @param stored the job's record, which describes its last run, or is a placeholder with the result
 *     {@code WAITING} before the first run; empty if there is no record, or the store has not been
 *     read yet
 * @param nextAt when the job runs next, in the past if it is overdue; {@link JobSchedule#NEVER} if
 *     there is no next run, or its time is not known yet
 * @param now the time of this snapshot
 */
public record JobStatus(String job, Optional<JobRun> stored, long nextAt, long now) {

  /** Returns the last run, if there was one. */
  public Optional<JobRun> lastRun() {
    return stored.filter(run -> run.result() != Result.WAITING);
  }

  /** Returns the time since the last run began. */
  public Optional<Duration> age() {
    return lastRun().map(run -> Duration.ofMillis(now - run.startedAt()));
  }

  /** Returns how long the last run took, if it has ended. */
  public Optional<Duration> took() {
    return lastRun()
        .filter(run -> run.result() == Result.SUCCEEDED || run.result() == Result.FAILED)
        .map(run -> Duration.ofMillis(run.tookMillis()));
  }

  /** Returns the time until the next run, if it is known; negative if the run is overdue. */
  public Optional<Duration> remaining() {
    return nextAt == JobSchedule.NEVER
        ? Optional.empty()
        : Optional.of(Duration.ofMillis(nextAt - now));
  }

  /** Returns how many due runs did not start, in total since the job was first recorded. */
  public long missed() {
    return stored.map(JobRun::missed).orElse(0L);
  }

  /**
   * Returns the last run's result. An interrupted run is unfinished, even if it is still stored as
   * running.
   */
  public Result result() {
    return stored
        .map(run -> run.interrupted() ? Result.UNFINISHED : run.result())
        .orElse(Result.WAITING);
  }
}
