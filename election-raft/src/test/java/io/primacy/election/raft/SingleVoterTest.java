package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.raft.Command.RequestId;
import io.primacy.election.raft.Command.WriteResult;
import io.primacy.election.spi.embedded.VoterAddress;
import io.primacy.election.tck.internal.wire.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.EmptyMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.protocols.raft.AppendEntriesRequest;
import org.jgroups.protocols.raft.AppendEntriesResponse;
import org.jgroups.protocols.raft.AppendResult;
import org.jgroups.protocols.raft.ELECTION2;
import org.jgroups.protocols.raft.FileBasedLog;
import org.jgroups.protocols.raft.InstallSnapshotRequest;
import org.jgroups.protocols.raft.Log;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.protocols.raft.RaftHeader;
import org.jgroups.protocols.raft.election.BaseElection;
import org.jgroups.protocols.raft.election.VoteResponse;
import org.jgroups.raft.util.CommitTable;
import org.jgroups.util.ByteArrayDataOutputStream;
import org.jgroups.util.ExtendedUUID;
import org.jgroups.util.Util;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What a voter does with one message. It is one of three, alone, with three entries of term 1; the
 * test sends the messages of the others.
 */
@Tag("service")
final class SingleVoterTest {

  @TempDir Path directory;

  @Test
  void theLibraryClaimsEntriesItHasNotCompared() throws Exception {
    try (JChannel channel = stock()) {
      RAFT raft = channel.getProtocolStack().findProtocol(RAFT.class);

      assertEquals(3, raft.impl().handleAppendEntriesRequest(null, null, 0, 0, 2, 0).index());
    }
  }

  @Test
  void onlyWhatWasComparedInThisTermIsClaimed() throws Exception {
    try (JChannel channel = safe()) {
      RAFT raft = channel.getProtocolStack().findProtocol(RAFT.class);

      assertEquals(0, raft.impl().handleAppendEntriesRequest(null, null, 0, 0, 2, 0).index());
      assertEquals(
          2, raft.impl().handleAppendEntriesRequest(entries(1, 2), null, 0, 0, 1, 0).index());
      assertEquals(3, raft.lastAppended());
    }
  }

  @Test
  void theLibraryCommitsEntriesOfAnEarlierTermByCounting() throws Exception {
    try (JChannel channel = stock()) {
      RAFT raft = channel.getProtocolStack().findProtocol(RAFT.class);
      raft.setLeaderAndTerm(channel.getAddress(), 2);

      acknowledge(raft, 3);

      assertEquals(3, raft.commitIndex());
    }
  }

  /* A later leader may still replace them, although a majority has them. */
  @Test
  void entriesOfAnEarlierTermAreCommittedOnlyWithOneOfTheLeadersOwnTerm() throws Exception {
    try (JChannel channel = safe()) {
      RAFT raft = channel.getProtocolStack().findProtocol(RAFT.class);
      raft.setLeaderAndTerm(channel.getAddress(), 2);

      acknowledge(raft, 3);
      assertEquals(0, raft.commitIndex());

      byte[] command = Command.barrier(new RequestId(1, 2)).encode(Formats.NEWEST);
      raft.setAsync(command, 0, command.length);
      // The cluster id comes first.
      await("the leader's own entry is in the log").until(() -> raft.lastAppended() == 5);
      acknowledge(raft, 5);
      assertEquals(5, raft.commitIndex());
    }
  }

  /* One more voter, which makes a majority, has all entries up to there. */
  private static void acknowledge(RAFT leader, long index) {
    AppendResult all = new AppendResult(AppendResult.Result.OK, index);
    leader.impl().handleAppendEntriesResponse(voter("b"), leader.currentTerm(), all);
  }

  @Test
  void theLibraryKeepsAnEntryThatConflictsBehindOneThatDoesNot() throws Exception {
    try (JChannel channel = stock()) {
      RAFT raft = channel.getProtocolStack().findProtocol(RAFT.class);

      long claimed =
          raft.impl()
              .handleAppendEntriesRequest(entries(1, 1).add(entry(2)), null, 0, 0, 1, 0)
              .index();

      assertEquals(3, claimed);
      assertEquals(1, raft.log().get(2).term(), "the leader's has term 2");
    }
  }

  @Test
  void anEntryThatConflictsIsReplacedWhereverItStands() throws Exception {
    try (JChannel channel = safe()) {
      RAFT raft = channel.getProtocolStack().findProtocol(RAFT.class);

      long claimed =
          raft.impl()
              .handleAppendEntriesRequest(entries(1, 1).add(entry(2)), null, 0, 0, 1, 0)
              .index();

      assertEquals(2, claimed);
      assertEquals(2, raft.log().get(2).term());
      assertEquals(2, raft.lastAppended());
    }
  }

  @Test
  void theLibraryThrowsAcknowledgedEntriesAwayForASnapshotOfWhatItHas() throws Exception {
    try (JChannel channel = stock()) {
      RAFT raft = channel.getProtocolStack().findProtocol(RAFT.class);

      raft.impl().handleInstallSnapshotRequest(snapshot(), channel.getAddress(), 1, 1);

      assertEquals(1, raft.lastAppended());
    }
  }

