package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.protocols.raft.election.LeaderElected;
import org.jgroups.protocols.raft.election.PreVoteRequest;
import org.jgroups.protocols.raft.election.PreVoteResponse;
import org.jgroups.protocols.raft.election.VoteRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader b of five voters leaves the coordinator's view, and the library holds no election. */
final class DepartedLeaderTest {

  private final Address b = LoneVoter.address("b");
  private final Address c = LoneVoter.address("c");
  private final Address d = LoneVoter.address("d");
  private final Address silent = LoneVoter.address("e");
  private LoneVoter voter;

  @BeforeEach
  void followB(@TempDir Path directory) throws Exception {
    Admission.load(directory).admit();
    voter = new LoneVoter(directory, Duration.ZERO, "a", "b", "c", "d", "e");
    voter.see(1, voter.self, b, c, d, silent);
    voter.raft.setLeaderAndTerm(b, 1);
  }

  @AfterEach
  void close() {
    voter.close();
  }

  @Test
  void theCoordinatorHoldsAnElectionOnceAMajorityAnswers() {
    voter.see(2, voter.self, c, d, silent);

    await("a request for votes")
        .until(() -> {
          answerPreVote(voter.self, c, d);
          voter.election.tick();
          return !voter.sent(VoteRequest.class).isEmpty();
        });
    assertThat(voter.sent(LeaderElected.class)).as("announcements of b").isEmpty();
  }

  /* The library asks at most once for each view. */
  @Test
  void theCoordinatorKeepsAskingForPreVotes() {
    voter.see(2, voter.self, c, d, silent);
    int askedByLibrary = voter.sent(PreVoteRequest.class).size();

    await("two more requests")
        .until(() -> {
          voter.election.tick();
          return voter.sent(PreVoteRequest.class).size() >= askedByLibrary + 2;
        });
    assertThat(voter.sent(PreVoteRequest.class).stream().skip(askedByLibrary))
        .as("requests that would each block a thread of a stuck voter")
        .noneMatch(request -> request.isFlagSet(Message.Flag.OOB));
  }

  /* Behind a cut link, the others still follow b. A higher term would depose it at the merge. */
  @Test
  void aCoordinatorThatOnlyAMinorityHearsKeepsItsTerm() {
    answerPreVote(voter.self, c, d); // Answers from before the cut prove nothing.
    voter.election.tick();
    voter.see(2, voter.self, c, d, silent);

    for (int i = 0; i < 10; i++) {
      answerPreVote(voter.self, c);
      voter.election.tick();
      assertThat(voter.election.isVotingThreadRunning()).isFalse();
    }
    assertThat(voter.raft.currentTerm()).isEqualTo(1);
  }

  private void answerPreVote(Address... voters) {
    for (Address from : voters) {
      voter.receiveAboutElection(from, new PreVoteResponse(b));
    }
  }
}
