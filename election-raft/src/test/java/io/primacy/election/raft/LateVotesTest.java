package io.primacy.election.raft;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jgroups.Message;
import org.jgroups.protocols.raft.election.VoteResponse;
import org.jgroups.stack.Protocol;
import org.jgroups.stack.ProtocolStack;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A voter saves its vote before it sends it, so a slow disk makes every vote late. */
@Tag("service")
final class LateVotesTest {

  @Test
  void votersElectALeaderAlthoughEachVoteTakesLongerThanTheFirstRound() throws Exception {
    try (TestVoters voters = TestVoters.started("a", "b", "w")) {
      String first = voters.awaitLeader();
      for (String id : voters.ids()) {
        voters
            .channel(id)
            .getProtocolStack()
            .insertProtocol(new SlowVotes(), ProtocolStack.Position.BELOW, SafeElection.class);
      }

      voters.stop(first);

      assertNotEquals(first, voters.awaitLeader());
    }
  }

  private static final class SlowVotes extends Protocol {

    private final Executor later =
        CompletableFuture.delayedExecutor(TestVoters.LEASE.toMillis() / 3, TimeUnit.MILLISECONDS);

    @Override
    public Object down(Message message) {
      if (message.getHeaders().values().stream().anyMatch(VoteResponse.class::isInstance)) {
        later.execute(() -> super.down(message));
        return null;
      }
      return super.down(message);
    }
  }
}
