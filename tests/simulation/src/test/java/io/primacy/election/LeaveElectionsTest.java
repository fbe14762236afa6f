package io.primacy.election;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node that shuts down can hand over first, and keep its locks until it closes. */
@Timeout(120)
class LeaveElectionsTest {

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());

  private static Leadership lead(Elections node) throws Exception {
    node.election("ledger").campaign(Candidacy.plain());
    return node.election("ledger").awaitLeadership(PATIENCE);
  }

  private static HeldLock lock(Elections node, String key) throws Exception {
    return node.locks("orders").tryLock(Set.of(key), "test", PATIENCE).orElseThrow();
  }

  @Test
  void anotherNodeLeadsWhileTheLocksKeepWorking() throws Exception {
    try (Elections first = store.elections("n1");
        Elections second = store.elections("n2")) {
      Leadership leadership = lead(first);
      try (HeldLock before = lock(first, "a")) {
        first.leaveElections();

        assertThat(leadership.isHeld()).isFalse();
        assertThat(leadership.ended().toCompletableFuture().get()).isEqualTo(EndReason.CLOSED);
        assertThat(lead(second).token()).isGreaterThan(leadership.token());
        assertThat(before.isHeld()).isTrue();
      }
      try (HeldLock after = lock(first, "b")) {
        assertThat(after.isHeld()).isTrue();
      }
    }
  }

  @Test
  void shardsAreGivenUp() throws Exception {
    ShardWorker idle =
        new ShardWorker() {
          @Override
          public void granted(OwnedShard owned) {}

          @Override
          public void revoked(OwnedShard owned, EndReason reason) {}
        };
    try (Elections node = store.elections("n1")) {
      Shards shards =
          node.shards(
              ShardGroup.numbered("flows", 2).withRebalanceAfter(Duration.ZERO), shard -> idle);
      await("both shards").until(() -> shards.owned().size() == 2);
      node.leaveElections();
      assertThat(shards.owned()).isEmpty();
    }
  }

  @Test
  void nobodyWaitsForALeadershipThatCannotCome() throws Exception {
    Elections node = store.elections("n1");
    try (node) {
      lead(node);
      node.leaveElections();
      node.leaveElections();
      assertThatThrownBy(() -> node.election("ledger").awaitLeadership(PATIENCE))
          .isInstanceOf(ElectionException.class);
      assertThat(node.election("other").campaign(Candidacy.plain()))
          .failsWithin(PATIENCE)
          .withThrowableThat()
          .withCauseInstanceOf(ElectionException.class);
    }
    node.leaveElections();
  }
}
