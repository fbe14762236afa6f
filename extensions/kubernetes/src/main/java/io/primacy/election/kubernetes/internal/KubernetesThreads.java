package io.primacy.election.kubernetes.internal;

import io.primacy.election.internal.stores.DaemonThreads;
import io.primacy.election.spi.Registration;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TransferQueue;

/**
 * A thread pool that grows on demand, for tasks that must not block an event loop. If the system
 * refuses to create a thread, the task waits for the next available thread, because throwing would
 * kill the event loop or the HTTP client, and with it every election in this process. Callers have
 * their own timeouts.
 */
public final class KubernetesThreads implements Executor {

  /** The pool for tasks that block, which all stores in this process share. */
  public static final KubernetesThreads SHARED =
      new KubernetesThreads(task -> DaemonThreads.create("kubernetes-client", task));

  /**
   * The pool for the HTTP clients' own tasks, which must never queue behind a call that waits for
   * them.
   */
  public static final KubernetesThreads HTTP =
      new KubernetesThreads(task -> DaemonThreads.create("kubernetes-client-http", task));

  private final TransferQueue<Runnable> queue =
      new LinkedTransferQueue<>() {
        private static final long serialVersionUID = 1L;

        @Override
        public boolean offer(Runnable task) {
          return tryTransfer(task); // The pool grows only if its queue declines a task.
        }
      };
  private final ThreadPoolExecutor pool;

  KubernetesThreads(ThreadFactory factory) {
    // The limit on open requests bounds the number of threads.
    pool = new ThreadPoolExecutor(0, Integer.MAX_VALUE, 1, TimeUnit.SECONDS, queue, factory);
  }

  @Override
  public void execute(Runnable task) {
    Runnable guarded = () -> runGuarded(task);
    if (!queue.tryTransfer(guarded)) {
      queue.add(guarded);
      tryToGrow(() -> pool.execute(() -> {})); // The new thread then takes from the queue.
    }
  }

  /**
   * Keeps this many more threads alive even when they are idle, in case the system later refuses
   * new ones. Closing the result releases them, and must be done only once.
   */
  public Registration reserve(int count) {
    addReserve(count);
    return () -> addReserve(-count);
  }

  private synchronized void addReserve(int count) {
    tryToGrow(() -> {
      pool.setCorePoolSize(pool.getCorePoolSize() + count);
      pool.prestartAllCoreThreads();
    });
  }

  private static void tryToGrow(Runnable startThreads) {
    try {
      startThreads.run();
    } catch (OutOfMemoryError _) {
      // The system refuses a thread. The next task tries again.
    }
  }

  /* The thread survives a failed task, because it may be impossible to start a replacement. */
  private static void runGuarded(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      report(e);
    }
  }

  private static void report(Throwable failure) {
    Thread thread = Thread.currentThread();
    try {
      thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
    } catch (RuntimeException | Error _) {
      // Like the JVM, ignore a failure of the handler: there is nowhere left to report it.
    }
  }
}
