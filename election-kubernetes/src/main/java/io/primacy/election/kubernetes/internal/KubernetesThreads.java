package io.primacy.election.kubernetes.internal;

import io.primacy.election.spi.DaemonThreads;
import io.primacy.election.spi.Registration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs tasks that must not block an event loop. If the system refuses to create a thread, the task
 * waits for the next available one, because throwing would kill the event loop or the HTTP client,
 * and with it every election in this process. Callers have their own timeouts.
 */
public final class KubernetesThreads implements Executor {

  /** For tasks that block. Shared by all stores in this process, like their HTTP clients. */
  public static final KubernetesThreads SHARED =
      new KubernetesThreads(task -> daemon("kubernetes-client", task));

  /** For the HTTP clients' own tasks, which must never queue behind a call that waits for them. */
  public static final KubernetesThreads HTTP =
      new KubernetesThreads(task -> daemon("kubernetes-client-http", task));

  /** Accepts a task only for an idle thread, so that the pool grows instead of queueing. */
  private static final class HandOff extends LinkedTransferQueue<Runnable> {
    private static final long serialVersionUID = 1;

    @Override
    public boolean offer(Runnable task) {
      return tryTransfer(task);
    }
  }

  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
  private final HandOff turns = new HandOff();
  private final ThreadPoolExecutor pool;

  KubernetesThreads(ThreadFactory factory) {
    this.pool =
        new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE, // Bounded in practice by the limit on open requests.
            1, // Idle threads exit quickly.
            TimeUnit.SECONDS,
            turns,
            factory);
  }

  @Override
  public void execute(Runnable task) {
    waiting.add(task);
    try {
      pool.execute(this::runWaiting);
    } catch (OutOfMemoryError noThread) {
      turns.put(this::runWaiting); // A thread may have just left runWaiting.
    }
  }

  /** Keeps idle threads for the time when none can be created. Close the result only once. */
  public Registration reserve(int count) {
    addReserve(count);
    return () -> addReserve(-count);
  }

  private synchronized void addReserve(int count) {
    try {
      pool.setCorePoolSize(pool.getCorePoolSize() + count);
      pool.prestartAllCoreThreads();
    } catch (OutOfMemoryError noThread) {
      // The next tasks try again.
    }
  }

  private void runWaiting() {
    for (Runnable task = waiting.poll(); task != null; task = waiting.poll()) {
      task.run();
      Thread.interrupted(); // The cancellation of one request must not abort the next.
    }
  }

  private static Thread daemon(String name, Runnable task) {
    return DaemonThreads.create("io.primacy.election.kubernetes.KubernetesThreads", name, task);
  }
}
