package io.primacy.election.kubernetes.internal;

import io.primacy.election.spi.DaemonThreads;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs tasks that must not block an event loop. If the system refuses to create a thread, the task
 * waits for the next available one, because throwing would kill the event loop or the HTTP client,
 * and with it every election in this process. Callers have their own timeouts.
 */
public final class KubernetesThreads implements Executor {

  /** Shared by all stores in this process, like their HTTP clients. */
  public static final KubernetesThreads SHARED =
      new KubernetesThreads(task -> daemon("kubernetes-client", task));

  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
  private final ThreadPoolExecutor pool;

  KubernetesThreads(ThreadFactory factory) {
    this.pool =
        new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE, // Bounded in practice by the limit on open requests.
            1, // Idle threads exit quickly.
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            factory);
  }

  @Override
  public void execute(Runnable task) {
    waiting.add(task);
    try {
      pool.execute(this::runWaiting);
    } catch (OutOfMemoryError e) { // This is how Java reports that it cannot create a thread. The
      // task stays queued for a running thread, or for the thread that
      // the next task starts.
    }
  }

  private void runWaiting() {
    for (Runnable task = waiting.poll(); task != null; task = waiting.poll()) {
      task.run();
    }
  }

  private static Thread daemon(String name, Runnable task) {
    return DaemonThreads.create("io.primacy.election.kubernetes.KubernetesThreads", name, task);
  }
}
