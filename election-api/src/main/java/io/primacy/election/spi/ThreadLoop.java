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
import org.jspecify.annotations.Nullable;

/**
 * A loop on one daemon thread.
 *
 * <p>The thread exists from the beginning and lasts until the close, whatever a task throws: it
 * alone ends leaderships, also when the process can create no thread and has no memory left. It
 * therefore allocates nothing between two tasks, which no executor of the JDK guarantees.
 */
final class ThreadLoop implements EventLoop {

  private static final Logger LOG = System.getLogger(ThreadLoop.class.getName());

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
  private long given; // Guarded by lock.
  private boolean closed; // Guarded by lock.
  private boolean sleeps; // Guarded by lock.
  private long wakesAt; // Guarded by lock.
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
      tasks.add(new Entry(System.nanoTime(), given++, task));
      if (!sleeps) {
        return;
      }
    }
    LockSupport.unpark(thread);
  }

  @Override
  public Registration schedule(Duration delay, Runnable task) {
    long nanos = Math.min(FOREVER, TimeUnit.NANOSECONDS.convert(delay)); // Saturates.
    Entry entry;
    boolean sleepsTooLong;
    synchronized (lock) {
      if (closed) {
        return () -> {};
      }
      entry = new Entry(System.nanoTime() + nanos, given++, task);
      delayed.add(entry);
      // Each call to a store sets a timer, and hardly any of them is the next one.
      sleepsTooLong = sleeps && entry.at - wakesAt < 0;
    }
    if (sleepsTooLong) {
      LockSupport.unpark(thread);
    }
    return () -> cancel(entry);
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
      thread.interrupt(); // It may wait in a task.
    }
    LockSupport.unpark(thread);
  }

  private void work() {
    Threads.runAll(
        this::next, LOG, Level.ERROR, "A task of the event loop failed; please report this");
  }

  /* Null at the end. */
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
      // A Condition would allocate memory, and Object.wait rounds up to milliseconds. A task that
      // was submitted in the meantime has unparked the thread, so this returns immediately.
      LockSupport.parkNanos(this, wait);
      Thread.interrupted();
    }
  }
}
