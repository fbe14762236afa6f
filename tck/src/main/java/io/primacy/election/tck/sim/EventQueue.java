package io.primacy.election.tck.sim;

import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * A virtual clock and the tasks that wait for it, ordered by their time and then by when they were
 * added. Only {@link #now} is thread-safe.
 */
final class EventQueue {

  /** The wall clock at the start of every simulation. */
  static final long WALL_START_MILLIS = 1_700_000_000_000L;

  /** A task and the time in nanoseconds at which it is due. */
  record Event(long at, long order, Runnable task) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return at != other.at ? Long.compare(at, other.at) : Long.compare(order, other.order);
    }
  }

  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private long nextOrder;
  private volatile long now;

  /** Returns the virtual time, in nanoseconds since the start. */
  long now() {
    return now;
  }

  Event add(long at, Runnable task) {
    Event event = new Event(at, nextOrder++, task);
    events.add(event);
    return event;
  }

  void cancel(Event event) {
    events.remove(event);
  }

  /**
   * Removes the next task and moves the clock to its time. If no task is due by {@code end}, moves
   * the clock to {@code end} and returns null.
   */
  @Nullable Runnable takeUntil(long end) {
    Event next = events.peek();
    if (next == null || next.at > end) {
      advanceTo(end);
      return null;
    }
    events.remove();
    advanceTo(next.at);
    return next.task;
  }

  /** Moves the clock forward without running anything, so tasks can become overdue. */
  void advanceTo(long time) {
    if (time > now) {
      now = time;
    }
  }
}
