package io.primacy.election.node.console;

import io.primacy.election.internal.stores.DaemonThreads;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Creates and names the threads of nodes and commands, and logs their uncaught exceptions. Only the
 * HTTP server has a pool of its own.
 */
public final class NodeThreads {

  private static final String PREFIX = "primacy-";

  private NodeThreads() {}

  /** Creates a daemon thread without starting it. */
  public static Thread daemon(String name, Runnable task) {
    return DaemonThreads.create(PREFIX + name, task);
  }

  /** Starts a daemon thread. */
  public static Thread start(String name, Runnable task) {
    Thread thread = daemon(name, task);
    thread.start();
    return thread;
  }

  /** Registers a shutdown hook, and returns it so that it can be removed. */
  public static Thread onShutdown(Runnable task) {
    Thread hook = daemon("stop", task); // The JVM waits for all hooks, even for daemons.
    Runtime.getRuntime().addShutdownHook(hook);
    return hook;
  }

  /** Creates a pool of daemon threads, which the caller must shut down. */
  public static ExecutorService pool(String name, int size) {
    return Executors.newFixedThreadPool(size, task -> daemon(name, task));
  }
}
