package io.primacy.election.atomix;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.impl.RaftContext;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** After a restart, applying a long log on a busy machine takes longer than the failure timeout. */
@Tag("service")
final class SlowReplayTest {

  @Test
  void theVotersReplaceALeaderThatStepsDownDuringTheReplay() throws Exception {
    try (TestVoters voters = TestVoters.started("n1", "n2", "w")) {
      long version = TestVoters.commit(voters.voter("n1"), "a", 0, "one");
      voters.ids().forEach(id -> TestVoters.readAtLast(voters.voter(id), "a"));
      voters.ids().forEach(voters::stop);
      CompletableFuture<Void> replay = new CompletableFuture<>();
      try {
        for (String id : voters.ids()) {
          voters.start(id).voter().raft().getServiceManager().executor().execute(replay::join);
        }
        List<RaftContext> all = voters.ids().stream().map(voters::raft).toList();
        await("all replay their logs")
            .until(() -> all.stream().allMatch(raft -> raft.getCommitIndex() > 0));

        all.forEach(raft -> raft.getThreadContext().execute(() -> stepDown(raft)));
        TimeUnit.MILLISECONDS.sleep(all.get(0).getElectionTimeout().toMillis() * 4);
      } finally {
        replay.complete(null);
      }

      voters.awaitLeader();
      assertThat(TestVoters.readAtLast(voters.voter("n1"), "a").version()).isEqualTo(version);
    }
  }

  /* What the library does when its followers answer too late. */
  private static void stepDown(RaftContext raft) {
    if (raft.isLeader()) {
      raft.setLeader(null);
      raft.transition(RaftServer.Role.FOLLOWER);
    }
  }
}
