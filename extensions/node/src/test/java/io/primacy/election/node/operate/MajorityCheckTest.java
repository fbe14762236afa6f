package io.primacy.election.node.operate;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.VoterGroup;
import io.primacy.election.VoterStatus;
import io.primacy.election.VoterStatus.State;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MajorityCheckTest {

  private static final Map<String, State> STATES =
      Map.of(
          "+", State.UP_TO_DATE, "~", State.NOT_READY, "-", State.UNREACHABLE, "?", State.UNKNOWN);

  @ParameterizedTest
  @CsvSource({
    "n1+ n2+ w+, n2, true, 2 of 3",
    "n1+ n2+ w-, n2, false, w does not answer",
    "n1+ n2+ w~, n2, false, w is not ready",
    "n1+ n2+ w?, n2, false, Cannot tell",
    "n1+ n2- w+, w, false, All leaders would stop",
    "n1+ n2+ w~, w, true, 2 of 3",
    "n1+ n2- w-, w, false, 1 of 3",
    "n1+, n1, false, 1 is needed",
    "a+ b+ c+ d+ e-, a, true, 3 of 5",
    "a+ b+ c+ d- e-, a, false, 2 of 5",
    "a+ b+ c+ d-, a, false, 3 are needed",
    "a+n1 b+n2 w-, n2, false, without n2",
    "a+n1 b+n2 w+w, client, true, client is not a voter",
    "a+n1 b+n2 w-, client, true, 2 of 3",
    "a+n1 b? w-, n2, false, Cannot tell",
    "a+n1 b- w-, n2, false, Cannot tell",
    "a+payments b+payments w-, payments-2, false, 1 of 3",
    "a+ b+ w-, n2, false, if n2 is a voter",
    "'', n1, false, --ignore-voters"
  })
  void aStopMustLeaveAMajority(String voters, String node, boolean harmless, String reason) {
    MajorityCheck check = MajorityCheck.of(group(voters), node);

    assertThat(check.sentence()).contains(reason);
    assertThat(check.harmless()).isEqualTo(harmless);
  }

  /** Each voter is a name, a sign for its state, and its node. */
  static VoterGroup group(String voters) {
    return new VoterGroup(
        "raft",
        true,
        Pattern.compile("(\\w+)(\\S)(\\w+)?")
            .matcher(voters)
            .results()
            .map(voter ->
                new VoterStatus(
                    voter.group(1),
                    Optional.ofNullable(voter.group(3)),
                    STATES.get(voter.group(2)),
                    ""))
            .toList());
  }
}
