package io.primacy.election.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("service")
final class StorageLimitTest {

  @Test
  void metricsShowHowMuchOfTheLimitIsUsedBeforeNewRecordsAreRefused() throws Exception {
    try (TestVoters voters = TestVoters.of("n1").with("storage-limit", "1048576")) {
      ElectionBackend voter = voters.start("n1");
      voters.awaitLeader();
      assertEquals(OptionalDouble.of(0), voter.status().storageUsed());

      String value = "x".repeat(60_000);
      for (int i = 0; i < 15; i++) {
        TestVoters.commit(voter, "x" + i, 0, value);
      }
      double used = voter.status().storageUsed().orElseThrow();
      assertTrue(used > 0.8 && used < 0.9, () -> "used: " + used);

      TestVoters.commit(voter, "x15", 0, value);
      TestVoters.commit(voter, "x16", 0, value);
      assertInstanceOf(WriteOutcome.Unknown.class, TestVoters.write(voter, "x17", 0, value));
    }
  }

  @Test
  void concurrentNewRecordsDoNotExceedTheLimit() throws Exception {
    try (TestVoters voters = TestVoters.of("n1").with("storage-limit", "1048576")) {
      ElectionBackend voter = voters.start("n1");
      voters.awaitLeader();
      List<CompletableFuture<WriteOutcome>> writes = new ArrayList<>();

      synchronized (voters.raft("n1").log()) { // No record is written meanwhile.
        for (int i = 0; i < 40; i++) {
          writes.add(
              voter.write(TestVoters.key("x" + i), 0, new byte[60_000]).toCompletableFuture());
        }
      }

      writes.forEach(CompletableFuture::join);
      double used = voter.status().storageUsed().orElseThrow();
      assertTrue(used > 0.8 && used <= 1, () -> "used: " + used);
    }
  }
}
