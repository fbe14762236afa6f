package io.primacy.election.service;

import java.lang.System.Logger.Level;
import java.util.concurrent.ThreadFactory;

/**
 * Creates and names the threads of this module, and logs their uncaught exceptions. Event loops and
 * health checks get theirs from the {@code Environment}.
 */
final class ServiceThreads {

  /** Creates plain threads; tests replace it with a factory that fails. */
  static final ThreadFactory FACTORY = Thread::new;

  private static final String PREFIX = "primacy-";

  private ServiceThreads() {}

  /** Creates a daemon thread without starting it. */
  static Thread daemon(String name, Runnable task) {
    return daemon(FACTORY, name, task);
  }

  /** Creates a daemon thread with the given factory, without starting it. */
  static Thread daemon(ThreadFactory factory, String name, Runnable task) {
    Thread thread = factory.newThread(task);
    thread.setName(PREFIX + name);
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler(ServiceThreads::report);
    return thread;
  }

  /* The application's own handler still gets the failure, because it may want to exit. */
  private static void report(Thread thread, Throwable failure) {
    try {
      System.getLogger(ServiceThreads.class.getName())
          .log(Level.ERROR, "Thread " + thread.getName() + " failed", failure);
    } finally {
      Thread.UncaughtExceptionHandler ofApplication = Thread.getDefaultUncaughtExceptionHandler();
      if (ofApplication != null) {
        ofApplication.uncaughtException(thread, failure);
      }
    }
  }
}
