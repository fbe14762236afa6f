package io.primacy.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which worker serves a shard that a node loses and gets again. */
class ShardWorkerFactoryTest {

  private final VirtualTime time = VirtualTime.seeded(Seeds.shifted(1));
  private final SimulatedStore store = SimulatedStore.in(time);
  private final List<String> calls = new ArrayList<>();
  private int created;
  private OwnedShard latest;

  private final class Worker implements ShardWorker {
    private final int number = ++created;

    @Override
    public void granted(OwnedShard owned) {
      latest = owned;
      calls.add("start " + number);
    }

    @Override
    public void revoked(OwnedShard owned, EndReason reason) {
      calls.add("stop " + number);
    }
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void eachOwnershipGetsANewWorker() {
    join(shard -> new Worker());

    restartStore();
    latest.fail(new IllegalStateException("the queue is gone"));
    settle();

    assertThat(calls).containsExactly("start 1", "stop 1", "start 2", "stop 2", "start 3");
  }

  @Test
  void aSharedWorkerServesEveryOwnership() {
    Worker shared = new Worker();
    join(shard -> shared);

    restartStore();

    assertThat(calls).containsExactly("start 1", "stop 1", "start 1");
  }

  @Test
  void aFactoryThatThrowsIsAskedAgainAndNoWorkerIsRevokedTwice() {
    join(
        shard -> {
          Worker worker = new Worker();
          if (worker.number == 2) {
            throw new IllegalStateException("the broker is down");
          }
          return worker;
        });

    restartStore();

    assertThat(calls).containsExactly("start 1", "stop 1", "start 3");
  }

  private void join(Function<String, ShardWorker> factory) {
    store.elections("n1").shards("payments", 1, factory);
    settle();
  }

  private void restartStore() {
    store.stop();
    settle();
    store.start();
    settle();
  }

  private void settle() {
    time.advance(Duration.ofMinutes(1));
  }
}
