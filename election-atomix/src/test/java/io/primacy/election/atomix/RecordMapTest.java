package io.primacy.election.atomix;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the replicated records with three voters in this process. */
@Tag("service")
final class RecordMapTest {

  @Test
  void aWriteTakesEffectOnlyAtItsVersionOnEachVoter() throws Exception {
    try (TestVoters voters = TestVoters.started("n1", "n2", "w")) {
      voters.awaitLeader();
      long first = TestVoters.commit(voters.voter("n1"), "x", 0, "first");
      WriteOutcome refused = TestVoters.writeUntilKnown(voters.voter("n2"), "x", 0, "late");
      assertInstanceOf(WriteOutcome.Conflict.class, refused);
      long second = TestVoters.commit(voters.voter("w"), "x", first, "second");

      assertThat(second).isGreaterThan(first);
      assertEquals(second, TestVoters.read(voters.voter("n2"), "x").orElseThrow().version());
    }
  }

  @Test
  void theLossOfTheLeaderOfTheVotersIsAbsorbed() throws Exception {
    try (TestVoters voters = TestVoters.started("n1", "n2", "w")) {
      String lost = voters.awaitLeader();
      String left = lost.equals("n1") ? "n2" : "n1";
      long first = TestVoters.commit(voters.voter(left), "x", 0, "first");
      voters.stop(lost);
      voters.awaitLeader();
      long second = TestVoters.commit(voters.voter(left), "x", first, "second");

      voters.start(lost);
      await("the lost one takes part")
          .until(() -> TestVoters.readAtLast(voters.voter(lost), "x").version() == second);
    }
  }
}
