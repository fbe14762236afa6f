package io.primacy.election.node.console;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Writes output on its own thread, because writing blocks when nobody reads the output, and callers
 * must not block. When the queue is full, new items are dropped until it has drained. Then the
 * number of dropped items is reported.
 */
final class OutputQueue<T> {

  private static final int MAX_WAITING = 1_000;

  private final Consumer<T> output;
  private final IntFunction<T> droppedNotice;

  // All guarded by this.
  private final ArrayDeque<T> waiting = new ArrayDeque<>();
  private boolean writing;
  private boolean stalled; // Set when a flush times out.
  private int dropped;

  /**
   * Starts the thread.
   *
   * @param output writes one item, and may block
   * @param droppedNotice creates the item that reports how many items were dropped
   */
  OutputQueue(String threadName, Consumer<T> output, IntFunction<T> droppedNotice) {
    this.output = output;
    this.droppedNotice = droppedNotice;
    NodeThreads.start(threadName, this::writeLoop);
  }

  synchronized void add(T item) {
    if (dropped > 0 || waiting.size() == MAX_WAITING) {
      dropped++;
    } else {
      waiting.add(item);
      notifyAll();
    }
  }

  /**
   * Waits until everything is written, or the timeout expires. After one timeout, later calls
   * return immediately until the reader resumes.
   */
  synchronized void flush(Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      while (!stalled && (writing || !waiting.isEmpty())) {
        long remainingNanos = deadline - System.nanoTime();
        stalled = remainingNanos <= 0;
        if (!stalled) {
          TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void writeLoop() {
    try {
      while (true) {
        output.accept(next());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized T next() throws InterruptedException {
    if (waiting.isEmpty() && dropped > 0) {
      waiting.add(droppedNotice.apply(dropped));
      dropped = 0;
    }
    writing = false;
    stalled = false;
    notifyAll();
    while (waiting.isEmpty()) {
      wait();
    }
    writing = true;
    return waiting.remove();
  }
}
