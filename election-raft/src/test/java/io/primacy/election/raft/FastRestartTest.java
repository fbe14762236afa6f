package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.jgroups.raft.util.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A voter that starts again before the others noticed that it was gone. */
@Tag("service")
final class FastRestartTest {

  @Test
  void theLibraryRejectsAVoterThatRestartsUnnoticed() throws Exception {
    try (StockVoters voters = new StockVoters("a", "b", "c")) {
      voters.startAll();
      voters.awaitLeader();
      // Not the first of the view: it is the one that refuses, whoever leads.
      String other = voters.lastOfView();
      voters.keepFromSuspecting();
      voters.kill(other);

      Exception refused = assertThrows(Exception.class, () -> voters.start(other));

      Throwable cause = refused.getCause() == null ? refused : refused.getCause();
      assertInstanceOf(SecurityException.class, cause);
    }
  }

  @Test
  void theVoterIsBackAsSoonAsTheOthersLetItIn() throws Exception {
    try (TestVoters voters = TestVoters.started("a", "b", "w")) {
      String leader = voters.awaitLeader();
      String other = voters.ids().stream().filter(id -> !id.equals(leader)).findAny().orElseThrow();
      long version = TestVoters.commit(voters.voter(other), "x", 0, "first");
      voters.isolate(other);
      voters.stop(other);

      voters.start(other);

      await("it takes part").until(() -> TestVoters.isOpen(voters.voter(other)));
      List<String> ids =
          voters.channel(leader).getView().getMembers().stream()
              .map(Utils::extractRaftId)
              .sorted()
              .toList();
      assertEquals(voters.ids(), ids);
      assertThat(TestVoters.read(voters.voter(other), "x").orElseThrow().version())
          .isGreaterThanOrEqualTo(version);
    }
  }
}
