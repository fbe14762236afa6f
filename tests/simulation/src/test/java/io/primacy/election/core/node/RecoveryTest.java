package io.primacy.election.core.node;

import static io.primacy.election.core.node.RecoveryWorld.ELECTION;
import static io.primacy.election.core.node.RecoveryWorld.LEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Actor;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.LastRecovery;
import io.primacy.election.Operations;
import io.primacy.election.core.node.RecoveryWorld.Instance;
import io.primacy.election.core.node.SimServers.Data;
import io.primacy.election.core.node.SimServers.Server;
import io.primacy.election.core.rules.RecoverySafety;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.StoreRecovery.Policy;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** What operators see when the store goes back in time. */
class RecoveryTest {

  private final RecoveryWorld world = new RecoveryWorld(1, RecoverySafety.CHECKS);
  private final Server old = world.newest();

  private void startTwoNodes() {
    world.start("n1", Set.of());
    world.run(LEASE / 4);
    world.start("n2", Set.of());
    world.run(LEASE);
  }

  private Server failOver() {
    world.isolate(old);
    return world.servers.promote(old.before(LEASE / 2));
  }

  private <T> T ask(Function<Operations, CompletionStage<T>> question) {
    CompletableFuture<T> answer =
        question.apply(world.command(Set.of(old)).node.operations()).toCompletableFuture();
    world.run(LEASE / 8);
    assertTrue(answer.isDone());
    return answer.join();
  }

  private void assertPending(String... parts) {
    String state = ask(Operations::pendingRecovery).orElseThrow();
    Arrays.stream(parts).forEach(part -> assertThat(state).contains(part));
  }

  @Test
  void runningNodesLeadAgainWithinTwoLeasesOfAFailover() {
    startTwoNodes();
    long before = world.tokens.get(0);
    failOver();

    world.run(LEASE * 3 / 4);
    assertPending("it went back in time", "has moved to this server", "waits 4.1 s");
    world.run(LEASE);

    assertThat(world.leader()).isPresent();
    LastRecovery last = ask(Operations::lastRecovery).orElseThrow();
    assertTrue(before < last.floor() && last.floor() < world.tokens.get(1));
    assertEquals(Optional.empty(), ask(Operations::pendingRecovery));
  }

  @Test
  void directivesHistoryAndOtherRecordsSurviveEvenIfTheyAreDamaged() {
    startTwoNodes();
    Directive drain = Directive.drain("n1", new Actor("admin", "maintenance"), 1);
    var unused = world.command(Set.of()).node.operations().set(ELECTION, drain);
    world.run(LEASE);
    Data data = old.data();
    Map<String, StoredRecord> records = new HashMap<>(data.records());
    List<String> others = List.of("default/jobs/a", "other/plans/b", "other/elections/damaged");
    others.forEach(path -> records.put(path, new StoredRecord(1, new byte[] {42})));
    old.set(data.owner(), data.lastVersion(), records, data.progress());
    world.run(LEASE);
    Server promoted = failOver();

    world.run(2 * LEASE);

    ElectionView view = ask(operations -> operations.election(ELECTION));
    assertEquals(List.of(drain), view.directives().all());
    assertEquals(
        List.of("claim", "drain", "recovery", "claim"),
        view.transitions().stream().map(ElectionView.Transition::cause).toList());
    assertEquals(OptionalLong.empty(), view.transitions().get(3).gapMillis(), "nobody knows it");
    assertEquals("n2", world.leader().orElseThrow().name);
    long floor = ask(Operations::lastRecovery).orElseThrow().floor();
    for (String path : others) {
      assertEquals(
          new StoredRecord(floor + 1, new byte[] {42}), promoted.data().records().get(path));
    }
    assertThat(promoted.data().records()).containsKey("other/recovery/last");
  }

  @Test
  void aNodeThatDoesNotCheckInIsNamedAndOnlyAnOperatorCanGoOnWithoutIt() {
    startTwoNodes();
    world.leader().orElseThrow().machine.kill();
    failOver();

    world.run(5 * LEASE);
    assertPending("serving n1 (namespace default), which did not check in", "primacy accept");
    assertThat(world.leader()).isEmpty();

    CompletableFuture<Void> accepted = world.accept(Set.of(old), false);
    world.run(LEASE);
    assertFalse(accepted.isDone(), "it waits for the last lease");
    world.run(LEASE);
    assertTrue(accepted.isDone() && !accepted.isCompletedExceptionally());
    assertEquals("n2", world.leader().orElseThrow().name);
    assertEquals(
        "admin accepted the server: failover",
        ask(Operations::lastRecovery).orElseThrow().evidence());
  }

