package io.primacy.election.internal.admin;

import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.threads.Threads;
import java.time.Duration;

/** Helpers for code that must keep working after a temporary {@link OutOfMemoryError}. */
public final class LowMemory {

  private LowMemory() {}

  /** Pauses briefly before a retry. */
  public static void pause() {
    Threads.pauseForMemory();
  }

  /**
   * Runs a task immediately, and then periodically until the returned registration is closed. This
   * method and the registration are confined to the event loop.
   *
   * <p>A run that throws does not stop the repetition, so the task must be able to resume from any
   * point. If the first run throws, the caller gets the exception instead of the registration.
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
      // The next run is scheduled first, so that a failure of the task cannot end the repetition.
      while (true) {
        try {
          next = loop.schedule(period, this);
          break;
        } catch (OutOfMemoryError _) {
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
