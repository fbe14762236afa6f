package io.primacy.election.core.shards;

import io.primacy.election.spi.Registration;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A timer that runs a task of a shard group at the earliest of the requested times. Confined to the
 * group's serial executor.
 */
final class Alarm {

  private final GroupContext context;
  private final Runnable task;
  private @Nullable Registration pending;
  private long dueAtNanos;

  Alarm(GroupContext context, Runnable task) {
    this.context = context;
    this.task = task;
  }

  /** Schedules the task for a time on the monotonic clock, unless it is already due by then. */
  void scheduleNoLaterThan(long nanos) {
    if (pending != null) {
      if (dueAtNanos - nanos <= 0) {
        return;
      }
      pending.close();
    }
    dueAtNanos = nanos;
    Duration delay = Duration.ofNanos(Math.max(0, nanos - context.time().nanoTime()));
    pending = context.schedule(delay, this::run);
  }

  void cancel() {
    if (pending != null) {
      pending.close();
      pending = null;
    }
  }

  private void run() {
    pending = null;
    task.run();
  }
}
