package io.primacy.spring.internal.jobs;

import io.primacy.spring.internal.methods.LeaderMethods;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A scheduled {@code @LeaderOnly} task that is meant to run once per start of the application,
 * because it has no period, or a practically infinite one. If it falls due on a standby, it waits
 * until that instance leads. Otherwise it would never run during a rolling update, where each new
 * instance starts as a standby.
 */
final class OneTimeRun {

  private static final Logger LOG = System.getLogger("io.primacy.spring.OneTimeRun");

  /* The longest delay that Java's schedulers can represent. */
  private static final Duration MAX_DELAY = Duration.ofNanos(Long.MAX_VALUE).minusSeconds(1);

  private final SpringTask task;
  private final @Nullable Duration period;
  private final LeaderMethods methods;
  private final Consumer<OneTimeRun> postpone;
  private final TaskHandle handle;
  private final AtomicBoolean due = new AtomicBoolean();
  private volatile Instant next = Instant.EPOCH;

  /**
   * @param period the schedule's period, or null if it has none. The task repeats if the instance
   *     lives that long
   */
  OneTimeRun(
      SpringTask task,
      @Nullable Duration period,
      LeaderMethods methods,
      Consumer<OneTimeRun> postpone) {
    this.task = task;
    this.period = period;
    this.methods = methods;
    this.postpone = postpone;
    this.handle =
        new TaskHandle(task, () -> Duration.between(task.clock().instant(), next).toMillis());
  }

  TaskHandle schedule(Duration delay) {
    long millis = (delay.compareTo(MAX_DELAY) > 0 ? MAX_DELAY : delay).toMillis() + 1;
    next = task.clock().instant().plusMillis(millis);
    handle.submit(this::onDue, millis);
    return handle;
  }

  boolean isDone() {
    return !due.get() || handle.isDone();
  }

  /** Retries the task. Called by each of the leader's periodic checks. */
  void submit() {
    if (!handle.isSubmitted()) {
      handle.submit(this::attempt, 0);
    }
  }

  private void onDue() {
    due.set(true);
    if (!attempt()) {
      LOG.log(
          Level.INFO,
          "The one-time task {0} is due, but this instance does not lead {1}. It runs as soon as this instance leads.",
          task.method(),
          methods.election());
      postpone.accept(this);
    }
  }

  private boolean attempt() {
    return methods.runScheduled(task.method(), leadership -> runOnce());
  }

  private void runOnce() {
    if (!handle.isDone() && due.compareAndSet(/* expectedValue= */ true, /* newValue= */ false)) {
      try {
        task.method().run();
      } finally {
        if (period == null) {
          handle.complete();
        } else {
          schedule(period);
        }
      }
    }
  }
}
