package io.primacy.election.atomix;

import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.storage.log.entry.InitializeEntry;

/**
 * Helps a leader that has just started to commit its first entry.
 *
 * <p>The library commits only when a request with entries is answered. If that request times out,
 * heartbeats confirm the entry but commit nothing, and the library accepts no other entry before
 * its first commit. This appends another empty entry, which commits both in the usual way.
 */
final class FirstCommit {

  private FirstCommit() {}

  /** Checks once per heartbeat, until the voter serves. */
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

  private static void advance(RaftContext raft) {
    long last = raft.getLogWriter().getLastIndex();
    if (raft.getCommitIndex() >= last) {
      raft.getServiceManager().applyAll(last); // The library applies only its own entries.
    } else if (isOnMajority(raft, last)) {
      raft.getLogWriter().append(new InitializeEntry(raft.getTerm(), System.currentTimeMillis()));
    }
  }

  private static boolean isOnMajority(RaftContext raft, long last) {
    long followers =
        raft.getCluster().getActiveMemberStates().stream()
            .filter(follower -> follower.getMatchIndex() >= last)
            .count();
    return followers + 1 >= raft.getCluster().getQuorum();
  }
}
