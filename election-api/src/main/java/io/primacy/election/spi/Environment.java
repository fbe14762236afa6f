package io.primacy.election.spi;

import java.util.concurrent.Executor;

/**
 * Provides clocks, event loops, threads for callbacks, and random numbers. A test can replace it to
 * run a whole cluster in virtual time.
 *
 * <p>{@link #system()} uses the real clocks and threads.
 */
public interface Environment {

  /** Returns the clocks. Called often, on any thread. */
  TimeSource time();

  /**
   * Creates a loop that runs one task at a time, in order.
   *
   * @param name the name of the thread, if there is one
   */
  EventLoop newLoop(String name);

  /**
   * Creates an executor for callbacks. Tasks can run in parallel, and a blocked task does not stop
   * later ones. If the executor is {@link AutoCloseable}, it is closed with its elections; earlier
   * tasks, and the tasks that they add, still run.
   *
   * @param name the name of the threads
   */
  Executor newCallbacks(String name);

  /** Returns a new random number, which is used to identify a process or a request. */
  long nonce();

  /**
   * Describes this process for operators, for example {@code 4711@host-a}, or {@code 1@pod/machine}
   * in Kubernetes; empty if it has no name. It is written to the store, where a second process of
   * the same node finds it.
   */
  default String process() {
    return "";
  }

  /**
   * Runs a task when the process shuts down. The shutdown waits for the task. A simulated process
   * does not shut down.
   *
   * @return a registration that cancels the task when it is closed
   */
  default Registration atShutdown(Runnable task) {
    return () -> {};
  }

  /**
   * Returns the environment with the real clocks and threads, and a secure source of random
   * numbers.
   */
  static Environment system() {
    return SystemEnvironment.INSTANCE;
  }
}
