package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A voter whose disk does not answer, although its process works. The test holds the lock of the
 * log, so that each access to it waits.
 */
@Tag("service")
final class StuckVoterTest {

  @Test
  void theOtherVotersReplaceAFailedLeader() throws Exception {
    try (TestVoters voters = TestVoters.started("a", "b", "w")) {
      String stuck = voters.awaitLeader();
      List<String> others = voters.ids().stream().filter(id -> !id.equals(stuck)).toList();

      synchronized (voters.raft(stuck).log()) {
        await("a write").until(() -> isWritten(voters.voter(others.get(0)), "x"));
        assertFalse(TestVoters.isOpen(voters.voter(stuck)), "it would show old records");
      }

      await("it takes part again").until(() -> TestVoters.isOpen(voters.voter(stuck)));
      await("its own write").until(() -> isWritten(voters.voter(stuck), "x"));
    }
  }

  @Test
  void itsClientsChooseAnother() throws Exception {
    try (TestVoters voters = TestVoters.started("a", "b", "w")) {
      String leader = voters.awaitLeader();
      String stuck = voters.ids().stream().filter(id -> !id.equals(leader)).findAny().orElseThrow();
      voters
          .with("role", "client")
          .with("connect", clientPort(voters, stuck) + "," + clientPort(voters, leader));
      try (ElectionBackend client = TestVoters.open("client", voters.settings("client"))) {
        await("a write").until(() -> isWritten(client, "x"));

        synchronized (voters.raft(stuck).log()) {
          await("a write through another").until(() -> isWritten(client, "y"));
        }
      }
    }
  }

  private static String clientPort(TestVoters voters, String id) {
    return "127.0.0.1:" + (voters.port(id) + ClientEndpoint.PORT_OFFSET);
  }

  private static boolean isWritten(ElectionBackend backend, String name) {
    try {
      long version = TestVoters.read(backend, name).map(StoredRecord::version).orElse(0L);
      return TestVoters.write(backend, name, version, "value") instanceof WriteOutcome.Committed;
    } catch (CompletionException e) { // No answer in time.
      return false;
    }
  }
}
