package io.primacy.election;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Records when each periodic job of an election last ran, so that the next leader can keep to the
 * schedule. All nodes can read it, and only the leader writes it. See {@link LeaderElection#jobs}.
 */
public interface JobHistory {

  /** The maximum number of jobs per election whose last run the store keeps. */
  int MOST_JOBS = 150;

  /**
   * Returns the last run of each job by its name, as far as this node knows. Does not access the
   * store.
   *
   * @return empty before the first answer of the store
   */
  Optional<Map<String, JobRun>> latest();

  /**
   * Brings {@link #latest} up to date, and reads when the store was last recovered from a failover
   * or a backup. Call this at the start of each leadership: a run that was due or unfinished before
   * a recovery may have happened, although the store does not show it. A recovery does not count if
   * the leader and all other nodes reported that no write was missing.
   *
   * @return completes with the time of the last recovery, if there was one; fails with {@link
   *     ElectionException} if the store does not answer
   */
  CompletionStage<Optional<Instant>> refresh();

  /**
   * Replaces the last run of a job, if this node leads and the store still contains the expected
   * run. Record a run before starting it, so that no run goes unrecorded.
   *
   * @param leadership the leadership under which the job runs
   * @param expected the run that {@link #latest} contains; empty if there is none
   * @return completes with the run that the store contains now, which is {@code next} if it was
   *     replaced; fails with {@link ElectionException} if the leadership has ended, or if the store
   *     does not confirm the change, which can then still take effect
   */
  CompletionStage<JobRun> replace(
      Leadership leadership, String job, Optional<JobRun> expected, JobRun next);
}
