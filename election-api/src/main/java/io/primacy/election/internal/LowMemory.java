package io.primacy.election.internal;

import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.threads.Threads;
import java.time.Duration;

/** For the parts that must work again after a passing {@link OutOfMemoryError}. */
public final class LowMemory {

  private LowMemory() {}

  /** Pauses briefly before a retry. */
  public static void pause() {
    Threads.pauseForMemory();
  }

  /**
   * Runs a task now and then periodically, whatever it throws. A run can be cut short anywhere, so
   * the next one must make up for it. Call this, and close the result, on the loop.
   */
  public static Registration repeat(EventLoop loop, Duration period, Runnable task) {
    Repeated repeated = new Repeated(loop, period, task);
    repeated.run();
    return repeated;
  }

  private static final class Repeated implements Runnable, Registration {

    private final EventLoop loop;
    private final Duration period;
    private final Runnable task;
    private Registration next = () -> {};

    Repeated(EventLoop loop, Duration period, Runnable task) {
      this.loop = loop;
      this.period = period;
      this.task = task;
    }

    @Override
    public void run() {
      while (true) {
        try {
          next = loop.schedule(period, this);
          break;
        } catch (OutOfMemoryError e) {
          pause();
        }
      }
      task.run();
    }

    @Override
    public void close() {
      next.close();
    }
  }
}
