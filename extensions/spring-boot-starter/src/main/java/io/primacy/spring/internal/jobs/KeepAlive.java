package io.primacy.spring.internal.jobs;

import io.primacy.election.internal.stores.DaemonThreads;
import java.time.Instant;
import org.springframework.scheduling.TaskScheduler;

/**
 * Keeps an application without a web server alive while its jobs run on virtual threads. Those are
 * daemons, so the JVM would exit as soon as {@code main} returns. A scheduler with platform threads
 * keeps the application alive by itself, unless the application has chosen daemons.
 */
final class KeepAlive {

  // Both guarded by this. A task counts from the start, until it turns out to have platform
  // threads.
  private int tasks;
  private boolean isClosed;

  /** Keeps the JVM alive until {@link #close}, if the task's scheduler uses virtual threads. */
  void add(Runnable task, TaskScheduler scheduler) {
    hold();
    // Spring hides which scheduler it chooses for a task, so only a trial run shows the threads.
    Runnable trial =
        () -> {
          if (!Thread.currentThread().isVirtual()) {
            release();
          }
        };
    scheduler.schedule(SpringTask.wrapAs(task, trial), Instant.EPOCH);
  }

  synchronized void close() {
    isClosed = true;
    notifyAll();
  }

  private synchronized void hold() {
    if (tasks++ == 0) {
      Thread thread = DaemonThreads.create("primacy-keep-alive", this::awaitEnd);
      thread.setDaemon(false);
      thread.start();
    }
  }

  private synchronized void release() {
    tasks--;
    notifyAll();
  }

  private synchronized void awaitEnd() {
    try {
      while (tasks > 0 && !isClosed) {
        wait();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
