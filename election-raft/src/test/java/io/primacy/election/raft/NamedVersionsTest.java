package io.primacy.election.raft;

import static io.primacy.testing.Await.await;

import io.primacy.election.spi.ElectionBackend;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A hint carries the version of the change, so that a writer need not read its own write back. */
@Tag("service")
final class NamedVersionsTest {

  @Test
  void hintsContainTheVersionOfTheWrite() throws Exception {
    try (TestVoters voters = TestVoters.started("a", "b", "w")) {
      voters.awaitLeader();
      String connect = "127.0.0.1:" + (voters.port("b") + ClientEndpoint.PORT_OFFSET);
      try (ElectionBackend client = TestVoters.open("client", Map.of("connect", connect))) {
        List<Long> atVoter = new CopyOnWriteArrayList<>();
        List<Long> atClient = new CopyOnWriteArrayList<>();
        voters.voter("a").watch(TestVoters.key("x"), atVoter::add);
        client.watch(TestVoters.key("x"), atClient::add);
        await("the client's watch").until(() -> !atClient.isEmpty());

        long first = TestVoters.commit(client, "x", 0, "first");
        long second = TestVoters.commit(voters.voter("a"), "x", first, "second");

        await("both at the voter").until(() -> atVoter.containsAll(List.of(first, second)));
        await("both at the client").until(() -> atClient.containsAll(List.of(first, second)));
      }
    }
  }
}
