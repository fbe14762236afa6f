package io.primacy.election.core.loop;

import io.primacy.election.threads.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;

/** Runs tasks one at a time and in order, on a shared executor. Any thread can submit tasks. */
public final class Serial implements Executor {

  private static final Logger LOG = System.getLogger(Serial.class.getName());

  /*
   * True while user code runs, so that a blocking call can detect that it would wait for itself.
   * Binding a scoped value would allocate for each task, which must run even if memory has run out.
   */
  private static final ThreadLocal<Boolean> IN_USER_CODE = ThreadLocal.withInitial(() -> false);

  private final Executor executor;
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>(1); // Guarded by itself.
  private final Runnable runNextTask =
      this::runNext; // Allocated up front, in case memory runs out.
  private boolean running; // Guarded by tasks.

  public Serial(Executor executor) {
    this.executor = executor;
  }

  public static boolean inUserCode() {
    return IN_USER_CODE.get();
  }

  @Override
  public void execute(Runnable task) {
    synchronized (tasks) {
      tasks.add(task);
      if (running) {
        return;
      }
      running = true;
    }
    boolean accepted = false;
    try {
      executor.execute(runNextTask);
      accepted = true;
    } finally {
      if (!accepted) {
        synchronized (tasks) {
          running = false; // The task stays queued until the next call of execute.
        }
      }
    }
  }

  private void runNext() {
    boolean more = true;
    while (more) {
      Runnable task;
      synchronized (tasks) {
        task = tasks.remove();
      }
      run(task);
      synchronized (tasks) {
        more = !tasks.isEmpty();
        running = more;
      }
      more = more && !trySubmitNext();
    }
  }

  /** Submits the next step. If the executor rejects it, the caller runs the step itself. */
  private boolean trySubmitNext() {
    try {
      executor.execute(runNextTask);
      return true;
    } catch (RuntimeException | Error _) {
      return false;
    }
  }

  private static void run(Runnable task) {
    boolean nested = enterUserCode();
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      warn("A callback failed", e);
    } finally {
      IN_USER_CODE.set(nested);
    }
  }

  /**
   * Marks this thread as running user code, and returns whether it already was. Retries after an
   * {@link OutOfMemoryError}, because the contender must be called.
   */
  public static boolean enterUserCode() {
    while (true) {
      try {
        boolean nested = IN_USER_CODE.get();
        IN_USER_CODE.set(true);
        return nested;
      } catch (OutOfMemoryError _) {
        Threads.pauseForMemory();
      }
    }
  }

  /** Logs what user code threw. Never throws, even if memory has run out. */
  public static void warn(String message, Throwable thrown) {
    Threads.tryToLog(LOG, Level.WARNING, message, thrown);
  }
}
