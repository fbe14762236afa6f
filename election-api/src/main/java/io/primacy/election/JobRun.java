package io.primacy.election;

import static java.util.Objects.requireNonNull;

/**
 * The last run of a periodic job, see {@link JobHistory}. All times are milliseconds since
 * 1970-01-01 UTC on the clock of the leader that wrote them.
 *
 * @param node the leader that began the run; if the job has never run, the leader that found it
 * @param token the fencing token of that node's leadership
 * @param startedAt when the run began; 0 if the job has never run
 * @param tookMillis how long it took; 0 until it has ended
 * @param missed how many scheduled runs no leader started on time, since the job was first recorded
 * @param settledAt the time from which the next run is calculated: that of the last run, or of the
 *     last missed run
 * @param schedule identifies the schedule of the job, so that the next leader notices a change;
 *     empty if it is not recorded
 * @param nextAt when that schedule has its next run; 0 if it is not recorded
 * @param interrupted whether the leader interrupted the run because its leadership ended. The
 *     result is still {@code RUNNING} or {@code REPEATING} then, so every release treats the run as
 *     unfinished
 */
public record JobRun(
    String node,
    long token,
    long startedAt,
    Result result,
    long tookMillis,
    long missed,
    long settledAt,
    String schedule,
    long nextAt,
    boolean interrupted) {

  /** How a run ended. */
  public enum Result {
    /** The job is known, and has never run. */
    WAITING,
    /** The run has begun and not ended. */
    RUNNING,
    /** Like {@link #RUNNING}, but this run repeats an unfinished one. */
    REPEATING,
    SUCCEEDED,
    /** The job threw an exception. */
    FAILED,
    /** The leader that ran the job failed, or lost its leadership, before the end of the run. */
    UNFINISHED,
    /** A newer release wrote a result that this one does not know. */
    OTHER
  }

  public JobRun {
    Names.requireValid("node", requireNonNull(node, "node"));
    requireNonNull(result, "result");
    requireNonNull(schedule, "schedule");
    if (token < 0 || startedAt < 0 || tookMillis < 0 || missed < 0 || settledAt < 0 || nextAt < 0) {
      throw new IllegalArgumentException("A run of a job must not contain a negative number.");
    }
  }

  /** Creates a run without a recorded schedule, which was not interrupted. */
  public JobRun(
      String node,
      long token,
      long startedAt,
      Result result,
      long tookMillis,
      long missed,
      long settledAt) {
    this(
        node,
        token,
        startedAt,
        result,
        tookMillis,
        missed,
        settledAt,
        "",
        0,
        /* interrupted= */ false);
  }
}
