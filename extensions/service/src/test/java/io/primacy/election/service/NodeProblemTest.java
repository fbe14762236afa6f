package io.primacy.election.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Interruptions;
import io.primacy.election.Renewals;
import io.primacy.election.SessionView;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A problem makes an application unhealthy, a warning does not. */
class NodeProblemTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # state | incarnation | detail              | refusal        | problem       | warning
          NONE    | 0           | ''                  |                |               |
          OPENING | 0           | waiting             |                |               |
          OPENING | 0           | waiting, wrong user | wrong user     | wrong user    |
          OPENING | 3           | waiting, wrong user | wrong user     |               | wrong user
          OPENING | 0           | waiting             | lost commits   |               | lost commits
          OPENING | 3           | waiting, disk full  |                |               | waiting, disk full
          OPEN    | 3           | ''                  |                |               |
          OPEN    | 3           | no answer           |                |               | no answer
          OPEN    | 3           | wrong user          | wrong user     |               | wrong user
          REFUSED | 0           | runs twice          |                | runs twice    |
          CLOSED  | 3           | ''                  |                |               |
          """)
  void onlyAnInstanceThatNeverWorkedIsUnhealthyBecauseOfTheStore(
      SessionView.State state,
      long incarnation,
      String detail,
      String refusal,
      String problem,
      String warning) {
    SessionView session =
        new SessionView(
            state,
            incarnation,
            Duration.ZERO,
            Renewals.NONE,
            detail,
            Optional.ofNullable(refusal),
            Optional.ofNullable(refusal).filter("lost commits"::equals),
            Interruptions.NONE,
            Duration.ZERO);
    Optional<String> found = NodeStatus.problem(session);
    assertEquals(Optional.ofNullable(problem), found);
    assertEquals(
        Optional.ofNullable(warning),
        found.isPresent() ? Optional.empty() : NodeStatus.warning(session));
  }
}