  @Test
  void aSnapshotOfEntriesThatTheVoterHasDoesNotTruncateItsLog() throws Exception {
    try (JChannel channel = safe()) {
      RAFT raft = channel.getProtocolStack().findProtocol(RAFT.class);
      Sent sent = Sent.by(channel);

      raft.impl().handleInstallSnapshotRequest(snapshot(), channel.getAddress(), 1, 1);

      assertEquals(3, raft.lastAppended());
      assertEquals(1, raft.commitIndex());
      // Or the leader takes and sends one after the other.
      assertEquals(1, sent.headers(AppendEntriesResponse.class).size());
    }
  }

  @Test
  void theLibraryForgetsATermItHasVotedIn() throws Exception {
    FileBasedLog log = new FileBasedLog();
    assertEquals(1, termAfterAnOldEntryIsSentAgain(log));
    log.close();
  }

  @Test
  void aTermIsNotForgotten() throws Exception {
    DurableLog log = DurableLog.open(directory.resolve("a.log"), Formats.NEWEST);
    assertEquals(5, termAfterAnOldEntryIsSentAgain(log));
    log.closeFiles();
  }

  private long termAfterAnOldEntryIsSentAgain(Log log) throws Exception {
    if (!(log instanceof DurableLog)) {
      log.init(directory.resolve("a.log").toString(), Map.of());
    }
    log.currentTerm(5);
    log.append(1, entries(1, 1));
    return log.currentTerm();
  }

  private JChannel stock() throws Exception {
    RAFT raft = new RAFT();
    raft.logDir(directory.toString());
    raft.stateMachine(new StockVoters.Journal());
    FileBasedLog log = new FileBasedLog();
    log.init(directory.resolve("a.log").toString(), Map.of());
    log.append(1, entries(1, 3));
    log.close();
    return alone(raft, new ELECTION2());
  }

  @Test
  void theLibraryCountsAVoteOfAnEarlierRound() throws Exception {
    try (JChannel channel = stock()) {
      assertEquals(1, votesCountedOfTerm(1, channel));
    }
  }

  @Test
  void aVoteOfAnEarlierRoundIsNotCounted() throws Exception {
    try (JChannel channel = safe()) {
      assertEquals(0, votesCountedOfTerm(1, channel));
    }
    try (JChannel channel = safe()) {
      assertEquals(1, votesCountedOfTerm(2, channel));
    }
  }

  /* How many a voter counts in term 2 when one more comes. */
  private static int votesCountedOfTerm(long term, JChannel channel) {
    RAFT raft = channel.getProtocolStack().findProtocol(RAFT.class);
    BaseElection election = channel.getProtocolStack().findProtocol(BaseElection.class);
    raft.currentTerm(2);
    Address voter = channel.getAddress();
    election.getVotes().reset(voter);
    RaftHeader vote = new VoteResponse(term, 1, 3);
    election.up(new EmptyMessage(voter).src(voter).putHeader(election.getId(), vote));
    return election.getVotes().numberOfValidResponses();
  }

  /* The next leader's entry comes in one batch with a command that came while this voter led. */
  @Test
  void noCommandIsWrittenBehindEntriesOfTheNextLeader() throws Exception {
    try (JChannel channel = safe()) {
      SafeRaft raft = channel.getProtocolStack().findProtocol(SafeRaft.class);
      raft.setLeaderAndTerm(channel.getAddress(), 2);
      byte[] command = Command.barrier(new RequestId(1, 1)).encode(Formats.NEWEST);

      synchronized (raft.voteLock()) {
        raft.up(nothingOf(raft, channel.getAddress()));
        await("the library handles a message").until(SingleVoterTest::aRunnerWaits);
        raft.setAsync(command, 0, command.length);
        raft.up(entryOfTheNextLeader(raft));
      }

      await("it follows").until(() -> raft.currentTerm() == 3 && raft.lastAppended() > 3);
      // Shows that nothing is written behind it.
      Thread.sleep(200);
      assertEquals(4, raft.lastAppended());
      assertEquals(3, raft.log().get(4).term());
    }
  }

  private static boolean aRunnerWaits() {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(thread ->
            thread.getName().startsWith("runner") && thread.getState() == Thread.State.BLOCKED);
  }

  private static Message nothingOf(RAFT raft, Address self) {
    RaftHeader header = new AppendEntriesRequest(self, 1, 0, 0, 1, 0);
    return new ObjectMessage(null, null).src(self).putHeader(raft.getId(), header);
  }

  private static Message entryOfTheNextLeader(RAFT raft) {
    Address next = ExtendedUUID.randomUUID("next");
    RaftHeader header = new AppendEntriesRequest(next, 3, 3, 1, 3, 0);
    return new ObjectMessage(null, entries(3, 1)).src(next).putHeader(raft.getId(), header);
  }

