package io.primacy.spring.internal.jobs;

import io.primacy.election.ElectionException;
import io.primacy.election.JobRun;
import io.primacy.election.Leadership;
import io.primacy.election.spi.TimeSource;
import io.primacy.spring.internal.jobs.JobHost.Situation;
import io.primacy.spring.internal.jobs.JobRules.Decision;
import io.primacy.spring.internal.jobs.JobRules.Memory;
import io.primacy.spring.internal.methods.JobCall;
import io.primacy.spring.internal.methods.JobCall.Outcome;
import io.primacy.spring.internal.methods.LeaderMethods;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A scheduled {@code @LeaderOnly} method whose last run is recorded in the store, so that its
 * schedule survives a change of leader. {@link JobRunner} calls {@link #check} several times a
 * second, {@link JobRules} decides whether a run is due, and this class carries out the decision on
 * the application's scheduler.
 *
 * <p>The scheduler thread records the start of a run in the store immediately before it calls the
 * method. As a result, no other leader repeats the run, and a run that is still queued during a
 * handover is left to the next leader.
 */
final class Job {

  /* Applications configure the logging of all jobs under this name. */
  private static final Logger LOG = System.getLogger("io.primacy.spring.JobRunner");

  /** The delay before a retry after a store failure, in milliseconds. */
  static final long RETRY_MILLIS = Duration.ofSeconds(10).toMillis();

  private final String name;
  private final JobHost host;
  private final LeaderMethods methods;
  private final TimeSource time;
  private final AtomicBoolean hasReportedSkip = new AtomicBoolean();
  private volatile Definition definition;
  private volatile List<JobRules.Notice> lastNotices = List.of();

  /*
   * Held by the thread that decides and calls the method. Only that thread writes the other fields.
   */
  private final AtomicBoolean busy = new AtomicBoolean();
  private volatile Optional<Memory> lastWritten = Optional.empty();
  private volatile @Nullable Run lastRun;
  private volatile @Nullable Failure failure;

  /**
   * What the application has scheduled, and when ({@code since}, on the monotonic clock). Replaced
   * when Spring recreates the bean.
   */
  private record Definition(JobRules rules, SpringTask task, TaskHandle handle, long since) {}

  /** The most recent write to the store, if it failed. */
  private record Failure(Leadership leadership, long nanoTime) {}

  Job(
      String name,
      JobRules rules,
      SpringTask task,
      JobHost host,
      LeaderMethods methods,
      TimeSource time) {
    this.name = name;
    this.host = host;
    this.methods = methods;
    this.time = time;
    this.definition = define(rules, task);
  }

  private Definition define(JobRules rules, SpringTask task) {
    return new Definition(
        rules, task, new TaskHandle(task, this::millisUntilNext), time.nanoTime());
  }

  /** Resumes a cancelled job with the task of a recreated bean. */
  void replace(JobRules rules, SpringTask task) {
    definition = define(rules, task);
  }

  String name() {
    return name;
  }

  TaskHandle handle() {
    return definition.handle();
  }

  /**
   * Submits the job to its scheduler if it is due before the next check, or if its record needs an
   * update.
   */
  void check() {
    Run run = lastRun;
    if (run != null) {
      run.call.poll();
    }
    Definition job = definition;
    if (busy.get() || job.handle().isDone() || job.handle().isSubmitted()) {
      return;
    }
    Situation situation = host.situation(name, job.since()).orElse(null);
    if (situation == null || isPausedAfterFailure(situation.leadership())) {
      return;
    }
    Decision decision = job.rules().decide(situation.moment(), situation.stored(), memory());
    long waitMillis = decision.nextAt() - situation.moment().now();
    if (decision.runs() || !decision.last().equals(situation.stored())) {
      job.handle().submit(this::attempt, 0);
    } else if (waitMillis <= JobHost.CHECK_INTERVAL_MILLIS) {
      // The extra millisecond allows for the scheduler's clock rounding differently.
      job.handle().submit(this::attempt, waitMillis + 1);
    } else if (!busy.get()) {
      explainWait(job.rules(), situation.moment(), decision);
    }
  }

  /** Logs why the job waits although its record stays as it is. Each check decides that anew. */
  private void explainWait(JobRules rules, JobRules.Moment moment, Decision decision) {
    List<JobRules.Notice> logged = lastNotices;
    lastNotices = decision.notices();
    decision.notices().stream().filter(notice -> !logged.contains(notice)).forEach(this::log);
    if (lastRun == null) {
      rules
          .explainSkipAtStart(moment, decision)
          .filter(notice -> !hasReportedSkip.getAndSet(true))
          .ifPresent(this::log);
    }
  }

  private boolean isPausedAfterFailure(Leadership leadership) {
    Failure last = failure;
    return last != null
        && last.leadership().token().equals(leadership.token())
        && millisSince(last.nanoTime()) < RETRY_MILLIS;
  }

  /*
   * Runs the job if it is due. It decides afresh, so a late or duplicate call by the scheduler is
   * harmless.
   */
  private void attempt() {
    if (busy.compareAndSet(/* expectedValue= */ false, /* newValue= */ true)) {
      try {
        methods.runScheduled("job " + name, this::attempt);
      } finally {
        busy.set(false);
      }
    }
  }

  private void attempt(Leadership leadership) {
    Definition job = definition;
    Situation situation = host.situation(name, job.since()).orElse(null);
    if (situation == null
        || job.handle().isDone()
        || !situation.leadership().token().equals(leadership.token())) {
      return;
    }
    Decision decision = job.rules().decide(situation.moment(), situation.stored(), memory());
    JobRun next = decision.last().orElseThrow();
    if (!decision.last().equals(situation.stored())) {
      try {
        if (!replace(leadership, situation.stored(), next)) {
          return; // The store had another record, which the next check will see.
        }
      } catch (ElectionException e) {
        reportFailure(leadership, decision.runs(), e);
        return;
      }
    }
    failure = null;
    lastWritten = Optional.of(new Memory(leadership.token().value(), next));
    lastNotices = decision.notices();
    decision.notices().forEach(this::log);
    if (decision.runs()) {
      Run run = new Run(leadership, job.rules(), next);
      lastRun = run;
      methods.requireCurrentCall().include(name, run.call);
      run.call.run(() -> run.invoke(job.task().method()));
    }
  }

  /** Returns this process's own knowledge of the last run, which may be newer than the store's. */
  private Optional<Memory> memory() {
    Optional<Memory> last = lastWritten;
    Run run = lastRun;
    return run == null
        ? last
        : last.map(remembered -> new Memory(remembered.token(), run.withEnd(remembered.run())));
  }

  /** A run that this process has begun. */
  private final class Run {

    private final Leadership leadership;
    private final JobRules rules;
    private final JobRun startRecord;
    private final long start = time.nanoTime();
    private final JobCall call;
    private volatile long returnedAt; // Spring counts a fixed delay from here.
    private volatile @Nullable End end;

    private record End(Outcome outcome, long tookMillis) {}

    Run(Leadership leadership, JobRules rules, JobRun startRecord) {
      this.leadership = leadership;
      this.rules = rules;
      this.startRecord = startRecord;
      this.call = new JobCall(leadership, this::recordEnd);
    }

    void invoke(Runnable method) {
      try {
        method.run();
      } finally {
        returnedAt = time.wallMillis();
      }
    }

    /** Adds this run's outcome to a record that still shows it as running. */
    JobRun withEnd(JobRun run) {
      End knownEnd = end;
      return knownEnd != null
              && JobRules.isRunning(run)
              && run.token() == startRecord.token()
              && run.startedAt() == startRecord.startedAt()
          ? rules.ended(run, knownEnd.outcome(), knownEnd.tookMillis(), returnedAt)
          : run;
    }

    /* Writes the outcome to the store. If that fails, the next check retries. */
    private CompletionStage<Boolean> recordEnd(Outcome outcome) {
      end = new End(outcome, millisSince(start));
      if (!leadership.isHeld()) {
        return CompletableFuture.completedStage(reportUnrecorded("The leadership has ended."));
      }
      return host.history()
          .replace(leadership, name, Optional.of(startRecord), withEnd(startRecord))
          .handle((stored, cause) -> cause == null || reportUnrecorded(cause.getMessage()));
    }

    /** Warns that the outcome was not stored. Always returns false, for "not recorded". */
    private boolean reportUnrecorded(@Nullable String cause) {
      LOG.log(
          Level.WARNING,
          "The store does not contain the outcome of job {0} of {1}, so another leader"
              + " would report this run as unfinished. {2}",
          name,
          host.election(),
          cause);
      return false;
    }
  }

  /** Replaces the job's record. Returns false if the store did not contain the expected run. */
  private boolean replace(Leadership leadership, Optional<JobRun> expected, JobRun run) {
    Duration timeout = host.timing().callTimeout().multipliedBy(20);
    try {
      return host.history()
          .replace(leadership, name, expected, run)
          .toCompletableFuture()
          .get(timeout.toNanos(), TimeUnit.NANOSECONDS)
          .equals(run);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof ElectionException cause
          ? cause
          : new ElectionException("The store cannot be changed: " + e.getCause(), e);
    } catch (TimeoutException e) {
      throw new ElectionException("There was no answer within " + timeout + ".", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ElectionException("The thread was interrupted.", e);
    }
  }

  private void reportFailure(Leadership leadership, boolean due, ElectionException cause) {
    if (failure == null && leadership.isHeld()) {
      LOG.log(
          Level.WARNING,
          "Job {0} of {1} {2}, because the store cannot be changed. Primacy keeps retrying."
              + " {3}",
          name,
          host.election(),
          due ? "is due and does not begin" : "is not recorded",
          cause.getMessage());
    }
    failure = new Failure(leadership, time.nanoTime());
  }

  private void log(JobRules.Notice notice) {
    LOG.log(
        notice.warning() ? Level.WARNING : Level.INFO,
        "Job {0} of {1}: {2}",
        name,
        host.election(),
        notice.text());
  }

  JobStatus status() {
    Definition job = definition;
    Optional<JobRun> last = stored();
    long next =
        job.handle().isDone()
            ? JobSchedule.NEVER
            : last.map(job.rules()::nextAfter).orElse(JobSchedule.NEVER);
    return new JobStatus(name, last, next, time.wallMillis());
  }

  private long millisUntilNext() {
    Definition job = definition;
    long now = time.wallMillis();
    long next = job.rules().expectedAt(stored(), now, millisSince(job.since()));
    return next == JobSchedule.NEVER ? 0 : next - now;
  }

  private Optional<JobRun> stored() {
    return host.history().latest().map(all -> all.get(name));
  }

  private long millisSince(long nanoTime) {
    return TimeUnit.NANOSECONDS.toMillis(time.nanoTime() - nanoTime);
  }
}
