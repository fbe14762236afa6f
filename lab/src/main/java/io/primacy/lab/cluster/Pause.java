package io.primacy.lab.cluster;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Lets time pass, for a fault that must last or a condition that nothing announces. */
public final class Pause {

  private Pause() {}

  /** Returns at once if the time is not positive. */
  public static void take(Duration time) throws InterruptedException {
    long deadline = System.nanoTime() + time.toNanos();
    for (long left = time.toNanos(); left > 0; left = deadline - System.nanoTime()) {
      LockSupport.parkNanos(left);
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
    }
  }
}
