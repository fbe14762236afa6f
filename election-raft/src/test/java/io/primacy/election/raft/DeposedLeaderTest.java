package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.raft.Command.RequestId;
import io.primacy.testing.OwnThread;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jgroups.Address;
import org.jgroups.EmptyMessage;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.protocols.raft.AppendEntriesRequest;
import org.jgroups.protocols.raft.AppendEntriesResponse;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;
import org.jgroups.protocols.raft.election.LeaderElected;
import org.jgroups.protocols.raft.election.VoteRequest;
import org.jgroups.protocols.raft.election.VoteResponse;
import org.jgroups.util.MessageBatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A voter with an empty directory hears from the leader of term 5, which may have been deposed. */
final class DeposedLeaderTest {

  private static final long TERM = 5;

  private final Address leader = LoneVoter.address("b");
  private final Address third = LoneVoter.address("c");
  private LoneVoter voter;

  @BeforeEach
  void join(@TempDir Path directory) throws Exception {
    voter = new LoneVoter(directory, "a", "b", "c");
    voter.see(1, leader, voter.self);
  }

  @AfterEach
  void close() {
    voter.close();
  }

  @Test
  void aNewVoterDoesNotGiveADeposedLeaderAMajority() {
    reportTerm(leader, TERM);
    assertFalse(acknowledgesEntry(1));

    reportTerm(third, TERM + 1);
    assertFalse(acknowledgesEntry(1));
  }

  @Test
  void aNewVoterFollowsOnceTheOthersHaveConfirmedTheTerm() {
    reportTerm(leader, TERM);
    voter.see(2, leader, voter.self, third);
    assertThat(voter.sent(LeaderElected.class))
        .extracting(Message::getDest)
        .containsExactly(leader, third);

    reportTerm(third, TERM);

    assertTrue(acknowledgesEntry(1));
  }

  @Test
  void aFounderDoesNotWaitForTheThirdVoter() {
    voter.receiveAboutElection(leader, new VoteRequest(TERM));

    assertTrue(acknowledgesEntry(0));
    assertTrue(acknowledgesEntry(1));
  }

  @Test
  void aVoteInAnotherElectionDoesNotMakeItAFounder() {
    voter.receiveAboutElection(third, new VoteRequest(TERM - 1));
    assertFalse(acknowledgesEntry(0));

    voter.receiveAboutElection(third, new VoteRequest(TERM));
    assertFalse(acknowledgesEntry(1));
  }

  /* It may have voted in that term before it lost its log. */
  @Test
  void aNewVoterDoesNotHelpToElectASecondLeaderInTheTerm() {
    reportTerm(leader, TERM);
    reportTerm(third, TERM - 1);
    assertTrue(acknowledgesEntry(1));

    voter.receiveAboutElection(third, new VoteRequest(TERM));
    assertThat(voter.sent(VoteResponse.class)).isEmpty();

    voter.receiveAboutElection(third, new VoteRequest(TERM + 1));
    assertThat(voter.sent(VoteResponse.class)).hasSize(1);
  }

  /* Otherwise it would go on answering reads for a leader that is being replaced. */
  @Test
  void aStalledDiskDoesNotHideTheNextElection() {
    reportTerm(leader, TERM);
    reportTerm(third, TERM);
    assertTrue(acknowledgesEntry(1));

    CompletableFuture<Void> vote;
    synchronized (voter.log) {
      vote =
          CompletableFuture.runAsync(
              () -> voter.receiveAboutElection(third, new VoteRequest(TERM + 1)), OwnThread::start);
      await("it gives up its leader")
          .atMost(Duration.ofSeconds(30))
          .until(() -> voter.raft.leader() == null);
    }
    vote.join();
  }

  @Test
  void neitherItsOwnAnswerNorABroadcastConfirmsTheTerm() {
    reportTerm(leader, TERM);

    reportTerm(voter.self, TERM);
    voter.election.up(
        new EmptyMessage(null)
            .src(third)
            .putHeader(voter.election.getId(), new LeaderElected(null).currTerm(TERM)));

    assertFalse(acknowledgesEntry(1));
  }

  @Test
  void aBatchOfAnUnconfirmedLeaderIsDroppedToo() {
    Message message =
        new ObjectMessage(voter.self, Logs.entries(TERM))
            .src(leader)
            .putHeader(voter.raft.getId(), new AppendEntriesRequest(leader, TERM, 0, 0, TERM, 1));

    voter.election.up(new MessageBatch(List.of(message)));

    assertThat(voter.log.lastAppended()).isZero();
  }

  private void reportTerm(Address from, long term) {
    voter.receiveAboutElection(from, new LeaderElected(null).currTerm(term));
  }

  private boolean acknowledgesEntry(long committed) {
    int before = voter.sent(AppendEntriesResponse.class).size();
    byte[] command = Command.barrier(new RequestId(1, 1)).encode(Formats.NEWEST);
    Message message =
        new ObjectMessage(voter.self, new LogEntries().add(new LogEntry(TERM, command)))
            .src(leader)
            .putHeader(
                voter.raft.getId(), new AppendEntriesRequest(leader, TERM, 0, 0, TERM, committed));
    voter.election.up(new LogOrigin(Optional.empty(), committed).addTo(message));
    return voter.sent(AppendEntriesResponse.class).size() > before;
  }
}
