package io.primacy.election.kubernetes.internal;

import io.primacy.election.spi.DaemonThreads;
import io.primacy.election.spi.Registration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A thread pool that grows on demand, for tasks that must not block an event loop. If the system
 * refuses to create a thread, the task waits for the next available thread, because throwing would
 * kill the event loop or the HTTP client, and with it every election in this process. Callers have
 * their own timeouts.
 */
public final class KubernetesThreads implements Executor {

  /**
   * The pool for tasks that block. Shared by all stores in this process, like their HTTP clients.
   */
  public static final KubernetesThreads SHARED =
      new KubernetesThreads(task -> daemon("kubernetes-client", task));

  /**
   * The pool for the HTTP clients' own tasks, which must never queue behind a call that waits for
   * them.
   */
  public static final KubernetesThreads HTTP =
      new KubernetesThreads(task -> daemon("kubernetes-client-http", task));

  private static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ThreadFactory factory;

  // All guarded by this. A ThreadPoolExecutor is not used, because it either grows or queues.
  private final Queue<Runnable> queue = new ArrayDeque<>();
  private int threads; // Bounded in practice by the limit on open requests.
  private int idleThreads;
  private int reservedThreads;

  KubernetesThreads(ThreadFactory factory) {
    this.factory = factory;
  }

  @Override
  public void execute(Runnable task) {
    if (enqueue(task)) {
      startThread();
    }
  }

  /** Queues a task, and returns whether another thread is needed. */
  private synchronized boolean enqueue(Runnable task) {
    queue.add(task);
    notify();
    return queue.size() > idleThreads || threads < reservedThreads;
  }

  /**
   * Keeps this many more threads alive even when they are idle, in case the system later refuses
   * new ones. Closing the result releases them, and must be done only once.
   */
  public Registration reserve(int count) {
    for (int missing = addReserve(count); missing > 0; missing--) {
      startThread();
    }
    return () -> addReserve(-count);
  }

  /** Changes the number of reserved threads, and returns how many must still be started. */
  private synchronized int addReserve(int count) {
    reservedThreads += count;
    notifyAll();
    return reservedThreads - threads;
  }

  private void startThread() {
    addThreads(1);
    try {
      factory.newThread(this::work).start();
    } catch (OutOfMemoryError noThread) {
      addThreads(-1); // The next task tries again.
    }
  }

  private synchronized void addThreads(int count) {
    threads += count;
  }

  private void work() {
    while (runNext()) {
      Thread.interrupted(); // The cancellation of one request must not abort the next.
    }
  }

  /*
   * Runs one task, or returns false if the thread should exit. The thread survives a failed task,
   * because it may be impossible to start a replacement.
   */
  private boolean runNext() {
    Runnable task = next();
    if (task == null) {
      return false;
    }
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      report(e);
    }
    return true;
  }

  private static void report(Throwable failure) {
    Thread thread = Thread.currentThread();
    try {
      thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
    } catch (RuntimeException | Error ignored) {
      // Like the JVM, ignore a failure of the handler: there is nowhere left to report it.
    }
  }

  /** Waits for the next task. Returns null if this thread is no longer needed. */
  private synchronized @Nullable Runnable next() {
    long idleDeadline = System.nanoTime() + KEEP_ALIVE_NANOS;
    while (queue.isEmpty()) {
      long remainingNanos =
          threads > reservedThreads ? idleDeadline - System.nanoTime() : Long.MAX_VALUE;
      if (remainingNanos <= 0) {
        threads--;
        return null;
      }
      idleThreads++;
      try {
        TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
      } catch (InterruptedException ignored) {
        // The interrupt was meant for a request that has ended.
      } finally {
        idleThreads--;
      }
    }
    return queue.remove();
  }

  private static Thread daemon(String name, Runnable task) {
    return DaemonThreads.create("io.primacy.election.kubernetes.KubernetesThreads", name, task);
  }
}
