package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.protocols.raft.election.LeaderElected;
import org.jgroups.protocols.raft.election.VoteRequest;
import org.jgroups.protocols.raft.election.VoteResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The voter that stopped first has missed a term, and may coordinate the next start. */
final class RefusedRoundTest {

  private static final long VOTE_TIMEOUT = Duration.ofHours(1).toMillis();

  private final Address b = LoneVoter.address("b");
  private final Address c = LoneVoter.address("c");
  private LoneVoter a;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    Admission.load(directory).admit();
    a = new LoneVoter(directory, "a", "b", "c");
    a.election.voteTimeout(VOTE_TIMEOUT);
  }

  @AfterEach
  void stop() {
    a.close();
    a.election.getVotes().reset(); // Ends an open round.
  }

  @Test
  void aVoterThatHasVotedForAnotherRefusesWithItsTerm() {
    a.see(1, b, a.self, c);
    a.receiveAboutElection(c, new VoteRequest(7));

    a.receiveAboutElection(b, new VoteRequest(7));

    assertThat(a.sent(VoteResponse.class)).extracting(Message::getDest).containsExactly(c);
    assertThat(a.sent(LeaderElected.class)).extracting(Message::getDest).containsExactly(b);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void aRefusedRoundElectsNobodyAndIsRepeatedAtOnce(int termsAhead) {
    long first = beginElection();
    vote(first, a.self, b);

    refuse(first + termsAhead);

    long second = awaitRound(2);
    assertThat(second).isGreaterThan(first + termsAhead);
    assertThat(a.raft.leader()).isNull();
    vote(second, a.self, b, c);
    await("a leader").until(() -> a.raft.leader() != null);
  }

  @Test
  void aVoteForTheRefusedRoundDoesNotIndicateASlowDisk() {
    long first = beginElection();
    refuse(first);
    awaitRound(2);

    vote(first, b);

    assertThat(a.election.voteTimeout()).isEqualTo(VOTE_TIMEOUT);
  }

  @Test
  void aRefusalOfAnEarlierRoundChangesNothing() {
    assertThatRoundSurvivesRefusalIn(beginElection() - 1);
  }

  @Test
  void afterManyRefusalsARoundWaitsForItsTimeout() {
    long term = beginElection();
    for (int round = 1; round <= SafeElection.MAX_ABANDONED_ROUNDS; round++) {
      refuse(term);
      term = awaitRound(round + 1);
    }

    assertThatRoundSurvivesRefusalIn(term);
  }

  private void assertThatRoundSurvivesRefusalIn(long term) {
    vote(a.raft.currentTerm(), b);
    refuse(term);
    assertThat(a.election.getVotes().getValidResults()).containsExactly(b);
  }

  private long beginElection() {
    a.see(1, a.self, b, c);
    a.election.startVotingThread();
    return awaitRound(1);
  }

  /** Returns the round's term. */
  private long awaitRound(int number) {
    await("round " + number).until(() -> a.sent(VoteRequest.class).size() == number);
    return a.raft.currentTerm();
  }

  private void vote(long term, Address... voters) {
    for (Address voter : voters) {
      a.receiveAboutElection(voter, new VoteResponse(term, 0, 0));
    }
  }

  private void refuse(long term) {
    a.receiveAboutElection(c, new LeaderElected(null).currTerm(term));
  }
}
