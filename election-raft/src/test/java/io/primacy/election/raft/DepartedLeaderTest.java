package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.jgroups.Address;
import org.jgroups.protocols.raft.election.LeaderElected;
import org.jgroups.protocols.raft.election.VoteRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The coordinator knows a leader that has left the view, and the library holds no election. */
final class DepartedLeaderTest {

  @Test
  void theCoordinatorHoldsAnElectionInsteadOfAnnouncingThatLeader(@TempDir Path directory)
      throws Exception {
    Address leader = LoneVoter.address("b");
    Address follower = LoneVoter.address("c");
    Admission.load(directory).admit();
    try (LoneVoter voter = new LoneVoter(directory, Duration.ZERO, "a", "b", "c")) {
      voter.see(1, voter.self, leader, follower);
      voter.raft.setLeaderAndTerm(leader, 1);
      voter.election.tick();
      assertThat(voter.sent(LeaderElected.class)).hasSize(1);
      assertThat(voter.election.isVotingThreadRunning()).isFalse();

      voter.see(2, voter.self, follower); // The follower never answers the pre-vote.

      await("a request for votes")
          .until(
              () -> {
                voter.election.tick();
                return !voter.sent(VoteRequest.class).isEmpty();
              });
      assertThat(voter.sent(LeaderElected.class)).hasSize(1);
    }
  }
}
