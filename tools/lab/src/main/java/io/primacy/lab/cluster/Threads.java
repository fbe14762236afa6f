package io.primacy.lab.cluster;

import java.util.concurrent.ThreadFactory;

/**
 * Creates the threads of the lab and the benchmarks. Each has a name for thread dumps. An exception
 * that ends one reaches the JVM's handler for uncaught exceptions, which prints it with that name.
 */
public final class Threads {

  private Threads() {}

  /** Creates a thread without starting it. It keeps the JVM alive if the calling thread does. */
  public static Thread create(String name, Runnable task) {
    return new Thread(task, name);
  }

  /** Creates a daemon thread without starting it. */
  public static Thread daemon(String name, Runnable task) {
    return Thread.ofPlatform().name(name).daemon().unstarted(task);
  }

  /** A factory for executors. */
  public static ThreadFactory named(String name) {
    return task -> create(name, task);
  }

  /** Unregisters a shutdown hook. If the JVM is already shutting down, the hook runs anyway. */
  public static void removeShutdownHook(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      // Java has no other way to tell that the shutdown has begun.
    }
  }
}
