package io.primacy.election.core.shards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import io.primacy.election.ShardLocks;
import io.primacy.testing.OwnThread;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The locks, listeners and failure reports of one ownership of a shard, without a node. */
class OwnershipTest {

  private static final ShardLocks.Key COIN = new ShardLocks.Key("alice", "coin");
  private static final ShardLocks.Key NOTE = new ShardLocks.Key("alice", "note");

  private final Ownership ownership = new Ownership();
  private final ShardLocks locks = new LockTable("alice", id -> id, ownership, Duration.ZERO);

  private static final class Ownership implements Leadership {
    final CompletableFuture<EndReason> ending = new CompletableFuture<>();
    final CompletableFuture<EndReason> ended = new CompletableFuture<>();
    boolean endsWhenAwaited;

    @Override
    public String election() {
      return "flows.alice";
    }

    @Override
    public FencingToken token() {
      return new FencingToken(1);
    }

    @Override
    public boolean isHeld() {
      return !ended.isDone();
    }

    @Override
    public Duration remaining() {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<EndReason> ending() {
      return ending;
    }

    @Override
    public CompletionStage<EndReason> ended() {
      if (endsWhenAwaited) {
        ended.complete(EndReason.LEASE_EXPIRED);
      }
      return ended;
    }
  }

  @Test
  void noNewFlowGetsAKeyUntilAllLocksAreRestored() {
    locks.restore("old", List.of(NOTE));
    ownership.ending.complete(EndReason.WITHDRAWN);

    assertThatThrownBy(() -> locks.tryHold("new", List.of(COIN))).hasMessageContaining("not ready");
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> locks.tryHold("new", List.of(COIN)))
        .hasMessageContaining("Interrupted");
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void aFlowGetsNoKeyIfTheOwnershipEndsWhileItWaits() {
    ownership.endsWhenAwaited = true;

    assertThatThrownBy(() -> locks.tryHold("new", List.of(COIN)))
        .isInstanceOf(NotLeadingException.class);
  }

  @Test
  void onlyFreeKeysOfThisShardAreRestoredAndOnlyBeforeItIsReady() {
    locks.restore("first", List.of(COIN));

    assertThatIllegalStateException().isThrownBy(() -> locks.restore("second", List.of(COIN)));
    assertThatIllegalArgumentException()
        .isThrownBy(
            () -> locks.restore("second", List.of(NOTE, new ShardLocks.Key("bob", "alice"))));
    locks.ready();
    assertThatIllegalStateException().isThrownBy(() -> locks.restore("second", List.of(NOTE)));
    assertThat(locks.held()).isEqualTo(Map.of(COIN, "first"));
  }

  @Test
  void aFlowReleasesOnlyTheKeysThatItNamesAndStillHolds() {
    locks.ready();
    assertThat(locks.tryHold("first", List.of(COIN, NOTE))).isTrue();
    locks.release("first", List.of(COIN));
    assertThat(locks.tryHold("second", List.of(COIN))).isTrue();
    assertThat(locks.tryHold("refused", List.of(COIN))).isFalse();
    locks.release("refused", List.of(COIN));
    locks.release("refused");
    assertThat(locks.held()).isEqualTo(Map.of(COIN, "second", NOTE, "first"));

    locks.release("first");
    assertThat(locks.tryHold("second", List.of(NOTE))).isTrue();
    locks.release("first");
    assertThat(locks.held()).isEqualTo(Map.of(COIN, "second", NOTE, "second"));

    locks.release("second");
    assertThat(locks.held()).isEmpty();
  }

  @Test
  @Tag("no-pit")
  void flowsOnTwoThreadsExcludeEachOther() {
    // Many keys make each call long enough for the other thread to come in between.
    List<ShardLocks.Key> keys =
        IntStream.range(0, 200).mapToObj(i -> new ShardLocks.Key("alice", "" + i)).toList();
    locks.ready();
    var other = CompletableFuture.runAsync(() -> holdRepeatedly("other", keys), OwnThread::start);
    holdRepeatedly("this", keys);
    other.join();
  }

  private void holdRepeatedly(String flow, List<ShardLocks.Key> keys) {
    for (int i = 0; i < 2_000; i++) {
      if (locks.tryHold(flow, keys)) {
        assertThat(List.copyOf(locks.held().values())).hasSameSizeAs(keys).allMatch(flow::equals);
        if (i % 2 == 0) {
          locks.release(flow);
        } else {
          locks.release(flow, keys);
        }
      }
    }
  }

  @Test
  void aListenerLearnsOfALossDuringItsCallAlthoughAnotherListenerThrows() {
    OwnedShards shards = new OwnedShards("flows", Runnable::run);
    List<Set<String>> seen = new ArrayList<>();
    shards.observe(owned -> {
      throw new IllegalStateException("thrown by a test");
    });
    shards.observe(owned -> {
      seen.add(owned);
      owned.forEach(shards::remove);
    });

    shards.add(new HeldShard("alice", ownership, locks, null));

    assertThat(seen).containsExactly(Set.of(), Set.of("alice"), Set.of());
  }

  @Test
  void aFailureIsReportedAgainIfMemoryRunsOut() {
    AtomicInteger reports = new AtomicInteger();
    GroupContext context =
        (GroupContext)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {GroupContext.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("failShard") && reports.incrementAndGet() == 1) {
                    throw new OutOfMemoryError("thrown by a test");
                  }
                  return null;
                });

    new HeldShard("alice", ownership, locks, context).fail(new Exception("thrown by a test"));

    assertThat(reports).hasValue(2);
  }
}
