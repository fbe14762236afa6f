package io.primacy.election.core.loop;

import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.TimeSource;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A high-priority queue for an event loop. It serves the few tasks and timers that must not wait,
 * such as session renewals: while thousands of elections start, the ordinary queue can be longer
 * than a lease.
 *
 * <p>Each urgent task also submits an empty task to the loop, to wake it up. Before each of its
 * tasks, the loop asks {@link #next} for an urgent one.
 */
final class UrgentLoop implements EventLoop {

  private record Alarm(long dueNanos, Runnable task) {}

  private final EventLoop loop;
  private final TimeSource time;
  private final Consumer<Error> errorHandler;
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>(); // Guarded by this.
  private final List<Alarm> alarms = new ArrayList<>(); // Guarded by this; there are only a few.

  /**
   * @param errorHandler receives any error that caused a task to be lost
   */
  UrgentLoop(EventLoop loop, TimeSource time, Consumer<Error> errorHandler) {
    this.loop = loop;
    this.time = time;
    this.errorHandler = errorHandler;
  }

  /** Takes the next urgent task, if one is due. */
  synchronized @Nullable Runnable next() {
    Runnable task = tasks.poll();
    if (task != null || alarms.isEmpty()) {
      return task;
    }
    long now = time.nanoTime();
    for (Alarm alarm : alarms) {
      if (now - alarm.dueNanos >= 0) {
        alarms.remove(alarm);
        return alarm.task;
      }
    }
    return null;
  }

  @Override
  public void execute(Runnable task) {
    try {
      synchronized (this) {
        tasks.add(task);
      }
      loop.execute(() -> {});
    } catch (Error e) {
      errorHandler.accept(e);
      throw e;
    }
  }

  @Override
  public Registration schedule(Duration delay, Runnable task) {
    Alarm alarm = new Alarm(time.nanoTime() + delay.toNanos(), task);
    synchronized (this) {
      alarms.add(alarm);
    }
    Registration wakeUp =
        loop.schedule(
            delay,
            () -> {
              if (cancel(alarm)) {
                task.run();
              }
            });
    return () -> {
      cancel(alarm);
      wakeUp.close();
    };
  }

  /** Removes the alarm, and returns whether it was still pending. */
  private synchronized boolean cancel(Alarm alarm) {
    return alarms.remove(alarm);
  }

  /** Does nothing: the underlying loop is closed by its owner. */
  @Override
  public void close() {}
}
