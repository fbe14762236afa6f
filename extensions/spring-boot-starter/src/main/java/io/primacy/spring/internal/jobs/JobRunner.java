package io.primacy.spring.internal.jobs;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.primacy.election.Contender;
import io.primacy.election.ElectionView;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.JobHistory;
import io.primacy.election.JobRun;
import io.primacy.election.Leadership;
import io.primacy.election.Timing;
import io.primacy.election.internal.admin.LowMemory;
import io.primacy.election.service.Activation;
import io.primacy.election.service.Component;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.TimeSource;
import io.primacy.spring.internal.StarterThreads;
import io.primacy.spring.internal.jobs.JobRules.Moment;
import io.primacy.spring.internal.methods.LeaderMethods;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;

/**
 * While this instance leads, checks several times a second which of an election's jobs are due, and
 * hands them to the application's scheduler. No check depends on an earlier one, so a wake-up
 * cannot be lost. The checks have their own thread, because a long job can occupy the scheduler.
 * {@link Job} calls the scheduled method.
 */
public final class JobRunner implements Component, NodeExtension, JobHost {

  private static final Logger LOG = System.getLogger("io.primacy.spring.JobRunner");

  private final String election;
  private final LeaderMethods methods;
  private final Elections elections;
  private final TimeSource time;
  private final List<Job> jobs = new CopyOnWriteArrayList<>();
  private final Set<OneTimeRun> postponed = ConcurrentHashMap.newKeySet();
  private volatile Consumer<String> onNewJob = name -> {};
  private volatile @Nullable JobHistory history; // Set when the first job is added.
  private volatile @Nullable Term term;
  private volatile @Nullable Long grantedAt; // When the latest leadership began, in nanoseconds.

  /** The state that lasts for one leadership. */
  private final class Term {

    final Leadership leadership;
    final RemovedJobs removed;
    final long since = time.nanoTime();
    // Earlier than since, by the time that components and the listeners of Granted took to start.
    final long leadingSince = requireNonNullElse(grantedAt, since);
    final EventLoop checks = StarterThreads.loop("jobs-" + election);

    /*
     * The first read of the last runs in this leadership. No job runs before it has succeeded. Its
     * result is the time of the last recovery of the store.
     */
    volatile @Nullable CompletableFuture<Optional<Instant>> firstRead;

    /* Accessed only by the thread that runs the checks. */
    long readStartedAt;
    boolean problemLogged;

    Term(Leadership leadership) {
      this.leadership = leadership;
      this.removed =
          new RemovedJobs(
              elections, leadership, JobRunner.this::names, JobRunner.this::watchJobsRecord);
    }
  }

  public JobRunner(LeaderMethods methods, Elections elections, TimeSource time) {
    this.election = methods.election();
    this.methods = methods;
    this.elections = elections;
    this.time = time;
  }

  /**
   * Schedules a job until the returned handle is cancelled.
   *
   * @param name identifies the job in the store, across all versions of the application
   */
  TaskHandle add(String name, JobRules rules, SpringTask task) {
    TaskHandle handle;
    boolean isNew;
    synchronized (this) {
      Set<String> names = new HashSet<>(names());
      isNew = names.add(name);
      history = elections.election(election).jobs(names);
      if (isNew) {
        jobs.add(new Job(name, rules, task, this, methods, time));
      } else {
        find(name).orElseThrow().replace(rules, task);
      }
      handle = find(name).orElseThrow().handle();
    }
    if (isNew) {
      onNewJob.accept(name);
    }
    return handle;
  }

  /** Watches the jobs record again after the elections were reopened. */
  public synchronized void reopened() {
    if (history != null) {
      history = watchJobsRecord();
    }
  }

  private synchronized JobHistory watchJobsRecord() {
    return elections.election(election).jobs(Set.copyOf(names()));
  }

  /** Runs a task as soon as this instance leads. */
  void postpone(OneTimeRun task) {
    postponed.add(task);
  }

  /** Reports the name of each job that is added from now on. */
  public void onNewJob(Consumer<String> listener) {
    onNewJob = listener;
  }

  @Override
  public String election() {
    return election;
  }

  public List<String> names() {
    return jobs.stream().map(Job::name).toList();
  }

  /** Returns the state of one of the jobs. Does not access the store. */
  public JobStatus status(String name) {
    return find(name).orElseThrow().status();
  }

  /** Returns the state of all jobs. Does not access the store. */
  public List<JobStatus> status() {
    return jobs.stream().map(Job::status).toList();
  }

  private Optional<Job> find(String name) {
    return jobs.stream().filter(job -> job.name().equals(name)).findFirst();
  }

  @Override
  public JobHistory history() {
    return requireNonNull(history, "There are no jobs.");
  }

  @Override
  public Timing timing() {
    return elections.config().timing();
  }

  @Override
  public String name() {
    return "jobs";
  }

  /** Notes when each leadership begins, so that a cron run due during a slow start is not lost. */
  @Override
  public Contender wrap(String name, Contender contender) {
    if (!name.equals(election)) {
      return contender;
    }
    return new Contender() {
      @Override
      public void granted(Leadership leadership) throws Exception {
        grantedAt = time.nanoTime();
        contender.granted(leadership);
      }

      @Override
      public void revoked(Leadership leadership, EndReason reason) throws Exception {
        contender.revoked(leadership, reason);
      }
    };
  }

