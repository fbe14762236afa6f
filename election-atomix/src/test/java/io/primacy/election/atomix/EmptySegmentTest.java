package io.primacy.election.atomix;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.storage.journal.SegmentedJournal;
import java.lang.reflect.Method;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A voter is killed after it has created the next file of its log, but before it writes to it. */
@Tag("service")
final class EmptySegmentTest {

  @Test
  void theRestartedVoterDoesNotVoteForAVoterThatIsBehind() throws Exception {
    try (TestVoters voters = TestVoters.started("n1", "n2", "w")) {
      long first = TestVoters.commit(voters.voter("n1"), "a", 0, "one");
      voters.ids().forEach(id -> TestVoters.readAtLast(voters.voter(id), "a"));
      voters.stop("n2");
      long second = TestVoters.commit(voters.voter("n1"), "a", first, "two");
      RaftStorage storage = voters.raft("w").getStorage();
      voters.ids().forEach(voters::stop);
      createNextSegment(storage);

      voters.start("n2");
      voters.start("w");

      assertEquals(second, TestVoters.readAtLast(voters.voter("n2"), "a").version());
    }
  }

  private static void createNextSegment(RaftStorage storage) throws ReflectiveOperationException {
    try (RaftLog log = storage.openLog()) {
      Method create = SegmentedJournal.class.getDeclaredMethod("getNextSegment");
      create.setAccessible(true);
      create.invoke(LogReaders.journal(log));
    }
  }
}
