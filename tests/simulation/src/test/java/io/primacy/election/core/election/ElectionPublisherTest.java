package io.primacy.election.core.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.primacy.election.ElectionView;
import io.primacy.election.Timing;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.safety.Safety;
import io.primacy.election.core.store.CoreContext;
import io.primacy.election.core.store.StoreClient;
import io.primacy.election.internal.text.LogWriter;
import io.primacy.election.spi.Registration;
import io.primacy.election.tck.sim.ManualLoop;
import io.primacy.election.tck.sim.ManualStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ElectionPublisherTest {

  private static final int VIEWS = 150_000;

  /* Observers come while the loop publishes: each sees versions rise, and the last one. */
  @Test
  void anObserverAddedDuringUpdatesSeesViewsInOrder() throws InterruptedException {
    Publisher publisher = publisher();
    Thread loop =
        new Thread(() -> {
          for (int version = 1; version <= VIEWS; version++) {
            publisher.update(
                ElectionState.INITIAL.withRecord(version, Optional.of(ElectionRecord.EMPTY), 0));
          }
        });
    List<AtomicLong> last = new ArrayList<>();
    AtomicLong backwards = new AtomicLong();
    loop.start();
    while (loop.isAlive()) {
      AtomicLong seen = new AtomicLong();
      Registration observation =
          publisher.observe(view -> {
            if (seen.getAndSet(view.version()) > view.version()) {
              backwards.incrementAndGet();
            }
          });
      if (last.size() < 3) {
        last.add(seen);
      } else {
        observation.close();
      }
    }
    loop.join();
    assertEquals(0, backwards.get());
    assertThat(last).allMatch(seen -> seen.get() == VIEWS);
  }

  /* Who asks often, as balancers do, is answered without the record being gone through each time. */
  @Test
  void aViewIsMadeOnceUntilTheRecordChanges() {
    Publisher publisher = publisher();
    publisher.update(ElectionState.INITIAL.withRecord(1, Optional.of(ElectionRecord.EMPTY), 0));
    ElectionView first = publisher.view().orElseThrow();
    assertSame(first, publisher.view().orElseThrow());
    publisher.update(ElectionState.INITIAL.withRecord(2, Optional.of(ElectionRecord.EMPTY), 0));
    assertEquals(2, publisher.view().orElseThrow().version());
  }

  private static Publisher publisher() {
    ManualLoop loop = new ManualLoop(0);
    Timing timing = Timing.ofLease(Duration.ofSeconds(1));
    StoreClient store = new StoreClient(new ManualStore(), loop, loop, loop, timing.callTimeout());
    CoreContext context =
        new CoreContext(
            store,
            loop,
            loop,
            timing,
            Safety.CHECKS,
            Runnable::run,
            new ManualLoop(),
            new LogWriter());
    return new Publisher("ledger", context);
  }
}