  @Override
  public void start(Activation activation) {
    Term newTerm = new Term(activation.leadership());
    term = newTerm;
    newTerm.checks.execute(() ->
        LowMemory.repeat(newTerm.checks, Duration.ofMillis(CHECK_INTERVAL_MILLIS), this::check));
  }

  /* Stops only the checks. Running jobs are stopped together with all other @LeaderOnly methods. */
  @Override
  public void stop(Activation activation, EndReason reason) {
    Term ended = term;
    term = null;
    if (ended != null) {
      ended.checks.execute(ended.checks::close); // Does not interrupt a check.
    }
  }

  /**
   * Checks at once, in addition to the periodic check. The result completes after that, unless the
   * leadership ends first.
   */
  Future<?> checkNow() {
    Term currentTerm = term;
    return currentTerm == null
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.runAsync(this::check, currentTerm.checks);
  }

  private void check() {
    Term currentTerm = term;
    if (currentTerm == null) {
      return;
    }
    postponed.removeIf(OneTimeRun::isDone);
    postponed.forEach(task -> runCatching(currentTerm, task::submit));
    runCatching(currentTerm, () -> currentTerm.removed.check(millisSince(currentTerm.since)));
    if (!jobs.isEmpty()) {
      runCatching(currentTerm, () -> readStore(currentTerm));
      jobs.forEach(job -> runCatching(currentTerm, job::check));
    }
  }

  /* An exception must neither stop the periodic check nor affect other jobs. */
  private void runCatching(Term currentTerm, Runnable step) {
    try {
      step.run();
    } catch (RuntimeException | Error e) {
      if (!currentTerm.problemLogged) {
        currentTerm.problemLogged = true;
        LOG.log(Level.ERROR, "Cannot schedule a job of " + election + ". Primacy keeps trying.", e);
      }
    }
  }

  /** Starts the leadership's first read of the last runs, or retries it after a failure. */
  private void readStore(Term currentTerm) {
    CompletableFuture<Optional<Instant>> previousRead = currentTerm.firstRead;
    if (previousRead != null
        && !(previousRead.isCompletedExceptionally()
            && millisSince(currentTerm.readStartedAt) >= Job.RETRY_MILLIS)) {
      return;
    }
    boolean isFirst = previousRead == null;
    currentTerm.readStartedAt = time.nanoTime();
    CompletableFuture<Optional<Instant>> read = history().refresh().toCompletableFuture();
    currentTerm.firstRead = read;
    read.whenComplete((recoveredAt, failure) -> {
      if (failure == null) {
        checkNow();
      } else if (isFirst && currentTerm.leadership.isHeld()) {
        LOG.log(
            Level.WARNING,
            "No job of {0} runs until Primacy can read their last runs. It keeps trying. {1}",
            election,
            NestedExceptionUtils.getMostSpecificCause(failure).getMessage());
      }
    });
  }

  @Override
  public Optional<Situation> situation(String job, long scheduledAt) {
    Term currentTerm = term;
    CompletableFuture<Optional<Instant>> firstRead =
        currentTerm == null ? null : currentTerm.firstRead;
    if (currentTerm == null
        || firstRead == null
        || !firstRead.isDone()
        || firstRead.isCompletedExceptionally()) {
      return Optional.empty();
    }
    Leadership leadership = currentTerm.leadership;
    Optional<Map<String, JobRun>> runs = history().latest();
    Optional<ElectionView> view =
        elections.election(election).view().filter(seen -> contains(seen, leadership));
    if (runs.isEmpty() || view.isEmpty()) {
      return Optional.empty();
    }
    long scheduledFor = millisSince(scheduledAt);
    Moment moment =
        new Moment(
            elections.node(),
            leadership.token().value(),
            time.wallMillis(),
            Math.min(millisSince(currentTerm.leadingSince), scheduledFor),
            scheduledFor,
            isAfterUnrecorded(view.get(), runs.get().values()),
            failover(timing()).toMillis(),
            firstRead.join());
    return Optional.of(new Situation(leadership, moment, Optional.ofNullable(runs.get().get(job))));
  }

  /**
   * Returns the longest gap in which no job can start. In the worst case, the leader takes the
   * whole drain limit to stop its work, and then crashes.
   */
  static Duration failover(Timing timing) {
    return timing.drainLimit().plus(timing.worstCaseFailover(0));
  }

  private long millisSince(long nanoTime) {
    return TimeUnit.NANOSECONDS.toMillis(time.nanoTime() - nanoTime);
  }

  /** Returns whether the view is new enough to contain this leadership. */
  private static boolean contains(ElectionView view, Leadership leadership) {
    return view.token().filter(token -> token.value() >= leadership.token().value()).isPresent();
  }

  /**
   * Returns whether the election has had earlier leaders, although the store has no run of any job.
   */
  private static boolean isAfterUnrecorded(ElectionView view, Collection<JobRun> runs) {
    return runs.stream().allMatch(run -> run.startedAt() == 0)
        && (view.transitions().size() > 1
            || view.transitions().stream().anyMatch(change -> change.from().isPresent()));
  }
}
