package io.primacy.lab.cluster;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Sleeps, either to make a fault last or to poll for a condition that raises no event. */
public final class Pause {

  private Pause() {}

  /** Returns at once if the time is not positive. */
  public static void take(Duration time) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(time.toNanos());
  }
}
