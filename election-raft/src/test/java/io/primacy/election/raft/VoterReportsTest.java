package io.primacy.election.raft;

import static io.primacy.election.VoterStatus.State.NOT_READY;
import static io.primacy.election.VoterStatus.State.UP_TO_DATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.voters.VoterReports;
import java.io.IOException;
import java.util.List;
import java.util.Map;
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
