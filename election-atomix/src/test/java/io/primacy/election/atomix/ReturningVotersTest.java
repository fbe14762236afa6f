package io.primacy.election.atomix;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.impl.RaftContext;
import io.primacy.voters.ReturningVoters;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A voter that starts again with its log, after the others have gone on without it. */
@Tag("service")
final class ReturningVotersTest extends ReturningVoters<TestVoters> {

  @Override
  protected TestVoters voters(String... ids) throws IOException {
    return TestVoters.of(ids).with("segment-size", "131072");
  }

  /* The library takes a snapshot only if it can then delete a segment. */
  @Override
  protected void compactLog(TestVoters voters, String id) {
    for (int i = 0; i < 6; i++) {
      TestVoters.commit(voters.voter(id), "filler" + i, 0, "x".repeat(60_000));
    }
    voters.raft(id).compact().orTimeout(2, TimeUnit.MINUTES).join();
    await("the first segment is gone")
        .until(() -> !Files.exists(voters.directory(id).resolve("log/election-1.log")));
  }

  /** Operators and StatefulSets stop the next voter as soon as this one is ready. */
  @Test
  void aReturningVoterCatchesUpPromptlyBeforeItUsesTheStore() throws Exception {
    try (TestVoters voters = TestVoters.started("n1", "n2", "w")) {
      voters.awaitLeader();
      voters.stop("w");
      TestVoters.commit(voters.voter("n1"), "a", 0, "one");
      RaftContext leader = voters.raft(voters.awaitLeader());
      long committed =
          CompletableFuture.supplyAsync(() -> backOffForAMinute(leader), leader.getThreadContext())
              .join();

      AtomixBackend witness = voters.start("w");
      assertTimeout(Duration.ofSeconds(40), () -> TestVoters.readAtLast(witness, "a"));

      assertThat(voters.raft("w").getLogWriter().getLastIndex()).isGreaterThanOrEqualTo(committed);
    }
  }

  private static long backOffForAMinute(RaftContext leader) {
    for (int i = 0; i < 20; i++) {
      leader.getCluster().getMemberState(MemberId.from("w")).incrementFailureCount();
    }
    return leader.getCommitIndex();
  }
}
