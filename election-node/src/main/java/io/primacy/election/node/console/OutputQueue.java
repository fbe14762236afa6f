package io.primacy.election.node.console;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Writes output on a thread of its own: when nobody reads the output, writing blocks, and the
 * callers must continue. If too many parts wait, further ones are dropped until all waiting ones
 * are written. Then their number is reported.
 */
final class OutputQueue<T> {

  private static final int MAX_WAITING = 1_000;

  private final Consumer<T> output;
  private final IntFunction<T> report;

  // All guarded by this.
  private final ArrayDeque<T> waiting = new ArrayDeque<>();
  private boolean writing;
  private boolean stalled; // Since a flush without success.
  private int dropped;

  /**
   * Starts the thread.
   *
   * @param output writes one part, and may block
   * @param report returns the part that reports how many are missing
   */
  OutputQueue(String thread, Consumer<T> output, IntFunction<T> report) {
    this.output = output;
    this.report = report;
    NodeThreads.start(thread, this::write);
  }

  synchronized void add(T part) {
    if (dropped > 0 || waiting.size() == MAX_WAITING) {
      dropped++;
    } else {
      waiting.add(part);
      notifyAll();
    }
  }

  /**
   * Waits until everything is written, at most for the limit, and only once for a stalled reader.
   */
  synchronized void flush(Duration limit) {
    long end = System.nanoTime() + limit.toNanos();
    try {
      while (!stalled && (writing || !waiting.isEmpty())) {
        long left = end - System.nanoTime();
        stalled = left <= 0;
        if (!stalled) {
          TimeUnit.NANOSECONDS.timedWait(this, left);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void write() {
    try {
      while (true) {
        output.accept(next());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized T next() throws InterruptedException {
    if (waiting.isEmpty() && dropped > 0) {
      waiting.add(report.apply(dropped));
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
