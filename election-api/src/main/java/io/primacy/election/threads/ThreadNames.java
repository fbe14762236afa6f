package io.primacy.election.threads;

/** The names of this module's threads, as they appear in logs and thread dumps. */
public final class ThreadNames {

  /** The name of the thread that closes a node when the JVM shuts down. */
  static final String SHUTDOWN_HOOK = "primacy-shutdown";

  private ThreadNames() {}

  /** Names the event loop of a node. */
  public static String eventLoop(String node) {
    return "primacy-" + node;
  }

  /**
   * Names the thread that stops the leader's work if the lease expires while the event loop hangs.
   */
  public static String guardLoop(String node) {
    return eventLoop(node) + "-guard";
  }

  /** Names the thread that keeps the JVM alive while a node with an embedded voter is open. */
  public static String keepAlive(String node) {
    return eventLoop(node) + "-keep-alive";
  }

  /** Returns the name prefix for the threads that run the application's code. */
  public static String callbacks(String node) {
    return eventLoop(node) + "-user";
  }

  public static String callbackWorker(String prefix, int number) {
    return prefix + "-" + number;
  }

  /** Names the thread that adds a callback worker when all workers are blocked. */
  public static String callbackWatcher(String prefix) {
    return prefix + "-watch";
  }

  /** Names a thread that runs one callback that the executor has rejected. */
  public static String rejectedCallback(String prefix) {
    return prefix + "-rejected";
  }

  /** Names the thread of a {@code Contender.Task}. */
  public static String task(String election) {
    return "primacy-task-" + election;
  }

  /** Names the event loop of a blocking backend. */
  public static String storeLoop(String node) {
    return "store-" + node;
  }

  /** Names the thread that uses the connection of a blocking backend. */
  public static String storeWorker(String node) {
    return "store-worker-" + node;
  }

  /** Names a thread that closes a connection that hangs. */
  public static String storeAbort(String node) {
    return "store-abort-" + node;
  }

  /** Names the thread that closes a blocking backend. */
  public static String storeClose(String node) {
    return "store-close-" + node;
  }

  /**
   * Names the thread on which a closing voter records in a file that its run has ended, so that its
   * next process can close the old session.
   */
  public static String endedRun(String node) {
    return eventLoop(node) + "-ended-run";
  }

  /** Names a thread that connects to one database server on behalf of another thread. */
  public static String connect(Thread caller) {
    return caller.getName() + "-connect";
  }
}
