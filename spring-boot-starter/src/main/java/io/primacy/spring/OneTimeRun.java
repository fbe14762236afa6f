package io.primacy.spring;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * A task that has only an initial delay. If it falls due on a standby, it waits until that instance
 * leads. Otherwise it would never run during a rolling update, where each new instance starts as a
 * standby.
 */
final class OneTimeRun {

  private static final Logger LOG = System.getLogger(OneTimeRun.class.getName());

  private final SpringTask task;
  private final LeaderMethods methods;
  private final Consumer<OneTimeRun> postpone;
  private final TaskHandle handle;
  private final AtomicBoolean begun = new AtomicBoolean();
  private final AtomicBoolean postponed = new AtomicBoolean();

  private OneTimeRun(
      SpringTask task, Instant start, LeaderMethods methods, Consumer<OneTimeRun> postpone) {
    this.task = task;
    this.methods = methods;
    this.postpone = postpone;
    this.handle =
        new TaskHandle(task, () -> Duration.between(task.clock().instant(), start).toMillis());
  }

  static TaskHandle schedule(
      SpringTask task, Instant start, LeaderMethods methods, Consumer<OneTimeRun> postpone) {
    OneTimeRun run = new OneTimeRun(task, start, methods, postpone);
    run.handle.submit(run::run, Duration.between(task.clock().instant(), start).toMillis() + 1);
    return run.handle;
  }

  boolean isDone() {
    return begun.get() || handle.isDone();
  }

  /** Retries the task. Called by each of the leader's periodic checks. */
  void submit() {
    if (!handle.isSubmitted()) {
      handle.submit(this::run, 0);
    }
  }

  private void run() {
    if (!methods.runIfAdmitted(task.method(), Admission.Source.SCHEDULE, leadership -> runOnce())
        && postponed.compareAndSet(false, true)) {
      LOG.log(
          Level.INFO,
          "The one-time task {0} is due, but this instance does not lead {1}. It runs as soon as this instance leads.",
          task.method(),
          methods.election());
      postpone.accept(this);
    }
  }

  private void runOnce() {
    if (!handle.isDone() && begun.compareAndSet(false, true)) {
      try {
        task.method().run();
      } finally {
        handle.complete();
      }
    }
  }
}
