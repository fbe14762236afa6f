package io.primacy.election.node.operate;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.VoterGroup;
import io.primacy.election.VoterStatus;
import io.primacy.election.VoterStatus.State;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MoveReportTest {

  @Test
  void aNewStoreThatWaitsForAVoterNamesIt() {
    assertThat(waitingFor(State.NOT_READY, State.UNREACHABLE).orElseThrow().finding().message())
        .contains("when all its voters run. Start n2 ");
  }

  @Test
  void aStoreThatWorksOrDoesNotAnswerIsAskedItself() {
    assertThat(waitingFor(State.UP_TO_DATE, State.UNREACHABLE)).isEmpty();
    assertThat(waitingFor(State.UNREACHABLE, State.UNREACHABLE)).isEmpty();
    assertThat(waitingFor(State.NOT_READY, State.NOT_READY)).isEmpty();
  }

  private static Optional<MoveReport> waitingFor(State others, State n2) {
    return MoveReport.waitingFor(
        new VoterGroup(
            "raft",
            /* inUse= */ false,
            List.of(voter("n1", others), voter("n2", n2), voter("w", others))));
  }

  private static VoterStatus voter(String name, State state) {
    return new VoterStatus(name, Optional.empty(), state, "");
  }
}
