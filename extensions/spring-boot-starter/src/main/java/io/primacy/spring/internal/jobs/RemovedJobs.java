package io.primacy.spring.internal.jobs;

import io.primacy.election.Elections;
import io.primacy.election.JobHistory;
import io.primacy.election.JobRun;
import io.primacy.election.Leadership;
import io.primacy.election.internal.admin.Internals;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;

/**
 * Handles scheduled jobs that were removed from the application. The store still has the time of
 * their next run, so they would be reported as overdue. Once per leadership, this class clears that
 * time for each recorded job that the leader does not define. The rest of the record is kept, in
 * case the application is rolled back.
 */
final class RemovedJobs {

  private static final Logger LOG = System.getLogger("io.primacy.spring.JobRunner");

  /**
   * The delay before the first attempt and between retries. The first attempt must wait, because an
   * instance can lead before Spring has scheduled its jobs.
   */
  private static final long DELAY_MILLIS = Duration.ofSeconds(20).toMillis();

  private final Elections elections;
  private final Leadership leadership;
  private final Supplier<List<String>> localJobs;
  private final Supplier<JobHistory> history;

  // Both confined to the thread that runs the checks.
  private @Nullable CompletableFuture<Void> attempt;
  private long dueAfter = DELAY_MILLIS;

  RemovedJobs(
      Elections elections,
      Leadership leadership,
      Supplier<List<String>> localJobs,
      Supplier<JobHistory> history) {
    this.elections = elections;
    this.leadership = leadership;
    this.localJobs = localJobs;
    this.history = history;
  }

  /** Begins an attempt if one is due. Does not wait. */
  void check(long leadingForMillis) {
    if (leadingForMillis < dueAfter || (attempt != null && !attempt.isCompletedExceptionally())) {
      return;
    }
    boolean isFirst = attempt == null;
    dueAfter = leadingForMillis + DELAY_MILLIS;
    // Reads the record directly, because an application without jobs does not watch it.
    attempt =
        Internals.administration(elections)
            .jobs(leadership.election())
            .thenCompose(this::unscheduleRemoved)
            .whenComplete((_, failure) -> {
              // If this instance has jobs, JobRunner already logs the same failure.
              if (failure != null && isFirst && localJobs.get().isEmpty() && leadership.isHeld()) {
                LOG.log(
                    Level.INFO,
                    "Cannot check yet whether jobs of {0} were removed. Primacy keeps trying. {1}",
                    leadership.election(),
                    NestedExceptionUtils.getMostSpecificCause(failure).getMessage());
              }
            })
            .toCompletableFuture();
  }

  private CompletableFuture<Void> unscheduleRemoved(Map<String, JobRun> stored) {
    List<String> localNames = localJobs.get();
    return CompletableFuture.allOf(
        stored.entrySet().stream()
            .filter(job -> job.getValue().nextAt() > 0 && !localNames.contains(job.getKey()))
            .map(job -> unschedule(job.getKey(), job.getValue()))
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Void> unschedule(String job, JobRun last) {
    JobRun unscheduled = JobRules.withoutNextRun(last);
    return history
        .get()
        .replace(leadership, job, Optional.of(last), unscheduled)
        .thenAccept(stored -> {
          if (stored.equals(unscheduled)) {
            LOG.log(
                Level.INFO,
                "Job {0} of {1}: This instance does not have it, so no further run is expected. Its last run stays in the store.",
                job,
                leadership.election());
          }
        })
        .toCompletableFuture();
  }
}
