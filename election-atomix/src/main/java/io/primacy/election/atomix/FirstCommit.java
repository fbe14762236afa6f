package io.primacy.election.atomix;

import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.storage.log.entry.InitializeEntry;

/**
 * Works around an Atomix bug that can keep a newly started Raft leader from committing its first
 * entry.
 *
 * <p>Atomix commits only on the response to an append request that carries entries. If that request
 * times out, heartbeats confirm the entry but commit nothing, and Atomix accepts no other entry
 * before its first commit. This class appends another empty entry, whose replication commits both.
 */
final class FirstCommit {

  private FirstCommit() {}

  /**
   * Checks once per heartbeat while the server is ACTIVE, which in Atomix means that it has started
   * but not yet applied its first commit.
   */
  static void watch(RaftContext raft) {
    raft.getThreadContext()
        .schedule(
            raft.getHeartbeatInterval(),
            () -> {
              if (raft.getState() == RaftContext.State.ACTIVE) {
                watch(raft);
                if (raft.getRole() == RaftServer.Role.LEADER) {
                  advance(raft);
                }
              }
            });
  }

  /** Takes the next step for a leader. Must be called on the Raft thread. */
  static void advance(RaftContext raft) {
    long lastIndex = raft.getLogWriter().getLastIndex();
    if (raft.getCommitIndex() >= lastIndex) {
      // By itself, Atomix would not apply the entry that this class appended.
      raft.getServiceManager().applyAll(lastIndex);
    } else if (isOnMajority(raft, lastIndex)) {
      raft.getLogWriter().append(new InitializeEntry(raft.getTerm(), System.currentTimeMillis()));
    }
  }

  private static boolean isOnMajority(RaftContext raft, long lastIndex) {
    long followers =
        raft.getCluster().getActiveMemberStates().stream()
            .filter(follower -> follower.getMatchIndex() >= lastIndex)
            .count();
    return followers + 1 >= raft.getCluster().getQuorum();
  }
}
