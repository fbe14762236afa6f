package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.jgroups.Address;
import org.jgroups.protocols.raft.election.VoteRequest;
import org.jgroups.protocols.raft.election.VoteResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** During an election among five voters, a merge brings a second process with the id b. */
final class DuplicateVoterTest {

  private final Address b = LoneVoter.address("b");
  private final Address secondB = LoneVoter.address("b");
  private LoneVoter voter;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    voter = new LoneVoter(directory, Duration.ZERO, "a", "b", "c", "d", "e");
    voter.see(1, voter.self, b, LoneVoter.address("c"));
  }

  @AfterEach
  void close() {
    voter.close();
  }

  @Test
  void theTwoProcessesDoNotCompleteAMajority() {
    voter.see(2, voter.self, b, secondB);
    voter.raft.currentTerm(2);
    voter.election.getVotes().reset(voter.self, b, secondB);
    for (Address from : new Address[] {voter.self, b, secondB}) {
      voter.receiveAboutElection(from, new VoteResponse(2, 1, 3));
    }

    assertThat(voter.election.getVotes().numberOfValidResponses()).isEqualTo(3);
    assertThat(voter.election.determineLeader()).isNull();
  }

  @Test
  void theElectionPausesUntilTheDuplicateHasLeft() {
    voter.election.voteTimeout(20).startVotingThread();
    await("a second round").until(() -> voter.sent(VoteRequest.class).size() > 1);

    voter.see(2, voter.self, b, secondB);

    await("the last round").until(() -> !voter.election.isVotingThreadRunning());
    voter.election.tick();
    assertThat(voter.election.isVotingThreadRunning()).isFalse();
    int rounds = voter.sent(VoteRequest.class).size();

    voter.see(3, voter.self, b, LoneVoter.address("c"));

    await("a new round")
        .until(() -> {
          voter.election.tick();
          return voter.sent(VoteRequest.class).size() > rounds;
        });
  }
}
