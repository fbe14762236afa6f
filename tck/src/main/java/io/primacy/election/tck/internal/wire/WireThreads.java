package io.primacy.election.tck.internal.wire;

import java.util.concurrent.TimeUnit;

/**
 * Creates the threads of proxies and fuzzers, as daemons, so that they cannot keep a test JVM
 * alive.
 */
public final class WireThreads {

  private WireThreads() {}

  public static Thread start(String name, Runnable task) {
    return Thread.ofPlatform().name(name).daemon().start(task);
  }

  /**
   * Sleeps, and returns true. If interrupted, returns false at once and keeps the interrupt flag
   * set.
   */
  public static boolean sleep(long nanos) {
    try {
      TimeUnit.NANOSECONDS.sleep(nanos);
      return true;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
