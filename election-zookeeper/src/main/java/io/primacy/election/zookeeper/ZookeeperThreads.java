package io.primacy.election.zookeeper;

import java.lang.System.Logger.Level;
import java.util.concurrent.CountDownLatch;

/** Creates the threads of this store, except those of ZooKeeper's client and Curator. */
final class ZookeeperThreads {

  private ZookeeperThreads() {}

  /** Creates a daemon thread without starting it. */
  static Thread daemon(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler(ZookeeperThreads::report);
    return thread;
  }

  /**
   * Throws an {@link OutOfMemoryError} unless two threads can be created. A client starts two
   * threads. If the second one cannot be created, the first one keeps a session alive that cannot
   * be closed.
   */
  static void requireTwoThreads() {
    CountDownLatch tried = new CountDownLatch(1);
    daemon("zookeeper-probe", () -> awaitQuietly(tried)).start();
    try {
      daemon("zookeeper-probe", () -> {}).start();
    } finally {
      tried.countDown();
    }
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /* The application's own handler still gets the failure, because it may want to exit. */
  private static void report(Thread thread, Throwable failure) {
    try {
      System.getLogger(ZookeeperThreads.class.getName())
          .log(Level.ERROR, "Thread " + thread.getName() + " failed", failure);
    } finally {
      Thread.UncaughtExceptionHandler ofApplication = Thread.getDefaultUncaughtExceptionHandler();
      if (ofApplication != null) {
        ofApplication.uncaughtException(thread, failure);
      }
    }
  }
}
