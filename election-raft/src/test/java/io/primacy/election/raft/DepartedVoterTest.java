package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.jgroups.Address;
import org.jgroups.protocols.raft.election.VoteResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A voter with the latest entries votes, and leaves before the votes are compared. */
final class DepartedVoterTest {

  @Test
  void theVoteOfADepartedVoterDoesNotElectAVoterThatIsBehind(@TempDir Path directory)
      throws Exception {
    Address ahead = LoneVoter.address("b");
    Address slow = LoneVoter.address("c");
    try (LoneVoter voter = new LoneVoter(directory, "a", "b", "c")) {
      voter.see(1, voter.self, ahead, slow);
      voter.raft.currentTerm(2);
      voter.election.getVotes().reset(voter.self, ahead, slow);
      voter.receiveAboutElection(voter.self, new VoteResponse(2, 1, 3));
      voter.receiveAboutElection(ahead, new VoteResponse(2, 1, 9));
      assertThat(voter.election.determineLeader()).isEqualTo(ahead);

      voter.see(2, voter.self, slow);
      assertThat(voter.election.determineLeader()).isNull();

      voter.receiveAboutElection(slow, new VoteResponse(2, 1, 8));
      assertThat(voter.election.determineLeader()).isEqualTo(slow);
    }
  }
}
