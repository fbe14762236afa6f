package io.primacy.ledger;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Adds up the time during which a probe fails. */
final class Downtime implements AutoCloseable {

  private static final long INTERVAL_MILLIS = 200;

  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private final Future<Duration> total;
  private volatile boolean stopping;

  Downtime(Callable<Boolean> isUp) {
    total = thread.submit(() -> measure(isUp));
  }

  private Duration measure(Callable<Boolean> isUp) throws Exception {
    long down = 0;
    while (!stopping) {
      long began = System.nanoTime();
      Thread.sleep(INTERVAL_MILLIS);
      down += isUp.call() ? 0 : System.nanoTime() - began;
    }
    return Duration.ofNanos(down);
  }

  Duration stop() throws Exception {
    stopping = true;
    return total.get(3, TimeUnit.MINUTES);
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
