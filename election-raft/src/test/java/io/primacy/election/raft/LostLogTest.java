package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.testing.LogCapture;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A voter that comes back without its log: it forgot what it acknowledged, and for whom it voted.
 */
@Tag("service")
final class LostLogTest {

  @Test
  void aVoterDoesNotVoteForACandidateWithoutItsEntries() throws Exception {
    try (TestVoters voters = TestVoters.started("n1", "n2", "w")) {
      voters.awaitLeader();
      voters.stop("w");
      long acknowledged = TestVoters.commit(voters.voter("n1"), "x", 0, "by n1 and n2");
      voters.stop("n1");
      voters.stop("n2");
      TestVoters.delete(voters.directory("n2"));

      voters.start("n2");
      voters.start("w");

      // Shows that nothing happens: a leader of these two would have forgotten the record.
      Thread.sleep(TestVoters.LEASE.multipliedBy(2).toMillis());
      assertFalse(TestVoters.isOpen(voters.voter("n2")));
      assertFalse(TestVoters.isOpen(voters.voter("w")));
      String found = voters.voter("n2").store().describeVoters();
      assertThat(found).contains("its log is new");

      voters.start("n1");
      voters.awaitLeader();
      assertEquals(
          acknowledged,
          TestVoters.read(voters.voter("w"), "x").map(StoredRecord::version).orElseThrow());
    }
  }

  @Test
  void twoEmptyVotersElectNobodyWithOrWithoutTheThird() throws Exception {
    try (TestVoters voters = TestVoters.started("n1", "n2", "w");
        LogCapture log = TestVoters.captureLog()) {
      voters.awaitLeader();
      long version = TestVoters.commit(voters.voter("w"), "x", 0, "before");
      voters.stop("w");
      TestVoters.commit(voters.voter("n1"), "x", version, "without w");
      voters.ids().forEach(voters::stop);
      for (String id : List.of("n1", "n2")) {
        TestVoters.delete(voters.directory(id));
        voters.start(id);
      }

      requireN1Waits(voters, "start w,");
      await().until(() -> log.contains("The voter n1 is waiting. If this lasts, start w,"));
      voters.start("w");
      requireN1Waits(voters, "too many voters have lost their logs");

      // The manual's steps for an operator who accepts the loss.
      voters.ids().forEach(voters::stop);
      TestVoters.delete(voters.directory("n1").resolve("log"));
      TestVoters.copy(voters.directory("w").resolve("log"), voters.directory("n1").resolve("log"));
      voters.startAll();
      assertEquals(version, TestVoters.readAtLast(voters.voter("n2"), "x").version());
    }
  }

  private static void requireN1Waits(TestVoters voters, String advice) {
    Voter n1 = (Voter) voters.voter("n1").store();
    await(advice)
        .failFast("n1 serves", n1::isOpen)
        .until(() -> n1.whyNotServing().contains(advice));
    for (int round = 0; round < 4; round++) {
      long term = voters.raft("n1").currentTerm();
      await("another round of votes")
          .failFast("n1 serves", n1::isOpen)
          .until(() -> voters.raft("n1").currentTerm() > term);
    }
  }

  @Test
  void aVoterCountsAgainOnceItHasCaughtUp() throws Exception {
    try (TestVoters voters = TestVoters.started("n1", "n2", "w")) {
      voters.awaitLeader();
      long first = TestVoters.commit(voters.voter("n1"), "x", 0, "first");
      voters.stop("w");
      TestVoters.delete(voters.directory("w"));
      voters.start("w");
      voters.awaitLeader();
      assertTrue(Admission.load(voters.directory("w").resolve("log")).isAdmitted());

      voters.stop("n1");

      TestVoters.commit(voters.voter("n2"), "x", first, "second");
    }
  }

  @Test
  void closingEndsAVoteThatCannotSucceed() throws Exception {
    try (TestVoters voters = TestVoters.started("n1", "n2", "w")) {
      voters.awaitLeader();
      voters.ids().forEach(voters::stop);
      TestVoters.delete(voters.directory("n2"));
      voters.start("n2");
      voters.start("w");
      await("the two vote").until(() -> votingThreads() > 0);
    }

    await("nobody votes any more").until(() -> votingThreads() == 0);
  }

  private static long votingThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("voting-thread"))
        .count();
  }

  @Test
  void aLogThatIsMissingWhereItWasIsRefused() throws Exception {
    try (TestVoters voters = TestVoters.started("n1", "n2", "w")) {
      voters.awaitLeader();
      voters.stop("w");
      Path log = voters.directory("w").resolve("log");
      Files.delete(log.resolve("entries.raft"));
      Files.delete(log.resolve("metadata.raft"));

      BackendException refused = assertThrows(BackendException.class, () -> voters.start("w"));

      assertThat(refused.getMessage()).contains("is missing or too short");
    }
  }
}
