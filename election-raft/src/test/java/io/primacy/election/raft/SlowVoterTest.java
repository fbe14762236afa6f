package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A voter that confirms nothing for a while, as one behind a slow connection. */
@Tag("service")
final class SlowVoterTest {

  private static final int WRITES = 20;
  private static final int SIZE = 60_000;

  @Test
  void entriesAreNotSentTwiceToAFollower() throws Exception {
    try (TestVoters voters = TestVoters.started("a", "b", "w")) {
      String leader = voters.awaitLeader();
      String slow =
          voters.ids().stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
      Sent sent = Sent.by(voters.channel(leader));

      synchronized (voters.raft(slow).voteLock()) {
        ElectionBackend writer = voters.voter(leader);
        for (int i = 0; i < WRITES; i++) {
          WriteOutcome outcome =
              writer
                  .write(new RecordKey("tests", "x" + i), 0, new byte[SIZE])
                  .toCompletableFuture()
                  .get(120, TimeUnit.SECONDS);
          assertEquals(WriteOutcome.Committed.class, outcome.getClass(), outcome::toString);
        }
        Thread.sleep(3000); // In which the library sends it everything 30 times.
      }

      long needed = 2L * WRITES * SIZE;
      assertThat(sent.bytes()).as(sent.bytes() + " bytes").isGreaterThanOrEqualTo(needed);
      assertThat(sent.bytes()).as(sent.bytes() + " bytes for " + needed).isLessThan(5 * needed);
      await("it has everything")
          .until(() -> voters.raft(slow).commitIndex() == voters.raft(leader).commitIndex());
    }
  }
}
