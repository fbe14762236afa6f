package io.primacy.election.spi;

import io.primacy.election.threads.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An event loop on one daemon thread.
 *
 * <p>The thread exists from the beginning and runs until the loop is closed, whatever a task
 * throws. It must end leaderships even if the process has run out of threads and memory. It
 * therefore allocates nothing between two tasks, which no JDK executor guarantees.
 */
final class ThreadLoop implements EventLoop {

  private static final Logger LOG = System.getLogger(ThreadLoop.class.getName());

  /* Half the range, so that the difference between two due times cannot overflow. */
  private static final long FOREVER = Long.MAX_VALUE / 2;

  private record Entry(long dueNanos, long sequence, Runnable task) {}

  /* Times of the monotonic clock are compared by difference: they may overflow. */
  private static final Comparator<Entry> BY_TIME =
      (one, other) -> {
        int byTime = Long.compare(one.dueNanos - other.dueNanos, 0);
        return byTime != 0 ? byTime : Long.compare(one.sequence, other.sequence);
      };

  private final Object lock = new Object();
  private final ArrayDeque<Entry> tasks = new ArrayDeque<>(); // Guarded by lock.
  private final TreeSet<Entry> delayed = new TreeSet<>(BY_TIME); // Guarded by lock.
  private long nextSequence; // Guarded by lock.
  private boolean closed; // Guarded by lock.
  private boolean isParked; // Guarded by lock.
  private long wakeUpNanos; // Guarded by lock.
  private final Supplier<@Nullable Runnable> dueTasks = this::next; // Allocated up front.
  private final Thread thread;

  ThreadLoop(String name) {
    this.thread = Threads.newDaemon(name, this::work);
    thread.start();
  }

  @Override
  public void execute(Runnable task) {
    synchronized (lock) {
      if (closed) {
        LOG.log(Level.TRACE, "Dropped a task: the loop is closed");
        return;
      }
      tasks.add(new Entry(System.nanoTime(), nextSequence++, task));
      if (!isParked) {
        return;
      }
    }
    LockSupport.unpark(thread);
  }

  @Override
  public Registration schedule(Duration delay, Runnable task) {
    // The conversion saturates.
    long nanos = Math.min(FOREVER, TimeUnit.NANOSECONDS.convert(delay));
    Registration timer;
    boolean needsWakeUp;
    synchronized (lock) {
      if (closed) {
        return () -> {};
      }
      Entry entry = new Entry(System.nanoTime() + nanos, nextSequence++, task);
      // Allocate the registration first, so that running out of memory leaves no timer behind.
      timer = () -> cancel(entry);
      delayed.add(entry);
      // Every store call sets a timer, so wake the thread only if this timer is the earliest.
      needsWakeUp = isParked && entry.dueNanos - wakeUpNanos < 0;
    }
    if (needsWakeUp) {
      LockSupport.unpark(thread);
    }
    return timer;
  }

  private void cancel(Entry entry) {
    synchronized (lock) {
      delayed.remove(entry);
    }
  }

  @Override
  public void close() {
    synchronized (lock) {
      closed = true;
      tasks.clear();
      delayed.clear();
    }
    if (Thread.currentThread() != thread) {
      thread.interrupt(); // The thread may be blocked in a task.
    }
    LockSupport.unpark(thread);
  }

  private void work() {
    Threads.runAll(
        dueTasks, LOG, Level.ERROR, "A task of the event loop failed; please report this");
  }

  /* Blocks until a task is due. Returns null once the loop is closed. */
  private @Nullable Runnable next() {
    while (true) {
      long waitNanos;
      synchronized (lock) {
        if (closed) {
          return null;
        }
        isParked = false;
        Entry nextTask = tasks.peek();
        Entry nextTimer = delayed.isEmpty() ? null : delayed.first();
        long now = System.nanoTime();
        waitNanos = nextTimer == null ? FOREVER : nextTimer.dueNanos - now;
        // A due timer goes first, unless the next task was submitted before the timer became due.
        if (nextTimer != null
            && waitNanos <= 0
            && (nextTask == null || nextTimer.dueNanos - nextTask.dueNanos < 0)) {
          delayed.remove(nextTimer);
          return nextTimer.task;
        }
        if (nextTask != null) {
          tasks.remove();
          return nextTask.task;
        }
        isParked = true;
        wakeUpNanos = now + waitNanos;
      }
      // The thread parks, because a Condition would allocate memory, and Object.wait rounds up to
      // milliseconds. A task that was submitted in the meantime has unparked the thread, so this
      // returns immediately.
      LockSupport.parkNanos(this, waitNanos);
      // Clear any interrupt, which would keep the thread from parking again.
      Thread.interrupted();
    }
  }
}
