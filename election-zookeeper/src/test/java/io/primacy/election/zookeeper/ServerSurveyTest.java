package io.primacy.election.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.VoterStatus;
import io.primacy.election.VoterStatus.State;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ServerSurveyTest {

  @ParameterizedTest
  @CsvSource({
    "Mode: follower, 3, UP_TO_DATE",
    "Mode: standalone, 1, UP_TO_DATE",
    "Mode: standalone, 3, NOT_READY",
    "Mode: read-only, 3, NOT_READY",
    "Mode: observer, 3,",
    "srvr is not executed because it is not in the whitelist., 3, UNKNOWN",
    "'', 3, UNKNOWN"
  })
  void onlyAServingMemberOfTheEnsembleCounts(String answer, int servers, State expected) {
    assertThat(ServerSurvey.judge("zk1:2181", answer, servers).map(VoterStatus::state))
        .isEqualTo(Optional.ofNullable(expected));
  }
}
