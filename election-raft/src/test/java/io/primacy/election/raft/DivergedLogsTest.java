package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.raft.Command.RequestId;
import java.nio.file.Path;
import org.jgroups.Address;
import org.jgroups.ObjectMessage;
import org.jgroups.protocols.raft.AppendEntriesRequest;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;
import org.jgroups.protocols.raft.RaftHeader;
import org.jgroups.protocols.raft.election.VoteRequest;
import org.jgroups.protocols.raft.election.VoteResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** This voter has three uncommitted entries of term 1. The others have gone on without them. */
final class DivergedLogsTest {

  private final Address b = LoneVoter.address("b");
  private final Address c = LoneVoter.address("c");
  private LoneVoter voter;

  @BeforeEach
  void diverge(@TempDir Path directory) throws Exception {
    Admission.load(directory).admit();
    voter = new LoneVoter(directory, "a", "b", "c");
    voter.see(1, c, voter.self, b);
    for (int previous = 0; previous < 3; previous++) {
      receiveEntry(1, previous, Math.min(previous, 1), 0);
    }
  }

  @AfterEach
  void close() {
    voter.close();
  }

  @Test
  void aFollowerRejectsAnEntryWhosePredecessorHasAnotherTerm() {
    receiveEntry(2, 3, 2, 4);

    assertThat(voter.log.lastAppended()).isEqualTo(3);
    assertThat(voter.log.commitIndex()).isZero();

    receiveEntry(2, 2, 1, 4);
    receiveEntry(2, 3, 2, 4);

    assertThat(voter.raft.termAt(3)).isEqualTo(2);
    assertThat(voter.log.commitIndex()).isEqualTo(4);
  }

  @Test
  void aLongerLogOfAnOlderTermLosesTheVote() {
    assertThat(winnerAgainst(2, 2)).isEqualTo(b);
  }

  @Test
  void aLongerLogOfTheSameTermWins() {
    assertThat(winnerAgainst(1, 2)).isEqualTo(voter.self);
  }

  /* Counts the vote that this voter really sends, so that both ends are tested. */
  private Address winnerAgainst(long lastTerm, long lastIndex) {
    voter.election.getVotes().reset(voter.self, b, c);
    voter.receiveAboutElection(voter.self, new VoteRequest(3));
    RaftHeader own = voter.sent(VoteResponse.class).get(0).getHeader(voter.election.getId());
    voter.receiveAboutElection(voter.self, own);
    voter.receiveAboutElection(b, new VoteResponse(3, lastTerm, lastIndex));
    return voter.election.determineLeader();
  }

  private void receiveEntry(long term, long previous, long previousTerm, long committed) {
    byte[] command = Command.barrier(new RequestId(term, previous + 1)).encode(Formats.NEWEST);
    RaftHeader header = new AppendEntriesRequest(b, term, previous, previousTerm, term, committed);
    voter.raft.up(
        new ObjectMessage(voter.self, new LogEntries().add(new LogEntry(term, command)))
            .src(b)
            .putHeader(voter.raft.getId(), header));
  }
}
