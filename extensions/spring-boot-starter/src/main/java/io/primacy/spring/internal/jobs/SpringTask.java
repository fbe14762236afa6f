package io.primacy.spring.internal.jobs;

import io.primacy.spring.internal.LoggedRefusals;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.TriggerContext;

/**
 * A Spring task that Primacy schedules itself, and the scheduler that runs it.
 *
 * @param method calls the method, with Spring's metrics and tracing
 * @param clock the clock of the task's scheduler
 * @param placeholder a dummy task in the scheduler. It reveals the clock.
 */
record SpringTask(
    TaskScheduler scheduler, Runnable method, Clock clock, @Nullable Future<?> placeholder) {

  private static final Logger LOG = System.getLogger("io.primacy.spring.SpringTask");

  static SpringTask on(TaskScheduler scheduler, Runnable method) {
    DistantTrigger trigger = new DistantTrigger(scheduler.getClock());
    Future<?> placeholder = scheduler.schedule(wrapAs(method, () -> {}), trigger);
    return new SpringTask(scheduler, method, trigger.clock, placeholder);
  }

  /**
   * A trigger that practically never fires, and captures the clock of the task's scheduler.
   * Spring's {@code TaskSchedulerRouter} hides which scheduler it chooses, but passes that
   * scheduler's clock to the trigger.
   */
  private static final class DistantTrigger implements Trigger {

    private volatile Clock clock;

    DistantTrigger(Clock clock) {
      this.clock = clock;
    }

    @Override
    public Instant nextExecution(TriggerContext context) {
      clock = context.getClock();
      return clock.instant().plus(Duration.ofDays(36_500));
    }
  }

  /**
   * Submits code to the scheduler in place of the method. The future is already done if the
   * scheduler rejects it.
   */
  Future<?> submit(Runnable code, long delayMillis) {
    try {
      return scheduler.schedule(wrapAs(method, code), clock.instant().plusMillis(delayMillis));
    } catch (RejectedExecutionException e) {
      LOG.log(Level.DEBUG, "The scheduler has stopped, so {0} does not run", method);
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Removes the placeholder, because the method will not run again. */
  void release() {
    if (placeholder != null) {
      placeholder.cancel(/* mayInterruptIfRunning= */ false);
    }
  }

  /** Wraps code so that it has the task's name and goes to the same scheduler. */
  static Runnable wrapAs(Runnable task, Runnable code) {
    return new SchedulingAwareRunnable() {
      @Override
      public void run() {
        LoggedRefusals.runWithoutRepeating(code);
      }

      @Override
      public boolean isLongLived() {
        return task instanceof SchedulingAwareRunnable aware && aware.isLongLived();
      }

      @Override
      public @Nullable String getQualifier() {
        return task instanceof SchedulingAwareRunnable aware ? aware.getQualifier() : null;
      }

      @Override
      public String toString() {
        return task.toString();
      }
    };
  }
}
