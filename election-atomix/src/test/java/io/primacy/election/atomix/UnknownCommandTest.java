package io.primacy.election.atomix;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.atomix.cluster.MemberId;
import io.atomix.primitive.operation.OperationId;
import io.atomix.primitive.operation.PrimitiveOperation;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.InstallRequest;
import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.protocols.raft.storage.log.entry.CommandEntry;
import io.atomix.storage.StorageLevel;
import io.primacy.election.spi.BackendException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a voter does with commands and snapshots of a later version. */
@Tag("service")
final class UnknownCommandTest {

  private static final String LATER = "renameRecord";
  private static final int SEGMENT_SIZE = 128 * 1024;

  @Test
  void aVoterDoesNotStartWithACommandThatItDoesNotKnow() throws Exception {
    try (TestVoters voters = alone()) {
      voters.start("n1");
      voters.awaitLeader();
      voters.stop("n1");
      Path log = voters.directory("n1").resolve("log");
      long entry = append(log, LATER);
      byte[] before = Files.readAllBytes(log.resolve("election-1.log"));

      BackendException refused = assertThrows(BackendException.class, () -> voters.start("n1"));

      assertEquals(
          "Entry "
              + entry
              + " of the log in "
              + log
              + " has the command renameRecord, which only a newer version of Primacy knows: install"
              + " that version again. Nothing was changed.",
          refused.getMessage());
      assertArrayEquals(before, Files.readAllBytes(log.resolve("election-1.log")));
    }
  }

  /* Every version skips it. */
  @Test
  void aKnownCommandThatCannotBeReadDoesNotPreventTheStart() throws Exception {
    try (TestVoters voters = alone()) {
      voters.start("n1");
      voters.awaitLeader();
      voters.stop("n1");
      append(voters.directory("n1").resolve("log"), "replaceVersion");

      voters.start("n1");

      TestVoters.commit(voters.voter("n1"), "x", 0, "value");
    }
  }

  @Test
  void aVoterLeavesTheOthersAtACommandThatItDoesNotKnow() throws Exception {
    try (TestVoters voters = TestVoters.started("n1", "n2", "w")) {
      String leader = voters.awaitLeader();
      long version = TestVoters.commit(voters.voter(leader), "x", 0, "1");
      String behind =
          voters.ids().stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();

      await(behind + " has left")
          .until(() -> {
            sendLaterCommand(voters.raft(leader), behind);
            return voters.voter(behind).voter().describeVoters().contains(LATER);
          });

      assertThat(voters.voter(behind).voter().describeVoters())
          .endsWith(
              " has the command renameRecord, which only a newer version of Primacy knows, so it"
                  + " has left the other voters. Install that version; nothing was changed");
      assertThat(TestVoters.commit(voters.voter(leader), "x", version, "2")).isGreaterThan(version);
      voters.stop(behind);
      voters.start(behind); // Its log does not contain the command.
      await("it has returned").until(() -> voters.voter(behind).voter().mayVote());
    }
  }

  @Test
  void aVoterLeavesTheOthersAtASnapshotThatItCannotRead() throws Exception {
    try (TestVoters voters = TestVoters.started("n1", "n2", "w")) {
      String leader = voters.awaitLeader();
      long version = TestVoters.commit(voters.voter(leader), "x", 0, "1");
      String behind =
          voters.ids().stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();

      RaftContext from = voters.raft(leader);
      InstallRequest request =
          InstallRequest.builder()
              .withTerm(from.getTerm())
              .withLeader(MemberId.from(leader))
              .withIndex(version + 1000)
              .withTimestamp(1)
              .withVersion(1)
              .withOffset(0)
              .withData(new byte[] {0, 0, 0, 4, 1, 2, 3, 4})
              .withComplete(true)
              .build();
      from.getProtocol().install(MemberId.from(behind), request);

      await(behind + " has left")
          .until(() ->
              voters
                  .voter(behind)
                  .voter()
                  .describeVoters()
                  .contains("the snapshot of entry " + (version + 1000) + " cannot be read"));
      assertThat(TestVoters.commit(voters.voter(leader), "x", version, "2")).isGreaterThan(version);
      voters.stop(behind);
      voters.start(behind); // The snapshot was not stored.
      await("it has returned").until(() -> voters.voter(behind).voter().mayVote());
    }
  }

  @Test
  void anUnknownCommandOfAClientStopsNoVoter() throws Exception {
    try (TestVoters voters = alone()) {
      voters.start("n1");
      voters.awaitLeader();

      var answer =
          voters
              .voter("n1")
              .client()
              .command(
                  PrimitiveOperation.operation(OperationId.command(LATER), new byte[0]), any -> "");

      assertThrows(ExecutionException.class, () -> answer.get(20, TimeUnit.SECONDS));
      long version = TestVoters.commit(voters.voter("n1"), "x", 0, "value");
      voters.stop("n1");
      voters.start("n1");
      assertEquals(version, TestVoters.readAtLast(voters.voter("n1"), "x").version());
    }
  }

  private static TestVoters alone() throws Exception {
    return TestVoters.of("n1").with("segment-size", String.valueOf(SEGMENT_SIZE));
  }

  /** Adds a command without arguments to the log of a stopped voter. */
  private static long append(Path directory, String command) {
    RaftStorage storage =
        RaftStorage.builder()
            .withPrefix(AtomixVoter.GROUP)
            .withDirectory(directory.toFile())
            .withStorageLevel(StorageLevel.DISK)
            .withMaxSegmentSize(SEGMENT_SIZE)
            .withMaxEntrySize(AtomixSettings.MAX_ENTRY_BYTES)
            .withNamespace(RaftNamespaces.RAFT_STORAGE)
            .build();
    try (RaftLog log = storage.openLog()) {
      long term = log.writer().getLastEntry().entry().term();
      return log.writer().append(command(term, command)).index();
    }
  }

  private static void sendLaterCommand(RaftContext leader, String to) {
    var last = leader.getLogWriter().getLastEntry();
    AppendRequest request =
        AppendRequest.builder()
            .withTerm(leader.getTerm())
            .withLeader(leader.getLeader().memberId())
            .withPrevLogIndex(last.index())
            .withPrevLogTerm(last.entry().term())
            .withEntries(new ArrayList<>(List.of(command(leader.getTerm(), LATER))))
            .withCommitIndex(0)
            .build();
    leader.getProtocol().append(MemberId.from(to), request);
  }

  private static CommandEntry command(long term, String name) {
    return new CommandEntry(
        term, 1, 1, 1, PrimitiveOperation.operation(OperationId.command(name), new byte[0]));
  }
}
