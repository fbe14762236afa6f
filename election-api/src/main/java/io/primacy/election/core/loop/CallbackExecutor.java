package io.primacy.election.core.loop;

import io.primacy.election.spi.EventLoop;
import io.primacy.election.threads.ThreadNames;
import io.primacy.election.threads.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs user code on the environment's executor and never throws. The event loop submits tasks in
 * the middle of a state change, which an exception would leave half done. No task may be dropped
 * either: a contender that is never told that its leadership has ended would keep working.
 *
 * <p>A task that the executor rejects runs on a thread of its own. If no thread can be created, it
 * is submitted again after a pause.
 */
public final class CallbackExecutor implements Executor, AutoCloseable {

  private static final Logger LOG = System.getLogger(CallbackExecutor.class.getName());

  private final Executor executor;
  private final String name;
  private final EventLoop loop;
  private final Duration retryDelay;
  private final AtomicBoolean warned = new AtomicBoolean();
  private volatile boolean closed;

  /**
   * @param name the prefix for the names of fallback threads
   * @param retryDelay the delay before a rejected task is submitted again
   */
  public CallbackExecutor(Executor executor, String name, EventLoop loop, Duration retryDelay) {
    this.executor = executor;
    this.name = name;
    this.loop = loop;
    this.retryDelay = retryDelay;
  }

  @Override
  public void execute(Runnable task) {
    Once once = new Once(task);
    try {
      executor.execute(once);
    } catch (RuntimeException | Error e) {
      if (!once.started.get()) {
        runRejected(once, e);
      } else {
        LOG.log(Level.WARNING, "A callback failed", e); // The executor ran it directly.
      }
    }
  }

  private void runRejected(Once task, Throwable rejection) {
    try {
      Threads.start(ThreadNames.rejectedCallback(name), task);
    } catch (OutOfMemoryError noThread) {
      if (closed) {
        task.run(); // The event loop has stopped, so this cannot block it.
      } else {
        loop.schedule(retryDelay, () -> execute(task));
      }
    }
    if (!warned.getAndSet(true)) { // Log last, because logging may block.
      LOG.log(
          Level.WARNING,
          "The callback executor rejected a task; rejected tasks run on their own threads",
          rejection);
    }
  }

  /** Closes the executor if it can be closed. Call this only after the event loop has stopped. */
  @Override
  public void close() {
    closed = true;
    if (executor instanceof AutoCloseable closeable) {
      try {
        closeable.close();
      } catch (Exception e) {
        LOG.log(Level.WARNING, "The callback threads failed to close", e);
      }
    }
  }

  /** Runs a task at most once, even if an executor both runs it and throws. */
  private static final class Once implements Runnable {

    private final Runnable task;
    private final AtomicBoolean started = new AtomicBoolean();

    Once(Runnable task) {
      this.task = task;
    }

    @Override
    public void run() {
      if (!started.getAndSet(true)) {
        task.run();
      }
    }
  }
}
