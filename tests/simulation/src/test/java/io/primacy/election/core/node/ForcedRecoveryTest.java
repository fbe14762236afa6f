package io.primacy.election.core.node;

import static io.primacy.election.core.node.RecoveryCluster.ELECTION;
import static io.primacy.election.core.node.RecoveryCluster.LEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.Actor;
import io.primacy.election.core.node.RecoveryCluster.Instance;
import io.primacy.election.core.node.ReplicatedDatabase.Data;
import io.primacy.election.core.node.ReplicatedDatabase.Server;
import io.primacy.election.core.record.JobUncertainty;
import io.primacy.election.core.record.RecoveryProgress;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.core.safety.RecoverySafety;
import io.primacy.election.spi.StoreRecovery.Policy;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A forced acceptance causes one recovery, whatever other processes do between the command's steps.
 */
class ForcedRecoveryTest {

  private static final Actor ANN = new Actor("ann", "restored");

  private final RecoveryCluster cluster = new RecoveryCluster(1, RecoverySafety.CHECKS);
  private final Server first = cluster.newest();

  @ParameterizedTest
  @ValueSource(ints = {5, 10, 11, 12, 13, 20})
  void aCommandThatStallsAfterItsFirstWriteEndsOneLeadership(int tenthsOfALease) {
    startLeader();
    Instance command = cluster.command(Set.of());
    CompletionStage<Void> accepted = command.node.operations().accept(ANN, true);
    stepUntil(() -> first.data().progress().isPresent());

    command.machine.pause(LEASE * tenthsOfALease / 10);
    cluster.await(accepted);

    cluster.awaitLeader();
    assertThat(cluster.tokens).hasSize(2);
  }

  @Test
  void simultaneousCommandsShareARecoveryAndALaterOneGetsItsOwn() {
    startLeader();

    CompletableFuture<?> first = cluster.accept(Set.of(), true);
    CompletableFuture<?> second = cluster.accept(Set.of(), true);
    cluster.await(CompletableFuture.allOf(first, second));
    cluster.awaitLeader();
    assertThat(cluster.tokens).hasSize(2);

    cluster.await(cluster.accept(Set.of(), true));
    cluster.awaitLeader();
    assertThat(cluster.tokens).hasSize(3);
  }

  /* With the policy "manual", another operator accepts the server without force. */
  @ParameterizedTest
  @EnumSource(names = {"WHEN_SAFE", "MANUAL"})
  void anOrdinaryRecoveryThatOvertakesTheCommandDoesNotCount(Policy policy) throws Exception {
    cluster.policy = policy;
    startLeader();
    first.isReadOnly = true;
    Server promoted = cluster.servers.promote(first.data());
    stepUntil(() -> promoted.data().progress().isPresent());
    Instance command = cluster.command(Set.of());
    CompletionStage<Void> accepted = command.node.operations().accept(ANN, true);
    stepUntil(() -> command.backend.inspections > 0);

    command.machine.pause(4 * LEASE);
    if (policy == Policy.MANUAL) {
      cluster.await(cluster.accept(Set.of(), false));
    }
    stepUntil(() -> promoted.data().progress().isEmpty());
    assertThat(lastRecovery().intact()).containsKey(ELECTION);
    cluster.await(accepted);

    assertThat(lastRecovery().recovery().evidence()).isEqualTo(RecoveryProgress.acceptedBy(ANN));
    assertThat(lastRecovery().intact()).isEmpty();
  }

  @Test
  void aForcedRecoveryFromTheBackupDoesNotCount() throws Exception {
    startLeader();
    cluster.await(cluster.accept(Set.of(), true));
    cluster.awaitLeader().machine.kill();
    Data backup =
        first.past.stream()
            .filter(data -> data.progress().isPresent())
            .reduce((earlier, later) -> later)
            .orElseThrow();
    first.restore(backup);

    cluster.await(cluster.accept(Set.of(), true));

    assertThat(lastRecovery().recovery().floor()).isGreaterThan(cluster.tokens.get(1));
  }

  @Test
  void theCommandEndsOnAnEmptyStoreAlthoughThatKeepsNoRecordOfTheRecovery() {
    cluster.await(cluster.accept(Set.of(), true));

    assertThat(first.past).anyMatch(data -> data.progress().isPresent());
    assertThat(first.data().progress()).isEmpty();
    assertThat(first.data().records()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theCommandGivesUpIfANodeKeepsRestartingTheRecoveryUnderAnotherName(boolean force) {
    cluster.policy = Policy.MANUAL;
    startLeader();
    cluster.servers.promote(first.data());
    first.isReadOnly = true;
    Instance command = cluster.command(Set.of());
    command.backend.serverAlias = Optional.of("group 7");

    CompletableFuture<Void> accepted =
        command.node.operations().accept(ANN, force).toCompletableFuture();
    stepUntil(accepted::isDone);

    assertThatThrownBy(accepted::join)
        .hasMessageContainingAll("group 7", cluster.newest().name, "account of the nodes");
  }

  private void startLeader() {
    cluster.servers.loss = 0;
    cluster.start("n1", Set.of());
    cluster.awaitLeader();
  }

  /* One event at a time, so that a process can be stopped between a request and its answer. */
  private void stepUntil(BooleanSupplier isReached) {
    long limit = cluster.scheduler.now() + 3 * LEASE;
    while (!isReached.getAsBoolean()) {
      assertThat(cluster.scheduler.step(limit)).as("reached within three leases").isTrue();
    }
  }

  private JobUncertainty lastRecovery() throws UnreadableRecordException {
    return JobUncertainty.decode(
        cluster.newest().data().records().get("default/recovery/last").value());
  }
}
