package io.primacy.election.zookeeper;

import io.primacy.election.internal.stores.DaemonThreads;
import java.util.concurrent.CountDownLatch;

/** Checks that ZooKeeper's client can create its threads. */
final class ZookeeperThreads {

  private ZookeeperThreads() {}

  /**
   * Throws an {@link OutOfMemoryError} unless two threads can be created. Call this before creating
   * a ZooKeeper client, which starts two threads. If the second one cannot be created, the client's
   * constructor throws, so the first thread keeps a session alive with no client to close.
   */
  static void requireTwoThreads() {
    CountDownLatch secondAttempted = new CountDownLatch(1);
    DaemonThreads.create("zookeeper-probe", () -> awaitQuietly(secondAttempted)).start();
    try {
      DaemonThreads.create("zookeeper-probe", () -> {}).start();
    } finally {
      secondAttempted.countDown();
    }
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
