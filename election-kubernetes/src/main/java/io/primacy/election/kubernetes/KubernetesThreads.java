package io.primacy.election.kubernetes;

import java.lang.System.Logger.Level;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs what must not block an event loop. While the system refuses new threads, tasks wait for the
 * next one: an error would end the event loop, or the HTTP client, and so all elections of this
 * process. Callers have time limits of their own.
 */
final class KubernetesThreads implements Executor {

  /** All stores of this process share it, like their HTTP clients. */
  static final KubernetesThreads SHARED =
      new KubernetesThreads(task -> daemon("kubernetes-client", task));

  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
  private final ThreadPoolExecutor pool;

  KubernetesThreads(ThreadFactory factory) {
    this.pool =
        new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE, // Each request needs one for a moment, and their number is limited.
            1, // An idle thread ends soon.
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            factory);
  }

  @Override
  public void execute(Runnable task) {
    waiting.add(task);
    try {
      pool.execute(this::runWaiting);
    } catch (OutOfMemoryError e) { // Java reports in this way that it can create no thread.
      // A thread that runs takes the task, or the one of the next task.
    }
  }

  private void runWaiting() {
    for (Runnable task = waiting.poll(); task != null; task = waiting.poll()) {
      task.run();
    }
  }

  static Thread daemon(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler(KubernetesThreads::report);
    return thread;
  }

  /* The application's own handler still gets the failure, because it may want to exit. */
  private static void report(Thread thread, Throwable failure) {
    try {
      System.getLogger(KubernetesThreads.class.getName())
          .log(Level.ERROR, "Thread " + thread.getName() + " failed", failure);
    } finally {
      Thread.UncaughtExceptionHandler ofApplication = Thread.getDefaultUncaughtExceptionHandler();
      if (ofApplication != null) {
        ofApplication.uncaughtException(thread, failure);
      }
    }
  }
}