  @Test
  void aReadOnlyPredecessorIsEnoughWithoutAnyCheckIn() {
    startTwoNodes();
    world.living().forEach(process -> process.machine.kill());
    old.isReadOnly = true;
    world.servers.promote(old.data());

    world.start("n3", Set.of());
    world.run(2 * LEASE);

    assertEquals("n3", world.leader().orElseThrow().name);
  }

  @Test
  void withThePolicyManualNodesFinishWhatAKilledCommandHasBegun() {
    world.policy = Policy.MANUAL;
    startTwoNodes();
    failOver();
    world.run(5 * LEASE);
    assertPending("recovery is manual");

    Instance command = world.command(Set.of(old));
    var unused = command.node.operations().accept(new Actor("admin", "failover"), false);
    world.run(LEASE / 4);
    command.machine.kill();
    world.run(2 * LEASE);

    assertThat(world.leader()).isPresent();
  }

  @Test
  void notEvenAnOperatorCanAcceptAServerWhileAnotherOneAcceptsWrites() {
    startTwoNodes();
    Server promoted = world.servers.promote(old.data());

    CompletableFuture<Void> accepted = world.accept(Set.of(), true);
    world.run(LEASE);

    String message =
        assertThrows(CompletionException.class, () -> accepted.getNow(null)).getMessage();
    assertThat(message).contains("stop server-0 or make it read-only");
    assertEquals(1, promoted.past.size(), "nothing was written");
  }

  @Test
  void aCheckInAtAnAbandonedReplicaDoesNotCountWhenThatComesBack() {
    startTwoNodes();
    Instance first = world.living().get(0);
    Instance second = world.living().get(1);
    Server abandoned = failOver();
    second.unreachable.add(abandoned);
    world.run(2 * LEASE);
    first.unreachable.add(abandoned);
    Server primary = world.servers.promote(old.data());
    world.run(3 * LEASE);
    assertThat(world.leader()).isPresent();

    second.unreachable.add(primary);
    second.unreachable.remove(abandoned);
    world.run(4 * LEASE);

    assertEquals(Optional.of(first), world.leader());
    assertThat(abandoned.data().progress()).isPresent();
  }

  /* The progress on the replica names the old primary already, so only versions show its age. */
  @Test
  void aCheckInDoesNotCountAfterItsSwitchoverWasRolledBack() {
    startTwoNodes();
    Instance first = world.living().get(0);
    Instance second = world.living().get(1);
    Server abandoned = failOver();
    second.unreachable.add(abandoned);
    world.run(2 * LEASE);
    world.isolate(abandoned);
    world.living().forEach(process -> process.unreachable.remove(old));
    world.run(3 * LEASE);
    assertThat(world.leader()).isPresent();

    second.unreachable.add(old);
    second.unreachable.remove(abandoned);
    world.run(4 * LEASE);

    assertEquals(Optional.of(first), world.leader());
    assertThat(abandoned.data().progress()).isPresent();
  }

  @Test
  void aBackupFromTheEndOfARecoveryRepeatsNoToken() {
    startTwoNodes();
    Server promoted = failOver();
    world.run(3 * LEASE);
    Data backup =
        promoted.past.stream()
            .filter(data -> data.progress().isPresent())
            .reduce((earlier, later) -> later)
            .orElseThrow();
    world.living().forEach(process -> process.machine.kill());
    promoted.restore(backup);

    var unused = world.accept(Set.of(old), true);
    world.run(2 * LEASE);
    world.start("n3", Set.of(old));
    world.run(2 * LEASE);

    assertEquals("n3", world.leader().orElseThrow().name);
  }

  @Test
  void aCommandThatOnlyReadsChangesNothing() {
    startTwoNodes();
    world.living().forEach(process -> process.machine.kill());
    Server promoted = failOver();

    assertPending("A running node does that by itself");
    world.run(3 * LEASE);

    assertEquals(1, promoted.past.size());
  }

  @Test
  void acceptingAHealthyStoreChangesNothingUnlessItIsForced() {
    startTwoNodes();

    CompletableFuture<Void> accepted = world.accept(Set.of(), false);
    world.run(2 * LEASE);
    assertTrue(accepted.isDone() && !accepted.isCompletedExceptionally());
    assertEquals(1, world.tokens.size());

    accepted = world.accept(Set.of(), true);
    world.run(2 * LEASE);
    assertTrue(accepted.isDone() && !accepted.isCompletedExceptionally());
    assertEquals(2, world.tokens.size());
  }
}
