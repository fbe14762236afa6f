package io.primacy.election.atomix;

import static io.primacy.election.atomix.LoneVoter.N1;
import static io.primacy.election.atomix.LoneVoter.N2;
import static io.primacy.election.atomix.LoneVoter.W;
import static io.primacy.election.atomix.LoneVoter.voteRequest;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.ConfigureRequest;
import io.atomix.protocols.raft.protocol.PollRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When a voter grants its vote, and what it remembers over a restart. */
@Tag("service")
final class VotingTest {

  @AutoClose private final LoneVoter voter = new LoneVoter();

  VotingTest() throws IOException {}

  @Test
  void aVoteHoldsAlthoughAtomixForgetsIt() throws IOException {
    voter.restartAt(1, 0);
    assertThat(voter.grantsVote(N2, 5)).isTrue();

    voter.onRaftThread(raft -> {
      raft.setLeader(N2);
      raft.setLeader(null);
    });

    assertThat(voter.grantsVote(W, 5)).isFalse();
    assertThatThrownBy(() -> voter.raft().getProtocol().vote(W, voteRequest(N1, 5)).join())
        .hasMessageContaining("belongs to another candidate");
  }

  @Test
  void aTermWithALeaderHasNoFurtherElection() throws IOException {
    voter.restartAt(1, 0);
    voter.peers().append(N1, new AppendRequest(5, "n2", 0, 0, new ArrayList<>(), 0)).join();

    voter.onRaftThread(raft -> raft.setLeader(null));

    assertThat(voter.grantsVote(W, 5)).isFalse();
    assertThat(voter.grantsVote(W, 6)).isTrue();
  }

  @Test
  void aRestartedVoterVotesOnlyInLaterTerms() throws IOException {
    voter.restartAt(1, 0);
    assertThat(voter.grantsVote(N2, 5)).isTrue();

    voter.restart();

    assertThat(voter.termFile().term()).contains(5L);
    assertThat(voter.grantsVote(W, 5)).isFalse();
    assertThat(voter.grantsVote(W, 6)).isTrue();
  }

  @Test
  void aVoterNeitherVotesNorStandsWhileItLacksOneEntry() throws IOException {
    voter.restartAt(3, 2);
    voter.append(1);

    assertThat(voter.grantsVote(N2, 4)).isFalse();
    assertThat(voter.raft().getProtocol().poll(N2, new PollRequest(3, "n1", 1, 1)))
        .isCompletedWithValueMatching(response -> !response.accepted());

    voter.append(1);
    await().until(voter.voter()::mayVote);
    assertThat(voter.termFile().read()).contains("3 0");
    assertThat(voter.grantsVote(N2, 4)).isTrue();
  }

  @Test
  void aNewTermDoesNotMakeAVoterForgetThatItMustCatchUp() throws IOException {
    voter.restartAt(1, 5);

    voter.onRaftThread(raft -> raft.setTerm(2));
    voter.restart();

    assertThat(voter.voter().mayVote()).isFalse();
  }

  @Test
  void aNewVoterTakesTheHighestTermAndIndexOfAllOthers() {
    voter.report(N2, "9 2");
    await().until(() -> voter.voter().describeVoters().endsWith("missing: [w]"));
    assertThat(voter.voter().mayVote()).isFalse();

    voter.report(W, "4 3");
    await("it has adopted the term").until(() -> voter.raft().getTerm() == 9);
    assertThat(voter.termFile().read()).contains("9 3");

    voter.append(3);
    assertThat(voter.grantsVote(W, 9)).as("it may have voted in that term").isFalse();
    assertThat(voter.grantsVote(W, 10)).isTrue();
  }

  @Test
  void theHighestTermAndIndexDoNotDependOnTheOrderOfTheAnswers() {
    LogPosition later = new LogPosition(9, 2);
    LogPosition longer = new LogPosition(4, 3);

    assertThat(List.of(later.max(longer), longer.max(later))).containsOnly(new LogPosition(9, 3));
  }

  /* A stored term would make the directory pass for one that has caught up. */
  @Test
  void aNewVoterTakesNoTermFromAConfiguration() {
    ConfigureRequest request = new ConfigureRequest(5, "n2", 1, 1, new ArrayList<>());

    assertThatThrownBy(() -> voter.peers().configure(N1, request).join())
        .hasMessageContaining("failed to handle");

    voter.onRaftThread(raft -> assertThat(raft.getTerm()).isZero());
    assertThat(voter.termFile().read()).contains("");
  }

  /* A former leader still knows how far its followers were. */
  @Test
  void onlyALeaderAppendsAnEntryForItsFirstCommit() throws Exception {
    voter.restartAt(1, 0);
    voter.append(1);
    await().until(() -> voter.raft().getCluster().getMemberState(N2) != null);
    CompletableFuture<Long> lastIndex = new CompletableFuture<>();

    voter.onRaftThread(raft -> {
      raft.getCluster().getMemberState(N2).setMatchIndex(1);
      FirstCommit.watch(raft);
      raft.getThreadContext()
          .schedule(
              raft.getHeartbeatInterval(),
              () -> lastIndex.complete(raft.getLogWriter().getLastIndex()));
    });

    assertThat(lastIndex.join()).isEqualTo(1);
  }

  @Test
  void anUncommittedFirstEntryIsFollowedByOneOfTheLeadersOwnTerm() throws IOException {
    voter.restartAt(2, 0);
    voter.append(1);
    await().until(() -> voter.raft().getCluster().getMemberState(N2) != null);

    voter.onRaftThread(raft -> {
      raft.getCluster().getMemberState(N2).setMatchIndex(1);
      FirstCommit.advance(raft);
    });

    assertThat(voter.raft().getLogWriter().getLastIndex()).isEqualTo(2);
    assertThat(voter.raft().getLogWriter().getLastEntry().entry().term()).isEqualTo(2);
  }
}
