package io.primacy.lab.cluster;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Lets time pass, for a fault that must last or a condition that nothing announces. */
public final class Pause {

  private Pause() {}

  /** Returns at once if the time is not positive. */
  public static void take(Duration time) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(time.toNanos());
  }
}
