package io.primacy.election.raft;

import static io.primacy.election.VoterStatus.State.NOT_READY;
import static io.primacy.election.VoterStatus.State.UNREACHABLE;
import static io.primacy.election.VoterStatus.State.UP_TO_DATE;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.VoterStatus;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.voters.VoterReports;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("service")
final class VoterReportsTest extends VoterReports<TestVoters> {

  @Override
  protected TestVoters voters(String... ids) throws IOException {
    return TestVoters.of(ids);
  }

  @Override
  protected ElectionBackend open(String node, Map<String, String> settings) {
    return TestVoters.open(node, settings);
  }

  /* As when a dead voter's name still points to an address that another pod has now. */
  @Test
  void aVoterDoesNotAnswerForAnother() throws IOException {
    try (TestVoters voters = TestVoters.of("n1", "n2", "w")) {
      voters.start("n1");
      String members =
          voters
              .members()
              .replace("127.0.0.1:" + voters.port("w"), "localhost:" + voters.port("n1"));
      try (ElectionBackend client = open("client", Map.of("members", members))) {
        VoterStatus witness =
            await()
                .ignoreExceptionsInstanceOf(CompletionException.class)
                .until(
                    () -> client.voters().toCompletableFuture().join().get(2),
                    status -> status.detail().contains("the voter n1"));

        assertThat(witness)
            .isEqualTo(new VoterStatus("w", UNREACHABLE, "its address leads to the voter n1"));
      }
    }
  }

  @Test
  void aClientOfOneVoterLearnsThatAnotherIsCutOff() throws IOException {
    try (TestVoters voters = TestVoters.started("n1", "n2", "w");
        ElectionBackend client =
            open("client", Map.of("connect", "127.0.0.1:" + (voters.port("n1") + 1)))) {
      awaitStates(List.of(client), UP_TO_DATE, UP_TO_DATE, UP_TO_DATE);
      assertThat(client.voters().toCompletableFuture().join().get(0).node()).contains("n1");

      voters.isolate("w");

      awaitStates(List.of(client, voters.voter("w")), UP_TO_DATE, UP_TO_DATE, NOT_READY);
    }
  }
}
