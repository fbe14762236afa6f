package io.primacy.election.raft;

import java.lang.System.Logger.Level;

/**
 * Creates the threads of this store. JGroups creates its own, which {@link ParallelTcp} observes.
 */
final class RaftThreads {

  private RaftThreads() {}

  /** Creates a daemon thread without starting it. */
  static Thread daemon(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler(RaftThreads::report);
    return thread;
  }

  /* The application's own handler still gets the failure, because it may want to exit. */
  private static void report(Thread thread, Throwable failure) {
    try {
      System.getLogger(RaftThreads.class.getName())
          .log(Level.ERROR, "Thread " + thread.getName() + " failed", failure);
    } finally {
      Thread.UncaughtExceptionHandler ofApplication = Thread.getDefaultUncaughtExceptionHandler();
      if (ofApplication != null) {
        ofApplication.uncaughtException(thread, failure);
      }
    }
  }
}
