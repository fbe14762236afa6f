package io.primacy.election.raft;

import io.primacy.election.internal.DaemonThreads;

/**
 * Creates the threads of the Raft store, except those of JGroups, whose thread factory is in {@link
 * ParallelTcp}.
 */
final class RaftThreads {

  private RaftThreads() {}

  /** Creates a daemon thread without starting it. */
  static Thread daemon(String name, Runnable task) {
    return DaemonThreads.create(RaftThreads.class.getName(), name, task);
  }
}
