package io.primacy.election;

import static io.primacy.election.RecordingContender.PATIENCE;
import static io.primacy.election.RecordingContender.get;
import static io.primacy.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.tck.sim.ManualStore;
import io.primacy.testing.OwnThread;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ShardLocksTest {

  private static final ShardLocks.Key COIN = new ShardLocks.Key("alice", "coin-1");
  private static final ShardLocks.Key OTHER = new ShardLocks.Key("alice", "coin-2");

  private final ThreadedCluster cluster = new ThreadedCluster();

  /** The flows that have not ended, as an application keeps them in its database. */
  private final Map<String, Set<ShardLocks.Key>> unfinished = new ConcurrentHashMap<>();

  /** The next owner restores its locks only when this is open. */
  private final AtomicReference<CountDownLatch> restores =
      new AtomicReference<>(new CountDownLatch(0));

  private Shards join(Elections node) {
    ShardWorker worker =
        new ShardWorker() {
          @Override
          public void granted(OwnedShard owned) {
            Thread restoring =
                new Thread(() -> {
                  try {
                    restores.get().await();
                  } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                  }
                  unfinished.forEach(owned.locks()::restore);
                  owned.locks().ready();
                });
            restoring.start();
          }

          @Override
          public void revoked(OwnedShard owned, EndReason reason) {}
        };
    return node.shards(
        ShardGroup.numbered("flows", 1).withRebalanceAfter(Duration.ofMillis(200)),
        shard -> worker);
  }

  private static boolean tryHold(Shards shards, String flow, ShardLocks.Key... keys) {
    try {
      return shards
          .ifOwned("alice", owned -> owned.locks().tryHold(flow, List.of(keys)))
          .orElseThrow();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void aFlowLocksAllKeysOrNone() throws Exception {
    try (Elections one = cluster.open("n1")) {
      Shards shards = join(one);
      await().atMost(PATIENCE).until(shards::owned, owned -> owned.size() == 1);
      assertTrue(tryHold(shards, "flow-1", COIN));
      assertTrue(tryHold(shards, "flow-1", COIN), "again");
      assertFalse(tryHold(shards, "flow-2", OTHER, COIN));
      assertTrue(tryHold(shards, "flow-3", OTHER), "the refused flow holds nothing");
      OwnedShard owned = shards.ifOwned("alice", shard -> shard).orElseThrow();
      assertEquals(Map.of(COIN, "flow-1", OTHER, "flow-3"), owned.locks().held());
      owned.locks().release("flow-3", List.of(COIN, OTHER));
      assertEquals(Map.of(COIN, "flow-1"), owned.locks().held(), "only its own");
      owned.locks().release("flow-1");
      assertTrue(tryHold(shards, "flow-2", OTHER, COIN));
      assertThrows(
          IllegalStateException.class, () -> owned.locks().restore("flow-4", List.of(COIN)));
      get(shards.closeAsync());
      assertThrows(NotLeadingException.class, () -> owned.locks().tryHold("flow-5", List.of(COIN)));
    }
  }

  @Test
  void aKeyOfAnotherShardIsRejected() throws Exception {
    try (Elections one = cluster.open("n1")) {
      ShardGroup banks =
          ShardGroup.named("banks", Map.of("a", 1, "b", 1)).withRebalanceAfter(Duration.ZERO);
      Shards shards = one.shards(banks, shard -> new ReadyWorker());
      await().atMost(PATIENCE).until(shards::owned, owned -> owned.size() == 2);
      List<ShardLocks.Key> keys =
          List.of(new ShardLocks.Key("a", "coin"), new ShardLocks.Key("b", "coin"));
      assertThrows(
          IllegalArgumentException.class,
          () -> shards.ifOwned("a", owned -> owned.locks().tryHold("flow", keys)));
    }
  }

  private static final class ReadyWorker implements ShardWorker {
    @Override
    public void granted(OwnedShard owned) {
      owned.locks().ready();
    }

    @Override
    public void revoked(OwnedShard owned, EndReason reason) {}
  }

  @Test
  void aSuspendedFlowKeepsItsLocksInAHandover() {
    ManualStore.Connection first = cluster.store.connect();
    requireKept(first, shards -> get(shards.closeAsync()));
  }

  @Test
  @Tag("slow")
  void aSuspendedFlowKeepsItsLocksWhenItsOwnerFails() {
    ManualStore.Connection first = cluster.store.connect();
    requireKept(first, shards -> first.cutOff = true);
  }

  private void requireKept(
      ManualStore.Connection client, java.util.function.Consumer<Shards> endOwnership) {
    Elections one = cluster.open("n1", client);
    // New flows wait for one lease of the second node, also on a busy machine.
    Timing patient = Timing.ofLease(Duration.ofSeconds(20));
    try (Elections two = cluster.open("n2", cluster.store.connect(), patient)) {
      Shards first = join(one);
      await().atMost(PATIENCE).until(first::owned, owned -> owned.size() == 1);
      Shards second = join(two);
      assertTrue(tryHold(first, "suspended", COIN));
      unfinished.put("suspended", Set.of(COIN));
      await()
          .atMost(PATIENCE)
          .until(
              () -> two.election("flows.0").view(),
              view -> view.filter(v -> v.candidates().size() == 2).isPresent());
      restores.set(new CountDownLatch(1));
      endOwnership.accept(first);
      await().atMost(PATIENCE).until(second::owned, owned -> owned.size() == 1);
      CompletableFuture<Boolean> next =
          CompletableFuture.supplyAsync(() -> tryHold(second, "new", COIN), OwnThread::start);
      RecordingContender.pause(50);
      assertFalse(next.isDone(), "a new flow waits until the locks are restored");
      restores.get().countDown();
      assertFalse(get(next));
      assertTrue(tryHold(second, "new", OTHER));
    } finally {
      client.cutOff = false;
      one.close();
    }
  }
}
