package io.primacy.election.atomix;

import static io.primacy.testing.Await.await;

import io.atomix.protocols.raft.session.RaftSession;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.tck.internal.wire.FreePorts;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client to which voters cannot connect, for example because of a firewall. */
@Tag("service")
final class UnreachableClientTest {

  /* Otherwise, the voters run out of memory, and out of disk space because their log keeps growing. */
  @Test
  void votersForgetTheEventsThatTheyCannotSend() throws Exception {
    try (TestVoters voters = TestVoters.started("n1", "n2", "w");
        ElectionBackend client =
            TestVoters.open(
                "client",
                Map.of(
                    "members",
                    voters.members(),
                    "address",
                    "192.0.2.1:" + FreePorts.one(), // Belongs to no machine.
                    "bind",
                    "127.0.0.1",
                    "session-timeout",
                    "2s"))) {
      voters.awaitLeader();
      TestVoters.commit(client, "x", 0, "the client has a session");
      long version = TestVoters.commit(voters.voter("n1"), "y", 0, "an event");
      for (String voter : voters.ids()) {
        await(voter + " forgets the event").until(() -> hasForgotten(voters, voter, version));
      }
    }
  }

  private static boolean hasForgotten(TestVoters voters, String voter, long event) {
    for (RaftSession session : voters.raft(voter).getSessions().getSessions()) {
      if (session.memberId().id().contains("@192.0.2.1")) {
        return session.getLastCompleted() >= event;
      }
    }
    return false;
  }
}
