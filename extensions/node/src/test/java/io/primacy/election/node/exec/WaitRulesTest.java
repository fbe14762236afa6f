package io.primacy.election.node.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Interruptions;
import io.primacy.election.Renewals;
import io.primacy.election.SessionView;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WaitRulesTest {

  @ParameterizedTest
  @CsvSource({
    ", , , 20, no answer",
    "wrong password, , 300, 3, wrong password",
    "No node leads until the store is recovered, , 300, 3, No node leads",
    "Lost commits. Many steps., Lost commits., , 60, --timeout",
    "Lost commits. Many steps., Lost commits., 300, 300, --timeout",
    "Lost commits. Many steps., Lost commits., 5, 5, 5 s. Lost commits. If no"
  })
  void aRecoveryIsAwaitedWithinTheTimeout(
      String refusal, String recovery, Long timeout, int end, String text) {
    WaitRules rules =
        new WaitRules(
            "billing",
            new OnceOptions(
                true,
                Optional.ofNullable(timeout).map(Duration::ofSeconds),
                Duration.ZERO,
                Optional.empty(),
                0));
    SessionView session =
        new SessionView(
            SessionView.State.OPENING,
            0,
            Duration.ZERO,
            Renewals.NONE,
            "no answer",
            Optional.ofNullable(refusal),
            Optional.ofNullable(recovery),
            Interruptions.NONE,
            Duration.ZERO);
    WaitRules.Progress progress = WaitRules.Progress.startingAt(0);
    Optional<WaitRules.GiveUp> result = Optional.empty();
    for (int second = 1; second <= end; second++) {
      assertThat(result).isEmpty();
      progress = progress.after(session, Duration.ofSeconds(second).toNanos());
      result = rules.check(progress, "n1", session, Optional.empty(), Duration.ofSeconds(10));
    }
    assertThat(result.orElseThrow().exitCode()).isEqualTo(69);
    assertThat(result.orElseThrow().reason()).contains(text);
  }
}
