package io.primacy.election.raft;

/**
 * Creates the threads of this store. JGroups creates its own, which {@link ParallelTcp} observes.
 */
final class RaftThreads {

  private RaftThreads() {}

  /** Creates a daemon thread without starting it. */
  static Thread daemon(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }
}
