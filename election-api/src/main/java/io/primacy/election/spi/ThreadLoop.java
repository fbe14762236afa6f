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

  private record Entry(long at, long order, Runnable task) {}

  /* Times of the monotonic clock are compared by difference: they may overflow. */
  private static final Comparator<Entry> BY_TIME =
      (one, other) -> {
        int byTime = Long.compare(one.at - other.at, 0);
        return byTime != 0 ? byTime : Long.compare(one.order, other.order);
      };

  private final Object lock = new Object();
  private final ArrayDeque<Entry> tasks = new ArrayDeque<>(); // Guarded by lock.
  private final TreeSet<Entry> delayed = new TreeSet<>(BY_TIME); // Guarded by lock.
  private long submitted; // Guarded by lock.
  private boolean closed; // Guarded by lock.
  private boolean sleeps; // Guarded by lock.
  private long wakesAt; // Guarded by lock.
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
      tasks.add(new Entry(System.nanoTime(), submitted++, task));
      if (!sleeps) {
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
    boolean sleepsTooLong;
    synchronized (lock) {
      if (closed) {
        return () -> {};
      }
      Entry entry = new Entry(System.nanoTime() + nanos, submitted++, task);
      // Allocate the registration first, so that running out of memory leaves no timer behind.
      timer = () -> cancel(entry);
      delayed.add(entry);
      // Every store call sets a timer, so wake the thread only if this timer is the earliest.
      sleepsTooLong = sleeps && entry.at - wakesAt < 0;
    }
    if (sleepsTooLong) {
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
      long wait;
      synchronized (lock) {
        if (closed) {
          return null;
        }
        sleeps = false;
        Entry first = tasks.peek();
        Entry alarm = delayed.isEmpty() ? null : delayed.first();
        long now = System.nanoTime();
        wait = alarm == null ? FOREVER : alarm.at - now;
        if (alarm != null && wait <= 0 && (first == null || alarm.at - first.at < 0)) {
          delayed.remove(alarm);
          return alarm.task;
        }
        if (first != null) {
          tasks.remove();
          return first.task;
        }
        sleeps = true;
        wakesAt = now + wait;
      }
      // The thread parks, because a Condition would allocate memory, and Object.wait rounds up to
      // milliseconds. A task that was submitted in the meantime has unparked the thread, so this
      // returns immediately.
      LockSupport.parkNanos(this, wait);
      Thread.interrupted();
    }
  }
}
