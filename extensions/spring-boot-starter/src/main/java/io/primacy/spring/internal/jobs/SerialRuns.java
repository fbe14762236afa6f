package io.primacy.spring.internal.jobs;

import java.time.Instant;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.TaskScheduler;

/**
 * Keeps the runs of a task on Spring's own schedule apart. With virtual threads, Spring starts each
 * run on a new thread, even if the previous one is still going. Here, one such run starts when the
 * previous one has ended, and replaces all others that fell due meanwhile.
 */
final class SerialRuns {

  private enum State {
    IDLE,
    RUNNING,
    RUNNING_AND_DUE
  }

  private final TaskScheduler scheduler;
  private final Runnable task;
  private final AtomicReference<State> state = new AtomicReference<>(State.IDLE);
  private volatile @Nullable Future<?> schedule;

  SerialRuns(TaskScheduler scheduler, Runnable task) {
    this.scheduler = scheduler;
    this.task = task;
  }

  /** Schedules the task with one of the scheduler's methods, and returns that method's result. */
  <F extends @Nullable ScheduledFuture<?>> F schedule(Function<Runnable, F> method) {
    F handle = method.apply(SpringTask.wrapAs(task, this::run));
    schedule = handle;
    return handle;
  }

  private void run() {
    if (state.getAndUpdate(now -> now == State.IDLE ? State.RUNNING : State.RUNNING_AND_DUE)
        != State.IDLE) {
      return;
    }
    try {
      task.run();
    } finally {
      if (state.getAndSet(State.IDLE) == State.RUNNING_AND_DUE) {
        submitLateRun();
      }
    }
  }

  /* Through the scheduler, so that each run's exception reaches its error handler. */
  private void submitLateRun() {
    try {
      scheduler.schedule(SpringTask.wrapAs(task, this::runUnlessCancelled), Instant.EPOCH);
    } catch (RejectedExecutionException _) {
      // The application is shutting down.
    }
  }

  private void runUnlessCancelled() {
    Future<?> handle = schedule;
    if (handle == null || !handle.isCancelled()) {
      run();
    }
  }
}
