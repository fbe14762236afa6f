package io.primacy.spring.internal.jobs;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/**
 * The handle that Spring gets for a task that Primacy schedules itself. Spring uses it to cancel
 * the task, and to show the next run in {@code /actuator/scheduledtasks}.
 */
final class TaskHandle implements ScheduledFuture<Boolean> {

  private final SpringTask task;
  private final LongSupplier millisUntilNext;
  private final CompletableFuture<Boolean> done = new CompletableFuture<>();
  private volatile Future<?> submitted = CompletableFuture.completedFuture(null);

  TaskHandle(SpringTask task, LongSupplier millisUntilNext) {
    this.task = task;
    this.millisUntilNext = millisUntilNext;
    whenDone(task::release);
  }

  /** Returns whether the last submission is still queued or running. */
  boolean isSubmitted() {
    return !submitted.isDone();
  }

  /**
   * Submits code to the scheduler. The code itself must check that the task has not been cancelled.
   */
  void submit(Runnable code, long delayMillis) {
    submitted = task.submit(code, delayMillis);
  }

  /** Ends a one-time task. */
  void complete() {
    done.complete(true);
  }

  void whenDone(Runnable action) {
    done.whenComplete((_, cancellation) -> action.run());
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    boolean cancelled = done.cancel(/* mayInterruptIfRunning= */ false);
    submitted.cancel(mayInterruptIfRunning);
    return cancelled;
  }

  @Override
  public boolean isCancelled() {
    return done.isCancelled();
  }

  @Override
  public boolean isDone() {
    return done.isDone();
  }

  @Override
  public Boolean get() throws InterruptedException, ExecutionException {
    return done.get();
  }

  @Override
  public Boolean get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    return done.get(timeout, unit);
  }

  @Override
  public long getDelay(TimeUnit unit) {
    return unit.convert(millisUntilNext.getAsLong(), TimeUnit.MILLISECONDS);
  }

  @Override
  public int compareTo(Delayed other) {
    return Long.compare(getDelay(TimeUnit.MILLISECONDS), other.getDelay(TimeUnit.MILLISECONDS));
  }
}
