package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.EndReason;
import io.primacy.election.OwnedShard;
import io.primacy.election.ShardGroup;
import io.primacy.election.ShardWorker;
import io.primacy.election.Shards;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node does with a plan that it has not written itself. */
class ShardPremisesTest extends ManualNodeFixture {

  private static final RecordKey PLAN = new RecordKey("plans", "flows");

  private final List<String> calls = new ArrayList<>();

  /* With another count, an id belongs to another shard, so two nodes would work on it. */
  @ParameterizedTest
  @CsvSource({"1, false", "3, false", "1, true", "3, true"})
  void aNodeNeitherFollowsNorReplacesAPlanForAnotherNumberOfShards(int count, boolean hasJoined) {
    String plan = "primacy/1\nplan epoch=0 shards=" + count + "\nowner n1 -=0\n";
    Shards shards = join(ShardGroup.numbered("flows", 2));
    pass(hasJoined ? 500 : 0);
    store.put(PLAN, plan);
    pass(10_000);

    assertThat(calls).isEmpty();
    assertThat(text(PLAN)).isEqualTo(plan);
    assertThat(shards.joined().toCompletableFuture().isCompletedExceptionally())
        .isEqualTo(!hasJoined);
    assertThat(node.election("flows").leadership()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"primacy/2\n", "primacy/1\nplan epoch=0 shards=3\nowner n2 -=0\n"})
  void aForeignPlanStopsNoShardAndStaysUntilItIsDeleted(String foreign) {
    join(ShardGroup.numbered("flows", 1).withRebalanceAfter(Duration.ZERO));
    pass(3_000);
    store.put(PLAN, foreign);
    pass(5_000);
    assertThat(text(PLAN)).isEqualTo(foreign);

    store.delete(PLAN);
    pass(5_000);
    assertThat(text(PLAN)).contains("shards=1");
    assertThat(calls).containsExactly("start flows.0");
  }

  /* A newer release may have written it, with any number of shards. */
  @Test
  void aNodeThatCannotReadThePlanWritesNoneOfItsOwn() {
    store.put(PLAN, "primacy/2\n");
    join(ShardGroup.numbered("flows", 1));
    pass(5_000);

    assertThat(text(PLAN)).isEqualTo("primacy/2\n");
    assertThat(calls).isEmpty();
  }

  @Test
  void aNodeRunsOnlyTheShardsThatBothItsListAndThePlanContain() {
    store.put(PLAN, "primacy/1\nplan epoch=999\nowner n1 -=alder,birch,cedar\n");
    join(ShardGroup.named("flows", Map.of("alder", 1, "birch", 1)));
    pass(1_000);
    store.put(PLAN, "primacy/1\nplan epoch=999\nowner n1 -=alder,cedar\n");
    pass(2_000);

    assertThat(calls)
        .containsExactlyInAnyOrder("start flows.alder", "start flows.birch", "stop flows.birch");
  }

  @Test
  void noShardStartsAfterTheNodeHasLeftAtAnyStep() {
    store.put(PLAN, "primacy/1\nplan epoch=999 shards=6\nowner n1 -=0,1,2,3,4,5\n");
    for (int millis = 0; millis < 100; millis += 10) {
      Shards shards = join(ShardGroup.numbered("flows", 6));
      pass(millis);
      var left = shards.closeAsync().thenRun(() -> calls.add("left"));
      pass(3_000);

      assertThat(left).isDone();
      assertThat(calls).last().isEqualTo("left");
      assertThat(shards.owned()).isEmpty();
    }
  }

  private Shards join(ShardGroup group) {
    return node.shards(
        group,
        shard ->
            new ShardWorker() {
              @Override
              public void granted(OwnedShard owned) {
                calls.add("start " + owned.election());
              }

              @Override
              public void revoked(OwnedShard owned, EndReason reason) {
                calls.add("stop " + owned.election());
              }
            });
  }
}