  /* The library sends commands to the others before it appends them. */
  @Test
  void aLeaderThatSentCommandsItCannotAppendGivesUpTheTerm() throws Exception {
    try (JChannel channel = safe()) {
      SafeRaft raft = channel.getProtocolStack().findProtocol(SafeRaft.class);
      raft.setLeaderAndTerm(channel.getAddress(), 2);
      Sent sent = Sent.by(channel);
      byte[] command = Command.barrier(new RequestId(1, 1)).encode(Formats.NEWEST);

      // Longer than its bytes, so the log throws an exception.
      raft.setAsync(command, 0, command.length + 1);

      await("it is sent").until(() -> !sent.headers(AppendEntriesRequest.class).isEmpty());
      // Otherwise the next command gets the same index and term, and voters keep different ones.
      await("the term is over").until(() -> !raft.isLeader() && raft.currentTerm() == 3);
      assertEquals(3, raft.lastAppended());
    }
  }

  /* The first entry after an installed snapshot has no command; a follower would skip the real one. */
  @Test
  void anEntryThatRepresentsASnapshotIsNotSent() throws Exception {
    DurableLog log = DurableLog.open(directory.resolve("a.log"), Formats.NEWEST);
    log.reinitializeTo(10, new LogEntry(1, null));
    try (JChannel channel = safe(log, new Silent())) {
      SafeRaft raft = channel.getProtocolStack().findProtocol(SafeRaft.class);
      raft.setLeaderAndTerm(channel.getAddress(), 2);
      byte[] command = Command.barrier(new RequestId(1, 1)).encode(Formats.NEWEST);
      raft.setAsync(command, 0, command.length);
      await("the cluster id and a command are in the log").until(() -> raft.lastAppended() == 12);
      Sent sent = Sent.by(channel);

      raft.sendAppendEntriesMessage(voter("b"), new CommitTable.Entry(10));
      raft.sendAppendEntriesMessage(voter("c"), new CommitTable.Entry(11));

      assertEquals(1, sent.headers(InstallSnapshotRequest.class).size());
      List<AppendEntriesRequest> entries = sent.headers(AppendEntriesRequest.class);
      assertEquals(1, entries.size());
      assertThat(entries.toString()).contains("prev_log_index=10,");
    }
  }

  /* The library ignores it, and the records of this voter would differ from now on. */
  @Test
  void aVoterThatCannotApplyAnEntryStops() throws Exception {
    DurableLog log = DurableLog.open(directory.resolve("a.log"), Formats.NEWEST);
    log.append(1, entries(1, 3));
    LogApplier.Listener noMemory =
        new Silent() {
          @Override
          public void applied(WriteResult applied) {
            throw new OutOfMemoryError("thrown by a test");
          }
        };
    try (JChannel channel = safe(log, noMemory)) {
      SafeRaft raft = channel.getProtocolStack().findProtocol(SafeRaft.class);

      raft.impl().handleAppendEntriesRequest(entries(1, 3), null, 0, 0, 1, 3);

      assertEquals(0, raft.commitIndex());
      assertTrue(raft.hasFailed());
    }
  }

  private static Address voter(String id) {
    return ExtendedUUID.randomUUID(id).put(RAFT.raft_id_key, Util.stringToBytes(id));
  }

  private JChannel safe() throws Exception {
    DurableLog log = DurableLog.open(directory.resolve("a.log"), Formats.NEWEST);
    log.append(1, entries(1, 3));
    return safe(log, new Silent());
  }

  private JChannel safe(DurableLog log, LogApplier.Listener listener) throws Exception {
    LogApplier machine = new LogApplier(new ReplicatedRecords(Formats.NEWEST), listener);
    SafeRaft raft = new SafeRaft(machine, log, () -> {});
    return alone(raft, new SafeElection(raft, Admission.load(directory), Duration.ofSeconds(1)));
  }

  private static JChannel alone(RAFT raft, BaseElection election) throws Exception {
    List<Integer> ports = FreePorts.inRows(3, TestVoters.PORTS_EACH);
    List<VoterAddress> peers =
        List.of(
            new VoterAddress("a", "127.0.0.1", ports.get(0)),
            new VoterAddress("b", "127.0.0.1", ports.get(1)),
            new VoterAddress("c", "127.0.0.1", ports.get(2)));
    JChannel channel = new JChannel(StockVoters.protocols(peers.get(0), peers, raft, election));
    channel.connect("alone");
    return channel;
  }

  private static LogEntries entries(long term, int count) {
    LogEntries entries = new LogEntries();
    for (int i = 0; i < count; i++) {
      entries.add(entry(term));
    }
    return entries;
  }

  private static LogEntry entry(long term) {
    return new LogEntry(term, Command.barrier(new RequestId(1, term)).encode(Formats.NEWEST));
  }

  private static Message snapshot() throws Exception {
    ByteArrayDataOutputStream out = new ByteArrayDataOutputStream(64, true);
    out.writeInt(0); // The library's own part: no members.
    new ReplicatedRecords(Formats.NEWEST).writeTo(out);
    return new BytesMessage(null, out.buffer(), 0, out.position());
  }

  static class Silent implements LogApplier.Listener {
    @Override
    public void applied(WriteResult applied) {}

    @Override
    public void replaced() {}
  }
}
