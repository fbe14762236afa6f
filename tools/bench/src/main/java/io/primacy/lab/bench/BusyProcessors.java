package io.primacy.lab.bench;

import io.primacy.lab.cluster.Threads;
import java.time.Duration;

/** Keeps all processors busy, with a thread for each. */
final class BusyProcessors implements AutoCloseable {

  private volatile boolean closed;

  private BusyProcessors() {}

  /** Returns immediately. The threads stop after the given time, or when this is closed. */
  static BusyProcessors start(Duration time) {
    BusyProcessors busy = new BusyProcessors();
    long end = System.nanoTime() + time.toNanos();
    for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
      Threads.daemon("keeps-a-processor-busy", () -> busy.spin(end)).start();
    }
    return busy;
  }

  private void spin(long end) {
    while (!closed && System.nanoTime() - end < 0) {
      Thread.onSpinWait();
    }
  }

  @Override
  public void close() {
    closed = true;
  }
}
