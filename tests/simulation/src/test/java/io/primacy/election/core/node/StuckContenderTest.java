package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Directives.Directive;
import io.primacy.election.EndReason;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.Timing;
import io.primacy.election.core.election.LeadershipRunner;
import io.primacy.testing.LogCapture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.logging.Level;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A node whose contender hangs cannot start any work, so it must not keep the election. Here, a
 * call hangs while time passes only on the loop.
 */
class StuckContenderTest extends ManualNodeFixture {

  private static final Duration LEASE = Duration.ofSeconds(4);

  private final LeaderElection stuck =
      open("stuck", withLongDrain(Timing.ofLease(LEASE))).election("ledger");
  private final LeaderElection standby = node.election("ledger");
  private final List<String> calls = new ArrayList<>();

  private final Contender contender =
      new Contender() {
        @Override
        public void granted(Leadership leadership) {
          calls.add("granted");
        }

        @Override
        public void revoked(Leadership leadership, EndReason reason) {
          calls.add("revoked");
        }
      };

  private static Timing withLongDrain(Timing usual) {
    return new Timing(
        usual.lease(),
        usual.renewEvery(),
        usual.callTimeout(),
        usual.clockDrift(),
        usual.margin(),
        usual.stagger(),
        Duration.ofMinutes(1));
  }

  @BeforeEach
  void lead() {
    stuck.campaign(Candidacy.plain(), contender);
    pass(1_000);
    assertThat(calls).containsExactly("granted");
  }

  private void loseTheLeaseAndBeElectedAgain() {
    Leadership first = stuck.leadership().orElseThrow();
    loop.block(LEASE.multipliedBy(2));
    loop.pass(2_000);
    assertThat(stuck.leadership().orElseThrow().token()).isGreaterThan(first.token());
    standby.campaign(Candidacy.plain(), nobody);
  }

  @Test
  void theStandbyTakesOverAfterOneLeaseAndTheNodeMayLeadOnceTheCallHasReturned() {
    try (LogCapture log = LogCapture.of(Level.WARNING, LeadershipRunner.class)) {
      loseTheLeaseAndBeElectedAgain();
      loop.pass(LEASE.toMillis());

      assertThat(stuck.leadership()).isEmpty();
      assertThat(standby.leadership()).isPresent();
      assertThat(log.messages()).singleElement().asString().contains("stuck cannot lead ledger");
    }

    pass(1_000);
    assertThat(calls).containsExactly("granted", "revoked");
    standby.withdraw();
    pass(LEASE.toMillis());
    assertThat(calls).containsExactly("granted", "revoked", "granted");
  }

  @Test
  void aCallThatReturnsWithinOneLeaseCostsNoLeadership() {
    loseTheLeaseAndBeElectedAgain();
    Leadership second = stuck.leadership().orElseThrow();

    pass(LEASE.toMillis() * 3);

    assertThat(second.isHeld()).isTrue();
    assertThat(calls).containsExactly("granted", "revoked", "granted");
  }

  private void hangDuringAPauseOfOneMinute() {
    Actor by = new Actor("operator", "maintenance");
    node.operations()
        .set(
            "ledger",
            Directive.pause(Optional.empty(), Duration.ofMinutes(1), by, node.wallMillis()));
    pass(1_000);
    loseTheLeaseAndBeElectedAgain();
    loop.pass(LEASE.toMillis() * 3);
    assertThat(standby.leadership()).isEmpty();
  }

  @Test
  void duringAPauseTheWorkResumesWhenTheCallReturns() {
    hangDuringAPauseOfOneMinute();

    pass(LEASE.toMillis());

    assertThat(calls).containsExactly("granted", "revoked", "granted");
  }

  @Test
  void theStandbyTakesOverWhenThePauseEnds() {
    hangDuringAPauseOfOneMinute();

    loop.pass(40_000);

    assertThat(standby.leadership()).isPresent();
  }

  @Test
  void aNodeThatHasExceededTheDrainLimitIsNotElectedUntilTheCallHasReturned() {
    stuck.withdraw();
    loop.pass(70_000);

    stuck.campaign(Candidacy.plain(), contender);
    loop.pass(LEASE.toMillis() * 3);
    assertThat(stuck.leadership()).isEmpty();

    pass(LEASE.toMillis());
    assertThat(calls).containsExactly("granted", "revoked", "granted");
  }
}
