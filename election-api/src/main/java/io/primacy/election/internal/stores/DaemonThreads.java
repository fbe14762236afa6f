package io.primacy.election.internal.stores;

import io.primacy.election.threads.Threads;
import java.lang.System.Logger.Level;
import java.util.concurrent.ThreadFactory;

/** Creates daemon threads that log their uncaught exceptions. */
public final class DaemonThreads {

  private DaemonThreads() {}

  /** Creates a thread without starting it. */
  public static Thread create(String name, Runnable task) {
    return create(Threads.PLATFORM, name, task);
  }

  /** Creates the thread with the given factory, so that a test can simulate a limit on threads. */
  public static Thread create(ThreadFactory factory, String name, Runnable task) {
    Thread thread = Threads.newDaemon(factory, name, task);
    thread.setUncaughtExceptionHandler(DaemonThreads::report);
    return thread;
  }

  /* The application's own handler still gets the failure, because it may want to exit. */
  private static void report(Thread thread, Throwable failure) {
    try {
      System.getLogger(DaemonThreads.class.getName())
          .log(Level.ERROR, "Thread " + thread.getName() + " failed", failure);
    } finally {
      Thread.UncaughtExceptionHandler defaultHandler = Thread.getDefaultUncaughtExceptionHandler();
      if (defaultHandler != null) {
        defaultHandler.uncaughtException(thread, failure);
      }
    }
  }
}
