package io.primacy.election.threads;

/** The names of this module's threads, as they appear in logs and thread dumps. */
public final class ThreadNames {

  /** Closes a node when the JVM shuts down. */
  static final String SHUTDOWN_HOOK = "primacy-shutdown";

  private ThreadNames() {}

  /** The event loop of a node. */
  public static String eventLoop(String node) {
    return "primacy-" + node;
  }

  /** Stops the work when the lease ends while the event loop hangs. */
  public static String guardLoop(String node) {
    return eventLoop(node) + "-guard";
  }

  /** The prefix for the threads that run the application's code. */
  public static String callbacks(String node) {
    return eventLoop(node) + "-user";
  }

  public static String callbackWorker(String prefix, int number) {
    return prefix + "-" + number;
  }

  /** Adds a worker when all of them are blocked. */
  public static String callbackWatcher(String prefix) {
    return prefix + "-watch";
  }

  /** Runs one callback that the executor has rejected. */
  public static String rejectedCallback(String prefix) {
    return prefix + "-rejected";
  }

  /** The event loop of a blocking backend. */
  public static String storeLoop(String node) {
    return "store-" + node;
  }

  /** Uses the connection of a blocking backend. */
  public static String storeWorker(String node) {
    return "store-worker-" + node;
  }

  /** Closes a connection that hangs. */
  public static String storeAbort(String node) {
    return "store-abort-" + node;
  }

  /** Closes a blocking backend. */
  public static String storeClose(String node) {
    return "store-close-" + node;
  }

  /** Writes the file with which a closing voter leaves its session to its next process. */
  public static String endedRun(String node) {
    return eventLoop(node) + "-ended-run";
  }

  /** Connects to one database server on behalf of another thread. */
  public static String connect(Thread caller) {
    return caller.getName() + "-connect";
  }
}
