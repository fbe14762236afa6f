package io.primacy.election.core.node;

import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.TimeSource;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.Executor;

/**
 * An environment in which all nodes share the calling thread and a clock. Tasks and timers run in
 * the order of their times, and time passes when there is nothing to do.
 */
final class BusyLoop implements Environment, EventLoop, TimeSource {

  private record Entry(long at, long order, Runnable task) {}

  private final PriorityQueue<Entry> entries =
      new PriorityQueue<>(Comparator.comparingLong(Entry::at).thenComparingLong(Entry::order));
  private long now;
  private long given;

  /** Runs what is due within this time. */
  void pass(Duration length) {
    long end = now + length.toNanos();
    while (!entries.isEmpty() && entries.peek().at <= end && now <= end) {
      Entry next = entries.remove();
      now = Math.max(now, next.at);
      next.task.run();
    }
    now = Math.max(now, end);
  }

  /** The running task takes this time, in which nothing else runs. */
  void work(Duration length) {
    now += length.toNanos();
  }

  @Override
  public void execute(Runnable task) {
    entries.add(new Entry(now, given++, task));
  }

  @Override
  public Registration schedule(Duration delay, Runnable task) {
    Entry entry = new Entry(now + delay.toNanos(), given++, task);
    entries.add(entry);
    return () -> entries.remove(entry);
  }

  /** Other nodes still need the loop. */
  @Override
  public void close() {}

  @Override
  public long nanoTime() {
    return now;
  }

  @Override
  public long wallMillis() {
    return now / 1_000_000;
  }

  @Override
  public TimeSource time() {
    return this;
  }

  @Override
  public EventLoop newLoop(String name) {
    return this;
  }

  @Override
  public Executor newCallbacks(String name) {
    return this;
  }

  @Override
  public long nonce() {
    return given++;
  }
}
