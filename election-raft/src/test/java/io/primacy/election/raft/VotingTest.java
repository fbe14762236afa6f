package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.protocols.raft.AppendEntriesRequest;
import org.jgroups.protocols.raft.election.LeaderElected;
import org.jgroups.protocols.raft.election.VoteRequest;
import org.jgroups.protocols.raft.election.VoteResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An admitted voter with an empty log, and the messages of an election. */
final class VotingTest {

  private final Address b = LoneVoter.address("b");
  private final Address c = LoneVoter.address("c");
  private LoneVoter voter;

  @BeforeEach
  void join(@TempDir Path directory) throws Exception {
    Admission.load(directory).admit();
    voter = new LoneVoter(directory, "a", "b", "c");
    voter.see(1, b, voter.self, c);
  }

  @AfterEach
  void close() {
    voter.close();
  }

  @Test
  void aVoteIsStoredAndGoesToOneCandidateInATerm() {
    voter.receiveAboutElection(b, new VoteRequest(3));
    voter.receiveAboutElection(c, new VoteRequest(3));

    assertThat(voter.sent(VoteResponse.class)).extracting(Message::getDest).containsExactly(b);
    assertThat(voter.log.votedFor()).isEqualTo(b);
    assertThat(voter.log.currentTerm()).isEqualTo(3);
  }

  @Test
  void aCandidateOfAnEarlierTermGetsTheCurrentTermInsteadOfAVote() {
    voter.raft.currentTerm(4);

    voter.receiveAboutElection(c, new VoteRequest(3));

    assertThat(voter.sent(VoteResponse.class)).isEmpty();
    assertThat(voter.sent(LeaderElected.class)).extracting(Message::getDest).containsExactly(c);
  }

  /* The next channel may already be using the log. */
  @Test
  void aFailedVoterDoesNotVote() {
    voter.raft.fail();

    voter.receiveAboutElection(b, new VoteRequest(3));

    assertThat(voter.sent(VoteResponse.class)).isEmpty();
    assertThat(voter.log.currentTerm()).isZero();
  }

  @Test
  void nobodyLeadsWhileOneVoterRunsTwice() {
    voter.raft.setLeaderAndTerm(b, 3);

    voter.see(2, b, voter.self, c, LoneVoter.address("c"));

    assertThat(voter.raft.leader()).isNull();
  }

  @Test
  void aNewClusterBeginsAtARandomTerm() {
    assertThat(ClusterId.isInRandomRange(voter.raft.createNewTerm())).isTrue();
  }

  @Test
  void aLeaderSendsAndAnnouncesNothingUnderAnotherTerm() {
    voter.raft.setLeaderAndTerm(voter.self, 3);

    voter.election.sendLeaderElectedMessage(voter.self, 4);
    voter.election.down(
        new ObjectMessage(b, Logs.entries(4))
            .putHeader(voter.raft.getId(), new AppendEntriesRequest(voter.self, 4, 0, 0, 4, 0)));

    assertThat(voter.sent(LeaderElected.class)).isEmpty();
    assertThat(voter.sent(AppendEntriesRequest.class)).isEmpty();
  }
}
