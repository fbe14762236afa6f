package io.primacy.election.internal;

import io.primacy.election.threads.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Logs for the threads that start and stop a node's work, which a blocked log must not hold up.
 *
 * <p>A caller waits for its line, so lines and callbacks keep their order. Once a line is overdue,
 * nobody waits until the log has caught up. The writer's thread exists only while there are lines.
 */
public final class LogWriter {

  private static final Logger LOG = System.getLogger(LogWriter.class.getName());

  private static final Duration LINE_TIMEOUT = Duration.ofMillis(500);
  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(5);
  static final int MAX_LINES = 10_000;

  private record Line(String thread, Runnable call) {}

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

  /** Runs a call of a logger under the name of this thread. Its failure is not passed on. */
  public void write(Runnable call) {
    Line line = new Line(Thread.currentThread().getName(), call);
    if (!handOver(line)) {
      run(call);
    }
  }

  /** Returns false if there is no thread to write the line. */
  private synchronized boolean handOver(Line line) {
    if (lines.size() >= MAX_LINES) {
      dropped++;
      return true;
    }
    if (lines.isEmpty()) {
      try {
        Threads.start(line.thread(), () -> writeFrom(line));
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

  private synchronized boolean awaitLines(Duration timeout) {
    long last = written + lines.size();
    long left = timeout.toNanos();
    long deadline = System.nanoTime() + left;
    boolean interrupted = false;
    for (; written < last && left > 0; left = deadline - System.nanoTime()) {
      try {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      } catch (InterruptedException e) {
        interrupted = true; // It is meant for the work.
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return written >= last;
  }

  private void writeFrom(Line first) {
    for (Line line = first; line != null; line = next()) {
      try {
        Thread.currentThread().setName(line.thread());
        run(line.call());
        long lost = takeDropped();
        if (lost > 0) {
          LOG.log(
              Level.WARNING,
              Plural.of(lost, "line was", "lines were") + " dropped, because the log was blocked");
        }
      } catch (RuntimeException | Error e) {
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

  private synchronized @Nullable Line next() {
    lines.remove();
    written++;
    isOverdue &= !lines.isEmpty();
    notifyAll();
    return lines.peek();
  }
}
