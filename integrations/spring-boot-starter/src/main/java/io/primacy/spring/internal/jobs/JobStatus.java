package io.primacy.spring.internal.jobs;

import io.primacy.election.JobRun;
import io.primacy.election.JobRun.Result;
import java.time.Duration;
import java.util.Optional;

/**
 * What this instance knows about a job.
 *
 * @param last the job's record, whose result is {@code WAITING} before the first run; empty if
 *     there is no record, or the store has not been read yet
 * @param nextAt when it runs next, in the past if it is overdue; {@link JobSchedule#NEVER} if that
 *     is unknown
 * @param now the time of this snapshot
 */
public record JobStatus(String job, Optional<JobRun> last, long nextAt, long now) {

  /** Returns the last run, if there was one. */
  public Optional<JobRun> lastRun() {
    return last.filter(run -> run.result() != Result.WAITING);
  }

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

  public long missed() {
    return last.map(JobRun::missed).orElse(0L);
  }

  public Result result() {
    return last.map(run -> run.interrupted() ? Result.UNFINISHED : run.result())
        .orElse(Result.WAITING);
  }
}
