package io.primacy.election.raft;

import static io.primacy.testing.Await.await;

import java.nio.file.Path;
import org.jgroups.Address;
import org.jgroups.protocols.raft.election.VoteRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A merge replaces the coordinator during an election that it cannot finish. */
final class FormerCoordinatorTest {

  @Test
  void theFormerCoordinatorStopsRaisingTheTerm(@TempDir Path directory) throws Exception {
    Address witness = LoneVoter.address("w");
    try (LoneVoter voter = new LoneVoter(directory, "a", "b", "w")) {
      voter.see(1, voter.self, witness);
      voter.election.voteTimeout(20).startVotingThread();
      await("a second round").until(() -> voter.sent(VoteRequest.class).size() > 1);

      voter.see(2, witness, voter.self, LoneVoter.address("b"));

      await("the last round").until(() -> !voter.election.isVotingThreadRunning());
    }
  }
}
