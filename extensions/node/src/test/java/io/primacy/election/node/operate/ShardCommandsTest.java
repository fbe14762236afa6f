package io.primacy.election.node.operate;

import static io.primacy.election.node.operate.SimulatedWorkers.GROUP;
import static io.primacy.election.node.operate.SimulatedWorkers.SHARDS;
import static io.primacy.election.node.operate.SimulatedWorkers.THREE;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.ShardGroup;
import io.primacy.election.service.internal.ClusterSnapshot;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What drain, stop-check and doctor decide about shards, in virtual time. */
class ShardCommandsTest {

  private final SimulatedWorkers workers = new SimulatedWorkers();

  @AfterEach
  void close() {
    workers.close();
  }

  @Test
  void aDrainWaitsUntilTheShardsHaveMoved() {
    workers.settle(THREE);
    assertThat(drain("n1")).isEmpty();
    assertThat(workers.owned().get(0)).isZero();
  }

  @Test
  void aDrainFailsIfTheSuccessorCannotStart() {
    workers.settle(List.of("n1", "n2"));
    workers.failsStart = (node, shard) -> node.equals("n2");
    assertThat(drain("n1").orElseThrow())
        .containsPattern("ledger\\.\\d+ fails")
        .contains("n2", "no such table");
  }

  @Test
  void aRepeatedDrainNoticesWorkThatDiedInBetween() {
    workers.settle(THREE);
    assertThat(drain("n1")).isEmpty();
    workers.running.get("7").fail(new IllegalStateException("the stream ended"));
    workers.pass(5);
    assertThat(drain("n1").orElseThrow()).contains("ledger.7 fails");
  }

  @Test
  void anEarlierFailureThatIsOverDoesNotFailADrain() {
    workers.settle(THREE);
    workers.running.values().forEach(owned -> owned.fail(new IllegalStateException("a timeout")));
    workers.pass(15);
    assertThat(drain("n1")).isEmpty();
    assertThat(drain("n1")).isEmpty();
  }

  @Test
  void aBrokenWorkerCanBeDrained() {
    workers.failsStart = (node, shard) -> node.equals("n1");
    workers.settle(THREE);
    assertThat(drain("n1")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2", "n3"})
  void aPoisonShardFailsEveryDrainButNoStopCheck(String drained) {
    workers.failsStart = (node, shard) -> shard.equals("7");
    workers.settle(THREE);
    assertThat(workers.refusals(drained)).isEmpty();
    assertThat(drain(drained).orElseThrow()).contains("ledger.7 fails");
    assertThat(workers.drain("no-member").groups()).isEmpty();
  }

  @Test
  void aDrainDoesNotWaitForShardsThatAreBeingRemoved() {
    workers.group = ShardGroup.named(GROUP, Map.of("a", 1, "b", 1, "c", 1, "d", 1, "e", 1, "f", 1));
    workers.settle(List.of("n1"));
    workers.settle(List.of("n2"));
    workers.group = ShardGroup.named(GROUP, Map.of("a", 1));
    workers.settle(List.of("n3"));
    assertThat(drain("n2")).isEmpty();
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = {"n1", "n2"})
  void theOwnerOfAPausedShardMayNotStopUntilThePauseEnds(String pausedFor) {
    workers.settle(List.of("n1", "n2"));
    String owner = workers.owner("7").orElseThrow();
    workers.pause("7", Optional.ofNullable(pausedFor));
    assertThat(workers.refusals(owner)).singleElement().asString().startsWith("ledger.7: ");
    assertThat(workers.refusals(owner.equals("n1") ? "n2" : "n1")).isEmpty();
    assertThat(workers.snapshot().troubledShards()).isEmpty();

    workers.pass(60);
    assertThat(workers.refusals(owner)).isEmpty();
  }

  @Test
  void oneShardIsNamedInTheSingular() {
    workers.group = ShardGroup.numbered(GROUP, 1);
    workers.settle(List.of("n1"));
    assertThat(workers.refusals("n1"))
        .contains("1 shard of ledger: 1 would have no owner, because it has no live standby: 0.");
    assertThat(workers.doctor()).map(Finding::message).contains("1 of 1 has no live standby");
  }

  @Test
  void doctorTellsDrainedCandidatesFromMissingOnes() {
    workers.settle(List.of("n1"));
    drain("n1");
    assertThat(workers.doctor().get(0).message()).startsWith("every live candidate is drained");
    workers.stop("n1");
    assertThat(workers.doctor().get(0).message()).startsWith("no candidate is alive. Start a node");
  }

  @Test
  void theLastHealthyWorkerMayNotStop() {
    workers.failsCheck.addAll(List.of("n1", "n2"));
    workers.settle(THREE);
    assertThat(workers.refusals("n3")).singleElement().asString().contains("last healthy worker");
    assertThat(workers.refusals("n1")).isEmpty();

    assertThat(drain("n3")).isEmpty();
    assertThat(workers.drain("n3").warnings(workers.snapshot()))
        .hasSize(2)
        .allMatch(text -> text.contains("health check fails"));
    assertThat(workers.refusals("n3")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void anOwnerThatOnlyRepeatsAFailedStartMayStop(int nodes) {
    workers.group = ShardGroup.numbered(GROUP, 1);
    workers.failsStart =
        (node, shard) -> {
          workers.pass(8);
          return true;
        };
    workers.settle(THREE.subList(0, nodes));
    int owned = 0;
    for (int second = 0; second < 120; second += 4) {
      ClusterSnapshot snapshot = workers.snapshot();
      owned += snapshot.shardGroups().get(0).countOwnedBy("n1");
      assertThat(snapshot.workingShards()).isZero();
      assertThat(snapshot.workingElections()).isZero();
      assertThat(workers.refusals("n1")).isEmpty();
      workers.pass(4);
    }
    assertThat(owned).isPositive();
  }

  @Test
  void doctorsAdviceHealsShardsWhoseOwnerAndStandbyFail() {
    workers.failsStart = (node, shard) -> !node.equals("n3");
    workers.settle(THREE);
    assertThat(workers.doctor()).anyMatch(each -> each.message().contains("'primacy drain n1 "));

    workers.drain("n1");
    workers.pass(30);
    assertThat(workers.owned()).containsExactly(0, 0, SHARDS);
    assertThat(workers.doctor()).noneMatch(each -> each.message().contains("primacy drain"));
  }

  /** The error, if there is one. */
  private Optional<String> drain(String node) {
    ShardDrain drain = workers.drain(node);
    for (int second = 0; ; second++) {
      workers.pass(1);
      ClusterSnapshot snapshot = workers.snapshot();
      if (drain.failure(snapshot).isPresent() || drain.pending(snapshot).isEmpty() || second > 60) {
        return drain.failure(snapshot).or(() -> drain.pending(snapshot));
      }
    }
  }
}
