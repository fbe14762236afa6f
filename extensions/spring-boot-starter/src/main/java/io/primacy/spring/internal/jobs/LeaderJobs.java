package io.primacy.spring.internal.jobs;

import io.primacy.election.JobHistory;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.internal.StarterThreads;
import io.primacy.spring.internal.annotations.LeaderOnlyMethod;
import io.primacy.spring.internal.jobs.JobNames.Kind;
import io.primacy.spring.internal.jobs.JobSchedule.Cron;
import io.primacy.spring.internal.jobs.JobSchedule.Every;
import io.primacy.spring.internal.methods.LeaderMethods;
import io.primacy.spring.internal.methods.TaskOwners;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.core.Ordered;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.FixedRateTask;
import org.springframework.scheduling.config.IntervalTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.Task;
import org.springframework.scheduling.support.CronTrigger;

/**
 * Sits between Spring's scheduled tasks and the application's scheduler. Spring still creates,
 * lists and cancels the tasks of {@link LeaderOnly} methods, but a standby does not call them.
 *
 * <p>Tasks with a long period go to their election's {@link JobRunner}. Spring measures a period
 * from the start of each instance, so if the leader changed daily, a daily job would run never or
 * several times a day.
 */
public final class LeaderJobs
    implements SchedulingConfigurer, SmartInitializingSingleton, Ordered, DisposableBean {

  private static final Logger LOG = System.getLogger("io.primacy.spring.LeaderJobs");

  private final JobElections elections;
  private final TaskOwners owners;
  private final KeepAlive keepAlive = new KeepAlive();
  private final Map<JobRunner, JobNames> names = new ConcurrentHashMap<>();
  private final JobAttributes attributes = new JobAttributes();
  // Used if a configurer has removed the scheduler.
  private @Nullable ThreadPoolTaskScheduler fallbackScheduler;

  public LeaderJobs(JobElections elections, TaskOwners owners) {
    this.elections = elections;
    this.owners = owners;
  }

  /** Runs after the application's configurers, which can add tasks and replace the scheduler. */
  @Override
  public int getOrder() {
    return LOWEST_PRECEDENCE;
  }

  @Override
  public void afterSingletonsInstantiated() {
    if (!owners.isSchedulingEnabled()) {
      attributes.warnIfUnscheduled(elections.annotatedMethods(), owners::hasTask);
    }
  }

  @Override
  public void configureTasks(ScheduledTaskRegistrar registrar) {
    if (elections.annotatedMethods().isEmpty() && owners.isEmpty()) {
      return;
    }
    // Convert plain interval tasks now. Spring would do it later, and wrap their runnables so that
    // they could not be recognized.
    registrar.setFixedRateTasksList(convert(registrar.getFixedRateTaskList(), LeaderJobs::asRate));
    registrar.setFixedDelayTasksList(
        convert(registrar.getFixedDelayTaskList(), LeaderJobs::asDelay));
    for (List<? extends Task> tasks :
        List.of(
            registrar.getFixedRateTaskList(),
            registrar.getFixedDelayTaskList(),
            registrar.getCronTaskList(),
            registrar.getTriggerTaskList())) {
      owners.addTasksOfConfigurers(tasks, elections.annotatedMethods());
    }
    attributes.warnIfUnscheduled(elections.annotatedMethods(), owners::hasTask);
    // Reserve the names first, because Spring schedules the kinds in a different order than they
    // are numbered.
    registrar.getFixedRateTaskList().forEach(task -> reserveName(task, Kind.RATE, every(task)));
    registrar.getFixedDelayTaskList().forEach(task -> reserveName(task, Kind.DELAY, every(task)));
    registrar.getCronTaskList().forEach(task -> reserveName(task, Kind.CRON, cron(task)));
    TaskScheduler scheduler = registrar.getScheduler();
    if (scheduler == null) {
      fallbackScheduler = StarterThreads.applicationScheduler();
      scheduler = fallbackScheduler;
    }
    registrar.setTaskScheduler(new Scheduler(scheduler));
  }

  @Override
  public void destroy() {
    keepAlive.close();
    if (fallbackScheduler != null) {
      fallbackScheduler.destroy();
    }
  }

  private static List<IntervalTask> convert(
      List<IntervalTask> tasks, Function<IntervalTask, IntervalTask> conversion) {
    return tasks.stream().map(conversion).collect(Collectors.toCollection(ArrayList::new));
  }

  private static IntervalTask asRate(IntervalTask task) {
    return task instanceof FixedRateTask
        ? task
        : new FixedRateTask(
            task.getRunnable(), task.getIntervalDuration(), task.getInitialDelayDuration());
  }

  private static IntervalTask asDelay(IntervalTask task) {
    return task instanceof FixedDelayTask
        ? task
        : new FixedDelayTask(
            task.getRunnable(), task.getIntervalDuration(), task.getInitialDelayDuration());
  }

  private static JobSchedule every(IntervalTask task) {
    return Every.of(task.getIntervalDuration(), /* afterEnd= */ false, Duration.ZERO);
  }

  private static JobSchedule cron(CronTask task) {
    return Cron.of(new CronTrigger(task.getExpression()), ZoneOffset.UTC);
  }

  private void reserveName(Task task, Kind kind, JobSchedule schedule) {
    owners
        .of(task.getRunnable())
        .filter(method -> schedule.hasLongPeriod())
        .ifPresent(method -> {
          names(method).reserve(method, kind);
          if (!(schedule instanceof Every every && isOncePerStart(method, every))) {
            attributes.markRecorded(method);
          }
        });
  }

  /*
   * A task with an endless period runs once per start, unless it has a job name. Its run is then
   * recorded, so that it runs once for all instances.
   */
  private static boolean isOncePerStart(LeaderOnlyMethod method, Every every) {
    return every.isDisabled() || (every.isEndless() && method.annotation().job().isEmpty());
  }

  private JobNames names(LeaderOnlyMethod method) {
    return names.computeIfAbsent(elections.jobs(method.annotation()), runner -> new JobNames());
  }

  /**
   * The scheduler that Spring sees instead of the application's. Tasks without {@link LeaderOnly}
   * pass through unchanged.
   */
  private final class Scheduler implements TaskScheduler {

    private final TaskScheduler target;

    Scheduler(TaskScheduler target) {
      this.target = target;
    }

    /**
     * Returns a clock from which a task's initial delay can be recovered. Spring adds the initial
     * delay to this clock's time and passes on only the sum. {@link JobRules} compares the exact
     * delay with the period, so the clock remembers its reading.
     */
    @Override
    public Clock getClock() {
      return new RecordingClock(target.getClock());
    }

    @Override
    public @Nullable ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
      if (trigger instanceof CronTrigger cron && Cron.of(cron, ZoneOffset.UTC).hasLongPeriod()) {
        Optional<ScheduledFuture<?>> job =
            asJob(task, Kind.CRON, clock -> Cron.of(cron, clock.getZone()));
        if (job.isPresent()) {
          return job.get();
        }
      }
      // A cron expression can match no date at all, such as 30 February.
      boolean isNeverDue =
          trigger instanceof CronTrigger cron
              && Cron.of(cron, ZoneOffset.UTC).next(0) == JobSchedule.NEVER;
      return isNeverDue
          ? target.schedule(task, trigger)
          : this.<@Nullable ScheduledFuture<?>>onLeader(
              task, code -> target.schedule(code, trigger));
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, Instant start) {
      Optional<LeaderOnlyMethod> method = owners.of(task);
      if (method.isEmpty()) {
        return target.schedule(task, start);
      }
      return oncePerStart(task, method.get(), initialDelayUntil(start), null);
    }

    private TaskHandle oncePerStart(
        Runnable task, LeaderOnlyMethod method, Duration initialDelay, @Nullable Duration period) {
      attributes.warnNotRecorded(
          method,
          "it runs once per start, and such runs are not recorded. Remove that, or give it a"
              + " recurring schedule.");
      LeaderOnly annotation = method.annotation();
      return new OneTimeRun(
              takeOver(task),
              period,
              elections.methods(annotation.value()),
              elections.jobs(annotation)::postpone)
          .schedule(initialDelay);
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Instant start, Duration period) {
      return asJob(task, Kind.RATE, period, initialDelayUntil(start))
          .orElseGet(() -> onLeader(task, code -> target.scheduleAtFixedRate(code, start, period)));
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Duration period) {
      return asJob(task, Kind.RATE, period, Duration.ZERO)
          .orElseGet(() -> onLeader(task, code -> target.scheduleAtFixedRate(code, period)));
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Instant start, Duration delay) {
      return asJob(task, Kind.DELAY, delay, initialDelayUntil(start))
          .orElseGet(
              () -> onLeader(task, code -> target.scheduleWithFixedDelay(code, start, delay)));
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Duration delay) {
      return asJob(task, Kind.DELAY, delay, Duration.ZERO)
          .orElseGet(() -> onLeader(task, code -> target.scheduleWithFixedDelay(code, delay)));
    }

    private Duration initialDelayUntil(Instant start) {
      return Duration.between(
          RecordingClock.takeLastReading().orElseGet(target.getClock()::instant), start);
    }

    private Optional<ScheduledFuture<?>> asJob(
        Runnable task, Kind kind, Duration period, Duration initialDelay) {
      Every every = Every.of(period, kind == Kind.DELAY, initialDelay);
      LeaderOnlyMethod method = owners.of(task).orElse(null);
      if (method == null || !every.hasLongPeriod()) {
        return Optional.empty();
      }
      if (!isOncePerStart(method, every)) {
        return asJob(task, kind, clock -> every);
      }
      TaskHandle handle = oncePerStart(task, method, initialDelay, period);
      // The task takes a name although it is not recorded, so that the method's other schedules
      // keep their numbers.
      names(method)
          .take(method, kind)
          .ifPresent(name -> handle.whenDone(() -> names(method).release(name)));
      return Optional.of(handle);
    }

    /** Turns a task of a {@link LeaderOnly} method into a job whose runs are recorded. */
    private Optional<ScheduledFuture<?>> asJob(
        Runnable task, Kind kind, Function<Clock, JobSchedule> schedule) {
      LeaderOnlyMethod method = owners.of(task).orElse(null);
      if (method == null) {
        return Optional.empty();
      }
      attributes.markRecorded(method);
      Optional<String> name = names(method).take(method, kind);
      if (name.isEmpty()) {
        LOG.log(
            Level.WARNING,
            "The store remembers the runs of at most {0} jobs of an election. {1} keeps"
                + " Spring's schedule, which restarts with each instance.",
            JobHistory.MOST_JOBS,
            task);
        return Optional.empty();
      }
      LeaderOnly annotation = method.annotation();
      SpringTask scheduled = takeOver(task);
      JobRules rules =
          new JobRules(
              schedule.apply(scheduled.clock()),
              annotation.makeUpMissed(),
              annotation.repeatUnfinished());
      TaskHandle handle = elections.jobs(annotation).add(name.get(), rules, scheduled);
      handle.whenDone(() -> names(method).release(name.get()));
      return Optional.of(handle);
    }

    private SpringTask takeOver(Runnable task) {
      keepAlive.add(task, target);
      return SpringTask.on(target, task);
    }

    /**
     * Leaves a task on Spring's schedule. If it belongs to a {@link LeaderOnly} method, a standby
     * skips it, and its runs do not overlap.
     */
    private <F extends @Nullable ScheduledFuture<?>> F onLeader(
        Runnable task, Function<Runnable, F> schedule) {
      LeaderOnlyMethod method = owners.of(task).orElse(null);
      if (method == null) {
        return schedule.apply(task);
      }
      attributes.warnNotRecorded(
          method,
          "runs are recorded only for a fixed rate, fixed delay or cron schedule with at least a"
              + " minute between them. Remove that, or change the schedule.");
      LeaderMethods methods = elections.methods(method.annotation().value());
      Runnable guarded =
          SpringTask.wrapAs(task, () -> methods.runScheduled(task, leadership -> task.run()));
      keepAlive.add(task, target);
      return new SerialRuns(target, guarded).schedule(schedule);
    }
  }

  /** A clock that remembers the last time it returned to each thread. */
  private static final class RecordingClock extends Clock {

    private static final ThreadLocal<@Nullable Instant> LAST = new ThreadLocal<>();

    private final Clock clock;

    RecordingClock(Clock clock) {
      this.clock = clock;
    }

    static Optional<Instant> takeLastReading() {
      Optional<Instant> last = Optional.ofNullable(LAST.get());
      LAST.remove();
      return last;
    }

    @Override
    public Instant instant() {
      Instant now = clock.instant();
      LAST.set(now);
      return now;
    }

    @Override
    public ZoneId getZone() {
      return clock.getZone();
    }

    @Override
    public Clock withZone(ZoneId zone) {
      return clock.withZone(zone);
    }
  }
}
