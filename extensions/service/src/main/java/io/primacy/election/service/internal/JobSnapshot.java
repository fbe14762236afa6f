package io.primacy.election.service.internal;

import io.primacy.election.FencingToken;
import io.primacy.election.JobRun;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A scheduled job, as its record shows it.
 *
 * @param leading the token of the live leader, if there is one
 * @param isRetired whether the job's election is retired
 */
public record JobSnapshot(
    String name, JobRun run, Optional<FencingToken> leading, boolean isRetired, Instant readAt) {

  /**
   * How late a run may be before it is overdue. Allows for a failover, a busy scheduler and clock
   * skew.
   */
  private static final Duration TOLERANCE = Duration.ofMinutes(1);

  /**
   * Returns the result of the last run. A run whose leadership has ended counts as unfinished,
   * although the store still shows it as running.
   */
  public JobRun.Result result() {
    boolean abandoned =
        isRunning(run.result()) && leading.filter(token -> token.value() == run.token()).isEmpty();
    return run.interrupted() || abandoned ? JobRun.Result.UNFINISHED : run.result();
  }

  public Optional<Instant> lastRun() {
    return run.result() == JobRun.Result.WAITING
        ? Optional.empty()
        : Optional.of(StoredTime.instant(run.startedAt()));
  }

  /**
   * Returns when the next run is due. Empty if the election is retired, if no time is recorded, or
   * if a fixed delay begins only when the current run ends.
   */
  public Optional<Instant> nextRun() {
    return isRetired
            || run.nextAt() == 0
            || (isRunning(result()) && run.schedule().startsWith("delay-"))
        ? Optional.empty()
        : Optional.of(StoredTime.instant(run.nextAt()));
  }

  /**
   * Returns whether the job has been removed from the application, or its election is retired. A
   * leader that has a rate, delay or cron job always records its next run, so a record without that
   * time belongs to a removed job.
   */
  public boolean isRemoved() {
    return isRetired
        || (run.nextAt() == 0
            && run.settledAt() > 0
            && run.schedule().matches("(rate|delay|cron)-.*"));
  }

  public boolean isOverdue() {
    return nextRun().filter(next -> next.plus(TOLERANCE).isBefore(readAt)).isPresent();
  }

  /**
   * Returns any problem that needs an operator's attention, worded as the end of a sentence about
   * the job.
   */
  public Optional<String> problem() {
    if (isRemoved()) {
      return Optional.empty();
    }
    if (isOverdue()) {
      return Optional.of(
          isRunning(result()) ? "is overdue, because it is still running" : "is overdue");
    }
    return switch (result()) {
      case FAILED -> Optional.of("failed in its last run");
      case UNFINISHED -> Optional.of("did not finish its last run");
      default -> Optional.empty();
    };
  }

  private static boolean isRunning(JobRun.Result result) {
    return result == JobRun.Result.RUNNING || result == JobRun.Result.REPEATING;
  }
}
