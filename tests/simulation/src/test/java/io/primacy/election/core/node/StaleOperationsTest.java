package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.primacy.election.Actor;
import io.primacy.election.Directives;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.HandoverOutcome;
import io.primacy.election.NodeView;
import io.primacy.election.ShardGroup;
import io.primacy.election.Shards;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests operators' requests and a shard group when reads come from a lagging server. */
class StaleOperationsTest extends ManualNodeFixture {

  private static final Actor ALICE = new Actor("alice", "a test");
  private static final RecordKey ELECTION = new RecordKey("elections", "ledger");
  private static final RecordKey SESSION = new RecordKey("sessions", "n2");
  private static final String HEAD = "primacy/1\nelection epoch=5 reborn=0ms\n";
  private static final String LEADER = "holder node=n2 incarnation=3 lease=4000ms\n";

  /** The change was earlier than the watch, so no hint follows. */
  @Test
  void aNodeThatJoinsAShardGroupWithAnOutdatedPlanReadsItAgain() {
    RecordKey key = new RecordKey("plans", "flows");
    // The epochs are too high for this node to replace the plan.
    store.put(key, "primacy/1\nplan epoch=1000 shards=1\nowner gone n2=0\n");
    store.stale.put(key, store.get(key));
    store.put(key, "primacy/1\nplan epoch=1001 shards=1\nowner gone n3=0\n");
    Shards shards = node.shards(ShardGroup.numbered("flows", 1), shard -> idle);
    pass(100);
    assertEquals(Optional.of("n2"), shards.owner("any"));
    store.stale.clear();
    pass(4_000);
    assertEquals(Optional.of("n3"), shards.owner("any"));
  }

  @Test
  void aDirectiveIsClearedThoughReadsDoNotShowItYet() {
    store.put(ELECTION, HEAD);
    laterReadsShowThePresent(ELECTION);
    store.put(ELECTION, HEAD + "drain node=n2 by=bob reason=disk at=1\n");

    ElectionView cleared = clear();

    assertEquals(Directives.NONE, cleared.directives());
    assertThat(text(ELECTION)).doesNotContain("\ndrain");
  }

  @Test
  void aDirectiveOfAnElectionThatReadsDoNotShowYetIsCleared() {
    store.stale.put(ELECTION, null);
    store.put(ELECTION, HEAD + "drain node=n2 by=bob reason=disk at=1\n");

    clear();

    assertThat(text(ELECTION)).doesNotContain("\ndrain");
  }

  @Test
  void nothingIsWrittenIfThereIsNothingToClear() {
    assertFalse(clear().exists());
    assertThat(store.find(ELECTION)).isEmpty();

    store.put(ELECTION, HEAD);
    assertEquals(store.lastVersion(), clear().version());
    assertEquals(HEAD, text(ELECTION));
  }

  @Test
  void aSessionIsClosedThoughReadsDoNotShowItYet() {
    putSession("n2", "closed");
    laterReadsShowThePresent(SESSION);
    putSession("n2", "open");

    CompletableFuture<NodeView> fenced = node.operations().fence("n2", ALICE).toCompletableFuture();
    pass(100);

    assertFalse(fenced.join().open());
    assertThat(text(SESSION)).contains("state=closed");
  }

  @Test
  void aLeaderIsAskedThoughReadsDoNotShowItYet() {
    store.put(ELECTION, HEAD);
    laterReadsShowThePresent(ELECTION);
    store.put(ELECTION, HEAD + LEADER);

    CompletableFuture<HandoverOutcome> asked =
        node.operations().handOver("ledger", "n3", ALICE).toCompletableFuture();
    pass(100);

    assertFalse(asked.isDone());
    assertThat(text(ELECTION)).contains("\nrequest");
  }

  @Test
  void aRequestThatWasAnsweredMeanwhilePreventsNoOther() {
    String request = "request id=1 want=step-down target=- cool-down=0ms by=bob reason=disk at=1\n";
    store.put(ELECTION, HEAD + LEADER + request);
    laterReadsShowThePresent(ELECTION);
    store.put(ELECTION, HEAD + LEADER);

    CompletableFuture<HandoverOutcome> asked =
        node.operations().handOver("ledger", "n3", ALICE).toCompletableFuture();
    pass(100);

    assertFalse(asked.isDone());
    assertThat(text(ELECTION)).contains("want=handover");
  }

  private void laterReadsShowThePresent(RecordKey key) {
    store.stale.put(key, store.get(key));
  }

  private ElectionView clear() {
    CompletableFuture<ElectionView> cleared =
        node.operations()
            .clear("ledger", Directive.Kind.DRAIN, Optional.of("n2"), ALICE)
            .toCompletableFuture();
    pass(100);
    return cleared.join();
  }
}
