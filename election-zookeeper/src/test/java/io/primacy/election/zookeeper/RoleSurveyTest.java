package io.primacy.election.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.VoterStatus;
import io.primacy.election.VoterStatus.State;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.zookeeper.RoleSurvey.Answer;
import io.primacy.testing.ThreadShortage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.zookeeper.client.ZKClientConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RoleSurveyTest {

  @ParameterizedTest
  @CsvSource({
    "standalone, UP_TO_DATE",
    "standalone standalone, NOT_READY NOT_READY",
    "leader follower read-only observer, UP_TO_DATE UP_TO_DATE NOT_READY",
    "leader leader follower, NOT_READY NOT_READY UP_TO_DATE",
    "follower follower, UP_TO_DATE UP_TO_DATE UNKNOWN"
  })
  void onlyServingMembersOfOneEnsembleCount(String modes, String expected) {
    List<Answer> answers =
        Stream.of(modes.split(" ")).map(mode -> new Answer("zk", true, "Mode: " + mode)).toList();

    assertThat(RoleSurvey.toVoterStatus(answers))
        .map(voter -> voter.state().name())
        .containsExactly(expected.split(" "));
  }

  @Test
  void aServerThatCannotBeAskedForLackOfThreadsIsUnknown() {
    try (EventLoop loop = Environment.system().newLoop("survey");
        ThreadShortage shortage = new ThreadShortage()) {
      var survey =
          new RoleSurvey(
              ZookeeperSettings.addresses("127.0.0.1:1"),
              new ZKClientConfig(),
              Duration.ofMinutes(1),
              loop);
      shortage.begin();

      assertThat(CompletableFuture.completedFuture(survey).thenCompose(RoleSurvey::run).join())
          .map(VoterStatus::state)
          .containsExactly(State.UNKNOWN);
    }
  }

  @Test
  void aServerThatRefusesTheCommandIsUnknown() {
    Answer refusal =
        new Answer("zk", true, "srvr is not executed because it is not in the whitelist.");

    assertThat(RoleSurvey.toVoterStatus(List.of(refusal)))
        .map(VoterStatus::state)
        .containsExactly(State.UNKNOWN);
  }
}
