package io.primacy.election.internal.text;

import io.primacy.election.threads.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes log lines on a separate thread, so that a blocked logger cannot hold up the threads that
 * start and stop a node's work.
 *
 * <p>A caller normally waits until its line is written, which keeps the lines in order with the
 * application's callbacks. Once such a wait times out, no caller waits until the queue is empty
 * again. The writer thread exists only while lines are queued.
 */
public final class LogWriter {

  private static final Logger LOG = System.getLogger(LogWriter.class.getName());

  private static final Duration LINE_TIMEOUT = Duration.ofMillis(500);
  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(5);
  static final int MAX_LINES = 10_000;

  private record Line(String threadName, Runnable call) {}

  private final Duration lineTimeout;

  // All guarded by this.
  private final ArrayDeque<Line> lines = new ArrayDeque<>(); // The first one is being written.
  private long written;
  private long dropped;
  private boolean isOverdue;

  public LogWriter() {
    this(LINE_TIMEOUT);
  }

  LogWriter(Duration lineTimeout) {
    this.lineTimeout = lineTimeout;
  }

  /**
   * Runs a logging call on the writer thread, under the caller's thread name. Exceptions from the
   * logger do not reach the caller.
   */
  public void write(Runnable call) {
    Line line = new Line(Thread.currentThread().getName(), call);
    if (!enqueue(line)) {
      run(call);
    }
  }

  /**
   * Queues the line and waits for it, or drops it if the queue is full. Returns false if the writer
   * thread cannot be started.
   */
  private synchronized boolean enqueue(Line line) {
    if (lines.size() >= MAX_LINES) {
      dropped++;
      return true;
    }
    if (lines.isEmpty()) {
      try {
        Threads.start(line.threadName(), () -> writeFrom(line));
      } catch (OutOfMemoryError noThread) {
        return false;
      }
    }
    lines.add(line);
    if (!isOverdue && !awaitLines(lineTimeout)) {
      isOverdue = true;
    }
    return true;
  }

  /** Gives a slow log some time for the queued lines, before the process may exit. */
  public synchronized void flush() {
    awaitLines(FLUSH_TIMEOUT);
  }

  /** Waits for the lines that are queued at this moment. Returns false on a timeout. */
  private synchronized boolean awaitLines(Duration timeout) {
    long targetCount = written + lines.size();
    long remainingNanos = timeout.toNanos();
    long deadline = System.nanoTime() + remainingNanos;
    boolean interrupted = false;
    for (;
        written < targetCount && remainingNanos > 0;
        remainingNanos = deadline - System.nanoTime()) {
      try {
        TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
      } catch (InterruptedException _) {
        interrupted = true; // The interrupt is meant for the caller's work, and is restored below.
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return written >= targetCount;
  }

  private void writeFrom(Line first) {
    for (Line line = first; line != null; line = finishLineAndPeek()) {
      try {
        Thread.currentThread().setName(line.threadName());
        run(line.call());
        long lost = takeDropped();
        if (lost > 0) {
          LOG.log(
              Level.WARNING,
              Plural.of(lost, "line was", "lines were") + " dropped, because the log was blocked");
        }
      } catch (RuntimeException | Error _) {
        // The logger fails or memory has run out, so nothing can be reported.
      }
    }
  }

  private static void run(Runnable call) {
    try {
      call.run();
    } catch (Throwable e) {
      Threads.tryToLog(LOG, Level.WARNING, "A logger threw an exception", e);
    }
  }

  private synchronized long takeDropped() {
    long count = dropped;
    dropped = 0;
    return count;
  }

  private synchronized @Nullable Line finishLineAndPeek() {
    lines.remove();
    written++;
    isOverdue &= !lines.isEmpty();
    notifyAll();
    return lines.peek();
  }
}
