package io.primacy.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A node far from the store competes for a key with two nearby nodes that request it continuously.
 */
@Tag("slow")
class DistantNodeTest {

  private static final Duration LEASE = SimulatedStore.LEASE;

  private final VirtualTime time = VirtualTime.seeded(Seeds.shifted(1));
  private final SimulatedStore store = SimulatedStore.in(time);
  private final List<Throwable> failures = new ArrayList<>();
  private int nearGrants;

  @ParameterizedTest
  @ValueSource(ints = {100, 32, 16, 12})
  void theDistantNodeGetsTheKeyAndNoRequestOfANearbyNodeFails(int roundTripsPerLease) {
    Locks distant = locks("far", LEASE.dividedBy(2L * roundTripsPerLease));
    keepBusy(locks("near1", LEASE.dividedBy(2_000)), LEASE);
    keepBusy(locks("near2", LEASE.dividedBy(3_000)), Duration.ZERO);
    time.advance(LEASE);

    for (int i = 0; i < 5; i++) {
      int before = nearGrants;
      CompletableFuture<Optional<HeldLock>> request = request(distant, LEASE.multipliedBy(5));
      assertThat(time.runUntil(request::isDone, LEASE.multipliedBy(6))).isTrue();
      request.join().orElseThrow().close();
      assertThat(time.runUntil(() -> nearGrants > before + 10, LEASE.multipliedBy(5))).isTrue();
    }
    assertThat(failures).isEmpty();
  }

  private Locks locks(String node, Duration delay) {
    Locks locks = store.elections(node).locks("coins");
    store.delay(node, delay);
    return locks;
  }

  private static CompletableFuture<Optional<HeldLock>> request(Locks locks, Duration wait) {
    return locks.tryLockAsync(Set.of("coin"), "flow", wait).toCompletableFuture();
  }

  private void keepBusy(Locks locks, Duration wait) {
    request(locks, wait)
        .whenComplete((lock, failure) -> {
          if (failure != null) {
            failures.add(failure);
            return;
          }
          if (lock.isPresent()) {
            nearGrants++;
            lock.get().close();
          }
          keepBusy(locks, wait);
        });
  }
}
