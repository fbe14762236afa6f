package io.primacy.election.zookeeper;

import io.primacy.election.internal.DaemonThreads;
import java.util.concurrent.CountDownLatch;

/** Creates the threads of this store, except those of ZooKeeper's client and Curator. */
final class ZookeeperThreads {

  private ZookeeperThreads() {}

  /** Creates a daemon thread without starting it. */
  static Thread daemon(String name, Runnable task) {
    return DaemonThreads.create(ZookeeperThreads.class.getName(), name, task);
  }

  /**
   * Throws an {@link OutOfMemoryError} unless two threads can be created. Call this before creating
   * a ZooKeeper client, which starts two threads. If the second one cannot be created, the client's
   * constructor throws, so the first thread keeps a session alive with no client to close.
   */
  static void requireTwoThreads() {
    CountDownLatch secondAttempted = new CountDownLatch(1);
    daemon("zookeeper-probe", () -> awaitQuietly(secondAttempted)).start();
    try {
      daemon("zookeeper-probe", () -> {}).start();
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
