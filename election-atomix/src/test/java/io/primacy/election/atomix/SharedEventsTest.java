package io.primacy.election.atomix;

import static org.assertj.core.api.Assertions.assertThat;

import io.atomix.primitive.event.PrimitiveEvent;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.session.RaftSession;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.testing.Fields;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The memory that a voter needs for the events that its clients have not confirmed yet. */
final class SharedEventsTest {

  private static final int WRITES = 10;
  private static final int RECORD_BYTES = 50_000;

  @Test
  void aVoterKeepsOneCopyOfAWriteForAllClients() throws Exception {
    try (TestVoters voters = TestVoters.started("n1");
        ElectionBackend a = clientThatConfirmsNothing(voters, "a");
        ElectionBackend b = clientThatConfirmsNothing(voters, "b")) {
      long version = 0;
      for (int i = 0; i < WRITES; i++) {
        version = TestVoters.commit(i % 2 == 0 ? a : b, "x", version, i + "x".repeat(RECORD_BYTES));
      }

      RaftContext raft = voters.raft("n1");
      FutureTask<Integer> bytes = new FutureTask<>(() -> bytesOfEvents(raft));
      raft.getServiceManager().executor().execute(bytes);

      assertThat(bytes.get(2, TimeUnit.MINUTES) / RECORD_BYTES).isEqualTo(WRITES);
    }
  }

  /* A client confirms events with its keep-alives, which a long session timeout makes rare. */
  private static ElectionBackend clientThatConfirmsNothing(TestVoters voters, String node) {
    voters.awaitLeader();
    ElectionBackend client =
        TestVoters.open(node, Map.of("members", voters.members(), "session-timeout", "5m"));
    TestVoters.commit(client, node, 0, "the client has a session");
    return client;
  }

  private static int bytesOfEvents(RaftContext raft) throws ReflectiveOperationException {
    Set<byte[]> copies = Collections.newSetFromMap(new IdentityHashMap<>());
    for (RaftSession session : raft.getSessions().getSessions()) {
      for (Object ofOneEntry : Fields.get(session, "events", Collection.class)) {
        for (Object event : Fields.get(ofOneEntry, "events", Collection.class)) {
          copies.add(((PrimitiveEvent) event).value());
        }
      }
    }
    return copies.stream().mapToInt(copy -> copy.length).sum();
  }
}
