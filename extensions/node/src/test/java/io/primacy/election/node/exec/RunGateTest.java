package io.primacy.election.node.exec;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.Timing;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Whether {@code exec --once --no-wait} runs its program when it has become the leader. */
@Timeout(300)
class RunGateTest {

  private static final Timing PATIENT = Timing.ofLease(Timing.LONGEST_LEASE);

  private final SimulatedStore store = SimulatedStore.in(Environment.system());
  private final Elections second = store.elections("n2", PATIENT);

  @AfterEach
  void close() {
    second.close();
    store.close();
  }

  @Test
  void aRunIsSkippedIfAnotherHostHasJustDoneTheJob() throws Exception {
    RunGate gate = gate(0);
    runOnAnotherHost();
    lead(second);

    assertThat(gate.admit()).isFalse();
    assertThat(gate.exitCode()).contains(9);
  }

  @Test
  void aRunIsNotAdmittedIfTheElectionCannotBeRead() {
    RunGate gate = gate(0);
    second.close();

    assertThrows(ExecutionException.class, gate::admit);
  }

  @Test
  void anAdmittedRunIsNeverGivenUp() throws Exception {
    RunGate gate = gate(0);
    assertThat(gate.admit()).isTrue();

    runOnAnotherHost();

    assertThat(gate.admit()).isTrue();
    assertThat(gate.exitCode()).isEmpty();
  }

  /* The node closes in the background, and can be elected again before it has closed. */
  @Test
  void aJobThatHasStartedIsNotAdmittedAgain() throws Exception {
    RunPolicy policy =
        new OncePolicy(
            "backup", noWait(0), PATIENT.lease(), new RestartBackoff(), event -> {}, () -> {});
    policy.opened(second);
    assertThat(policy.admit()).isTrue();

    policy.starting();
    policy.released();

    assertThat(policy.admit()).isFalse();
  }

  @Test
  void anEarlierLeadershipOfThisProcessIsNotARun() throws Exception {
    RunGate gate = gate(0);
    lead(second);
    assertThat(gate.admit()).isTrue();

    second.election("backup").withdraw().toCompletableFuture().get();
    gate.resume();
    lead(second);

    assertThat(gate.admit()).isTrue();
  }

  @Test
  @Tag("slow")
  void aRunIsSkippedIfAnEarlierLeaderRenewsItsLease() throws Exception {
    try (Elections first = store.elections("n1", Timing.ofLease(Duration.ofSeconds(2)))) {
      lead(first);
      RunGate gate = gate(Long.MAX_VALUE);

      await("the run is skipped")
          .until(() -> {
            gate.resume();
            return !gate.admit();
          });
    }
  }

  @Test
  void closingTheSessionOfADeadLeaderIsNotARenewal() throws Exception {
    try (Elections first = store.elections("n1", PATIENT)) {
      lead(first);
      RunGate gate = gate(Long.MAX_VALUE);
      assertThat(gate.admit()).isTrue();
      gate.resume();

      second.operations().reap("n1", first.runId()).toCompletableFuture().get();

      assertThat(gate.admit()).isTrue();
    }
  }

  /* The gate is not started, as if everything happened between two of its polls. */
  private RunGate gate(long startedAt) {
    return new RunGate(second, "backup", noWait(startedAt), event -> {}, () -> {});
  }

  private static OnceOptions noWait(long startedAt) {
    return new OnceOptions(true, Optional.empty(), Duration.ZERO, Optional.of(9), startedAt);
  }

  private void runOnAnotherHost() throws Exception {
    try (Elections first = store.elections("n1")) {
      lead(first);
    }
  }

  private static void lead(Elections node) throws Exception {
    node.election("backup").campaign(Candidacy.plain(), Contender.withoutWork());
    node.election("backup").awaitLeadership(Duration.ofMinutes(2));
  }
}
