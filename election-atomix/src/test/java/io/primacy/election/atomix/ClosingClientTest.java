package io.primacy.election.atomix;

import static io.primacy.testing.Await.await;

import io.primacy.election.spi.ElectionBackend;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("service")
final class ClosingClientTest {

  /* The voters keep every change for each session, so dead sessions can exhaust their heaps. */
  @Test
  void aClientThatClosesLeavesNoSessionBehind() throws IOException {
    try (TestVoters voters = TestVoters.started("n1")) {
      Map<String, String> settings = Map.of("members", voters.members(), "session-timeout", "5m");
      for (int i = 0; i < 20; i++) {
        try (ElectionBackend client = TestVoters.open("desk", settings, Duration.ofSeconds(30))) {
          TestVoters.commit(client, "record-" + i, 0, "value");
        }
      }

      await("only the voter's own session remains")
          .atMost(Duration.ofSeconds(30))
          .until(() -> voters.raft("n1").getSessions().getSessions().size() == 1);
    }
  }
}
