package io.primacy.election.atomix;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.VoterStatus;
import io.primacy.election.VoterStatus.State;
import io.primacy.election.atomix.VoterSurvey.Report;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Who stands for election before the library's timer has fired. */
final class StartElectionTest {

  @Test
  void theVoterWithTheLongestLogStandsAndTiesAreBrokenByName() {
    assertThat(candidate(leaderless("w", 9), leaderless("n1", 8), leaderless("n2", 9)))
        .contains("n2");
  }

  @Test
  void aVoterThatHasLostItsLogLetsAnotherStand() {
    Report empty = report("n1", State.NOT_READY, Report.REFILLING, 9);

    assertThat(candidate(empty, leaderless("n2", 9), leaderless("w", 9))).contains("n2");
  }

  @Test
  void nobodyStandsWhileOneVoterHasALeader() {
    Report leader = report("w", State.UP_TO_DATE, "", 9);

    assertThat(candidate(leaderless("n1", 9), leaderless("n2", 9), leader)).isEmpty();
  }

  @Test
  void nobodyStandsWhileAVoterIsMissingBecauseItMayLead() {
    Report missing = new Report(new VoterStatus("w", State.UNREACHABLE, ""), Optional.empty());

    assertThat(candidate(leaderless("n1", 9), leaderless("n2", 9), missing)).isEmpty();
  }

  @Test
  void theTextsThatOlderVotersCompareAreUnchanged() {
    assertThat(Report.NO_LEADER)
        .isEqualTo(
            "this voter knows no leader of the voters. A majority of them has to run and be reachable");
    assertThat(Report.REFILLING)
        .isEqualTo("this voter's directory was empty; it votes when it has caught up");
  }

  private static Optional<String> candidate(Report... reports) {
    return StartElection.candidate(List.of(reports));
  }

  private static Report leaderless(String voter, long index) {
    return report(voter, State.NOT_READY, Report.NO_LEADER, index);
  }

  private static Report report(String voter, State state, String obstacle, long index) {
    return new Report(
        new VoterStatus(voter, state, obstacle), Optional.of(new LogPosition(3, index)));
  }
}
