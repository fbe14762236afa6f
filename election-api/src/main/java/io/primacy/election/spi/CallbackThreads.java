package io.primacy.election.spi;

import io.primacy.election.threads.ThreadNames;
import io.primacy.election.threads.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A thread pool for user code. It stays small, and adds a thread only when tasks block.
 *
 * <p>Two workers serve any number of elections. When no task was taken from the queue for {@link
 * #BLOCKED_AFTER_NANOS}, every worker is stuck in user code and a separate <i>watcher</i> thread
 * starts another worker, up to {@link #MAX_WORKERS}.
 *
 * <p>A leader must be told that its leadership has ended, even if the process cannot create any
 * more threads. Therefore the watcher exists from the beginning, the first two workers stay until
 * the pool is closed, and the watcher runs the tasks itself when it cannot start another worker.
 */
final class CallbackThreads implements Executor, AutoCloseable {

  private static final Logger LOG = System.getLogger(CallbackThreads.class.getName());

  private static final int CORE_WORKERS = 2;

  /** Once this many callbacks are blocked, later ones wait. */
  private static final int MAX_WORKERS = 512;

  private static final long BLOCKED_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long FOREVER = Long.MAX_VALUE;

  private final String name;
  private final TimeSource time;
  private final ThreadFactory factory;

  // These are allocated up front, because memory may have run out by the time a thread starts.
  private final Supplier<@Nullable Runnable> workerTasks = this::nextWorkerTask;
  private final Supplier<@Nullable Runnable> watcherTasks = this::nextWatcherTask;

  private final Object lock = new Object();
  private final ArrayDeque<Runnable> queue = new ArrayDeque<>(); // Guarded by lock.
  private int workers; // Guarded by lock.
  private int idleWorkers; // Guarded by lock.
  private int startedWorkers; // Guarded by lock.
  private long lastTakenNanos; // Guarded by lock.
  private boolean watcherRunning; // Guarded by lock.
  private @Nullable Thread idleWatcher; // Guarded by lock.
  private boolean closed; // Guarded by lock.
  private boolean warned; // Guarded by lock.

  CallbackThreads(String name, TimeSource time) {
    this(name, time, Threads.PLATFORM);
  }

  CallbackThreads(String name, TimeSource time, ThreadFactory factory) {
    this.name = name;
    this.time = time;
    this.factory = factory;
    synchronized (lock) {
      Threads.newDaemon(factory, ThreadNames.callbackWatcher(name), this::watch).start();
      watcherRunning = true;
    }
  }

  /**
   * Runs a task later.
   *
   * @throws RejectedExecutionException after {@link #close}, if all threads have exited and no new
   *     one can be created
   */
  @Override
  public void execute(Runnable task) {
    synchronized (lock) {
      if (queue.isEmpty()) {
        lastTakenNanos = time.nanoTime();
      }
      queue.add(task);
      // The watcher may have exited after close().
      watcherRunning =
          watcherRunning || tryStartThread(ThreadNames.callbackWatcher(name), this::watch);
      if (idleWorkers < queue.size() && workers < CORE_WORKERS) {
        startWorker();
      }
      if (workers == 0 && !watcherRunning) {
        queue.removeLast();
        throw new RejectedExecutionException("The threads " + name + " have ended");
      }
      lock.notify(); // Not notifyAll: each needless wake-up delays the thread that does the work.
      if (idleWorkers < queue.size()) {
        wakeWatcher();
      }
    }
  }

  /**
   * Lets the threads exit as soon as they are idle. Queued tasks still run, and so do the tasks
   * that they submit: a contender that returns from {@code granted} after the close must still be
   * told that it no longer leads.
   */
  @Override
  public void close() {
    synchronized (lock) {
      closed = true;
      lock.notifyAll();
      wakeWatcher();
    }
  }

  /* Called with the lock held. */
  private void wakeWatcher() {
    LockSupport.unpark(idleWatcher);
    idleWatcher = null;
  }

  /* Called with the lock held. Returns whether a worker was started. */
  private boolean startWorker() {
    boolean isStarted =
        tryStartThread(ThreadNames.callbackWorker(name, startedWorkers + 1), this::work);
    startedWorkers += isStarted ? 1 : 0;
    workers += isStarted ? 1 : 0;
    return isStarted;
  }

  /* Called with the lock held. Returns whether the thread was started. */
  private boolean tryStartThread(String threadName, Runnable body) {
    try {
      Threads.newDaemon(factory, threadName, body).start();
      warned = false;
      return true;
    } catch (RuntimeException | Error e) { // Java reports a thread limit as an OutOfMemoryError.
      if (!warned) {
        warned = true;
        Threads.tryToLog(
            LOG,
            Level.WARNING,
            "Cannot create another thread for callbacks; the existing threads will run them",
            e);
      }
      return false;
    }
  }

  private void work() {
    Threads.runAll(workerTasks, LOG, Level.WARNING, "A callback failed");
  }

  private void watch() {
    Threads.runAll(watcherTasks, LOG, Level.WARNING, "A callback failed");
  }

  /* Returns the next task, or null if the worker should exit. A worker exits in no other way. */
  private @Nullable Runnable nextWorkerTask() {
    synchronized (lock) {
      while (queue.isEmpty()) {
        if (closed || workers > CORE_WORKERS) {
          workers--;
          return null;
        }
        idleWorkers++;
        await();
        idleWorkers--;
      }
      lastTakenNanos = time.nanoTime();
      return queue.poll();
    }
  }

  /*
   * Adds workers while all are blocked. Returns a task for the watcher to run itself if no worker
   * can be started, or null once the pool is closed.
   */
  private @Nullable Runnable nextWatcherTask() {
    while (true) {
      boolean isIdle;
      synchronized (lock) {
        isIdle = queue.isEmpty();
        idleWatcher = isIdle ? Thread.currentThread() : null;
        if (isIdle && closed) {
          watcherRunning = false;
          return null;
        }
        boolean stuck =
            !isIdle && idleWorkers == 0 && time.nanoTime() - lastTakenNanos >= BLOCKED_AFTER_NANOS;
        if (stuck && workers < MAX_WORKERS) {
          lastTakenNanos = time.nanoTime();
          if (!startWorker()) {
            return queue.poll();
          }
        }
      }
      // The watcher parks, because waiting on the lock would steal notifications from the workers,
      // and a latch needs memory.
      LockSupport.parkNanos(this, isIdle ? FOREVER : BLOCKED_AFTER_NANOS);
      // Clear any interrupt, which would keep the thread from parking again.
      Thread.interrupted();
    }
  }

  /* Waits until the lock is notified, and swallows an interrupt. */
  private void await() {
    try {
      TimeUnit.NANOSECONDS.timedWait(lock, FOREVER);
    } catch (InterruptedException _) {
      // The exception has cleared the flag, and the caller's loop checks the queue again.
    }
  }
}
