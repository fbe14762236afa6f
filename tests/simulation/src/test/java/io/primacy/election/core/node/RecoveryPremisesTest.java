package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Actor;
import io.primacy.election.core.record.RecoveryProgress;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.StoreRecovery.Policy;
import io.primacy.election.tck.sim.ManualRecovery;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the wait of a recovery begins, and how far an operator's acceptance reaches. */
class RecoveryPremisesTest extends ManualNodeFixture {

  private final ManualRecovery database = new ManualRecovery(loop);
  private final Node recovering;

  RecoveryPremisesTest() {
    store.recovery = Optional.of(database);
    recovering = open("n2");
  }

  @Test
  void everyRenewalRestartsTheWaitEvenThatOfANewProcess() {
    beginToWait();
    renewAs("x", 2);
    pass(3_000);
    renewAs("x", 3);
    pass(3_000);
    renewAs("y", 3);
    assertWaitsOneLease();
  }

  @Test
  void theTimeThatAnAnswerTakesDoesNotCount() {
    beginToWait();
    database.responseDelay = Duration.ofMillis(1_500);
    pass(400);
    database.responseDelay = Duration.ZERO;
    renewAs("x", 2);
    assertWaitsOneLease();
  }

  @Test
  void theTimeThatARequestTakesDoesNotCount() {
    beginToWait();
    database.requestDelay = Duration.ofMillis(1_500);
    pass(400);
    database.requestDelay = Duration.ZERO;
    pass(1_000);
    renewAs("x", 2);
    assertWaitsOneLease();
  }

  @Test
  void theWaitRestartsOnceAnotherPrimaryHasStopped() {
    beginToWait();
    database.otherPrimaries = List.of("db1");
    pass(500);
    database.otherPrimaries = List.of();
    assertWaitsOneLease();
  }

  @Test
  void theWaitRestartsIfAnotherProcessHasBegunTheRecoveryAgain() {
    beginToWait();
    RecoveryProgress first = database.progress.orElseThrow();
    database.progress =
        Optional.of(
            new RecoveryProgress(
                "again",
                "db2",
                "db2",
                first.previousServers(),
                first.cause(),
                0,
                first.evidence(),
                first.floor(),
                false));
    assertWaitsOneLease();
  }

  @Test
  void theWaitRestartsIfTheNodeHasUsedAnotherServerMeanwhile() {
    beginToWait();
    database.setNeeded(false);
    pass(2_000);
    database.setNeeded(true);
    assertWaitsOneLease();
  }

  @Test
  void theWaitBeginsOnlyWithTheEvidence() {
    renewAs("x", 1);
    database.setNeeded(true);
    pass(5_000);
    database.policy = Policy.ALWAYS;
    assertWaitsOneLease();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAcceptanceDoesNotPassToTheNextServer(boolean force) {
    database.setNeeded(true);
    CompletionStage<Void> accepted = accept(force);
    database.server = "db3";
    pass(2_000);
    assertThat(failure(accepted)).contains("Another server became the primary");
    assertThat(database.progress.orElseThrow().server()).isEqualTo("db3");
    assertThat(database.progress.orElseThrow().evidence()).isEmpty();
  }

  @Test
  void anAcceptanceLastsForOneWholeRecoveryAndNoLonger() {
    database.hasLostWrites = true; // No ordinary call has noticed that yet.
    CompletionStage<Void> accepted = accept(false);
    assertThat(accepted).isNotDone();
    pass(4_000);
    assertThat(accepted).isCompleted();
    assertThat(database.hasLostWrites).isFalse();

    database.setNeeded(true);
    pass(1_000);
    assertThat(database.progress.orElseThrow().evidence()).isEmpty();
  }

  @Test
  void anInspectionThatIsNotAnsweredIsRepeated() {
    database.policy = Policy.ALWAYS;
    database.responseDelay = Duration.ofSeconds(20);
    database.setNeeded(true);
    pass(100);
    database.responseDelay = Duration.ZERO;
    pass(19_000);
    assertThat(database.hasLostWrites).isFalse();
  }

  @Test
  void aClosedNodeTakesNoFurtherStep() {
    beginToWait();
    var _ = recovering.closeAsync();
    loop.pass(5_000); // The thread that closes the backend and the loop is late.
    database.setNeeded(true);
    loop.pass(5_000);
    assertThat(database.progress.orElseThrow().floor()).isEmpty();
  }

  private CompletionStage<Void> accept(boolean force) {
    CompletionStage<Void> accepted =
        recovering.operations().accept(new Actor("ann", "db1 is off"), force);
    pass(1_000);
    assertThat(database.progress.orElseThrow().evidence()).isPresent();
    return accepted;
  }

  private void beginToWait() {
    renewAs("x", 1);
    database.policy = Policy.ALWAYS;
    database.setNeeded(true);
    pass(3_000);
    assertThat(database.progress.orElseThrow().evidence()).isPresent();
  }

  private void renewAs(String run, int sequenceNumber) {
    byte[] session = new SessionRecord(2, 1, run, sequenceNumber, 4_000, true).encode();
    database.records.put("default/sessions/n1", new StoredRecord(++sequence, session));
  }

  private void assertWaitsOneLease() {
    pass(4_000);
    assertThat(database.progress.orElseThrow().floor()).isEmpty();
    pass(2_000);
    assertThat(database.progress.orElseThrow().floor()).isPresent();
  }
}
