package io.primacy.spring.internal.jobs;

import io.primacy.election.JobHistory;
import io.primacy.election.JobRun;
import io.primacy.election.Leadership;
import io.primacy.election.Timing;
import io.primacy.spring.internal.jobs.JobRules.Moment;
import java.util.Optional;

/** What a {@link Job} needs from the {@link JobRunner} of its election. */
interface JobHost {

  /**
   * The time between two checks for due jobs. It does not delay a job: each check looks this far
   * ahead.
   */
  long CHECK_INTERVAL_MILLIS = 250;

  /**
   * The input for {@link JobRules}: the leader's view of the time, and the job's stored record. The
   * job would run under the given leadership.
   */
  record Situation(Leadership leadership, Moment moment, Optional<JobRun> stored) {}

  String election();

  JobHistory history();

  Timing timing();

  /**
   * Returns the situation of a job; empty unless this instance leads and has read the store since
   * it was elected.
   *
   * @param scheduledAt when the application scheduled the job, in nanoseconds
   */
  Optional<Situation> situation(String job, long scheduledAt);
}
