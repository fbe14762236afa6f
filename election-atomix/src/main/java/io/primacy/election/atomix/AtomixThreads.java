package io.primacy.election.atomix;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.lang.System.Logger.Level;
import java.util.concurrent.ThreadFactory;

/** Creates the threads of this store, except those that Atomix creates itself. */
final class AtomixThreads {

  private AtomixThreads() {}

  /** Creates a daemon thread without starting it. */
  static Thread daemon(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler(AtomixThreads::report);
    return thread;
  }

  /** A factory for numbered daemon threads. Netty logs the failures of their tasks. */
  static ThreadFactory pool(String name) {
    return new DefaultThreadFactory(name, true);
  }

  /* The application's own handler still gets the failure, because it may want to exit. */
  private static void report(Thread thread, Throwable failure) {
    try {
      System.getLogger(AtomixThreads.class.getName())
          .log(Level.ERROR, "Thread " + thread.getName() + " failed", failure);
    } finally {
      Thread.UncaughtExceptionHandler ofApplication = Thread.getDefaultUncaughtExceptionHandler();
      if (ofApplication != null) {
        ofApplication.uncaughtException(thread, failure);
      }
    }
  }
}
