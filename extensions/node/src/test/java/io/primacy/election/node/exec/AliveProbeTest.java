package io.primacy.election.node.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.tck.sim.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** When a program counts as hung, in virtual time. */
class AliveProbeTest {

  private static final Schedule SCHEDULE =
      new Schedule(Duration.ofSeconds(10), Duration.ofSeconds(9), 6, 1);
  private static final HealthCheck PASSES = limit -> HealthCheck.Result.healthy("200");
  private static final HealthCheck FAILS = limit -> HealthCheck.Result.unhealthy("503");

  private final VirtualTime time = VirtualTime.seeded(1);
  private final List<String> warnings = new ArrayList<>();
  private HealthCheck program = PASSES;
  private boolean paused;
  private int checks;

  @Test
  void onlyFailuresInARowCount() {
    AliveProbe probe = start(PASSES);
    repeat(5, FAILS);
    repeat(1, PASSES);
    repeat(5, FAILS);
    assertThat(probe.hangReason()).isEmpty();

    repeat(1, FAILS);
    assertThat(probe.hangReason()).contains("primacy.exec.alive failed 6 times: 503");
  }

  @Test
  void aCheckThatNeverAnswersCountsInEachInterval() {
    AliveProbe probe = start(PASSES);
    repeat(6, answersAfter(Duration.ofHours(1)));
    assertThat(probe.hangReason()).isEmpty();

    time.advance(SCHEDULE.timeout());
    assertThat(probe.hangReason().orElseThrow()).contains("failed 6 times: no answer within");
  }

  @Test
  void aBusyProgramMayAnswerSlowly() {
    AliveProbe probe = start(PASSES);
    repeat(20, answersAfter(Duration.ofSeconds(8)));

    assertThat(probe.hangReason()).isEmpty();
    assertThat(warnings).isEmpty();
  }

  @Test
  void aCheckOnlyWarnsUntilItHasPassedOnce() {
    AliveProbe probe = start(FAILS);
    repeat(100, FAILS);
    assertThat(probe.hangReason()).isEmpty();
    assertThat(warnings)
        .hasSize(2)
        .containsOnly("primacy.exec.alive is ignored until it has passed once: 503");

    repeat(1, PASSES);
    repeat(6, FAILS);
    assertThat(probe.hangReason()).isPresent();
  }

  @Test
  void aCheckThatCannotStartOnlyWarns() {
    AliveProbe probe = start(PASSES);
    repeat(
        20,
        limit -> {
          throw new AliveChecks.NotRunException(new IOException("no such file"));
        });

    assertThat(probe.hangReason()).isEmpty();
    assertThat(warnings).singleElement().asString().contains("cannot run", "no such file");
  }

  @Test
  void aPauseSparesTheProgramUntilItFailsAgainAfterwards() {
    AliveProbe probe = start(PASSES);
    paused = true;
    repeat(20, FAILS);
    paused = false;
    assertThat(probe.hangReason()).isEmpty();
    assertThat(warnings).last().asString().contains("not killed during a pause");

    repeat(1, FAILS);
    assertThat(probe.hangReason()).isPresent();
  }

  @Test
  void aStopEndsTheChecksAndTheirVerdict() {
    AliveProbe probe = start(PASSES);
    repeat(6, FAILS);

    probe.close();
    repeat(6, FAILS);

    assertThat(probe.hangReason()).isEmpty();
    assertThat(checks).isEqualTo(7);
  }

  @Test
  void theReasonHasNoSecretOfAUrl() {
    AliveProbe probe = start(PASSES);
    repeat(
        6,
        limit -> {
          throw new IOException("503 from https://ledger/alive?key=hunter2");
        });

    assertThat(probe.hangReason().orElseThrow()).endsWith("503 from https://ledger");
  }

  private HealthCheck answersAfter(Duration delay) {
    return limit -> {
      time.advance(delay);
      return PASSES.check(limit);
    };
  }

  private AliveProbe start(HealthCheck first) {
    program = first;
    HealthCheck counted =
        limit -> {
          checks++;
          return program.check(limit);
        };
    NamedCheck check = new NamedCheck("alive", Set.of(), SCHEDULE, counted);
    AliveProbe probe = AliveProbe.start(check, () -> paused, warnings::add, time);
    time.advance(Duration.ofSeconds(1));
    return probe;
  }

  private void repeat(int times, HealthCheck answer) {
    program = answer;
    time.advance(SCHEDULE.every().multipliedBy(times));
  }
}
