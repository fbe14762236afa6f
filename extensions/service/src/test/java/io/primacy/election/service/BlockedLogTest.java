package io.primacy.election.service;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.Timing;
import io.primacy.election.service.LifecycleSettings.WhenStuck;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.testing.LogCapture;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Nobody reads the log. The lease lasts ten minutes, so it is never what stops the work. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BlockedLogTest {

  private final LogCapture log = LogCapture.of(Level.INFO, "io.primacy", TransitionLog.NAME);
  private final SimulatedStore store = SimulatedStore.in(Environment.system());
  private final Elections n1 = store.elections("n1", timing());
  private final List<String> calls = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Activation> activation = new CompletableFuture<>();
  private final FakeComponent journal = new FakeComponent("journal", calls);
  private final FakeComponent clerk =
      new FakeComponent("clerk", calls).starts(activation::complete);
  private final ElectionService service =
      ElectionService.builder(n1)
          .candidate("ledger", Candidacy.plain())
          .components("ledger", journal, clerk)
          .build();

  /* A node finds its session closed when it next renews it. */
  private static Timing timing() {
    Timing usual = Timing.ofLease(Duration.ofMinutes(10));
    return new Timing(
        usual.lease(),
        Duration.ofMillis(500),
        usual.callTimeout(),
        usual.clockDrift(),
        usual.margin(),
        Duration.ofMillis(50),
        usual.drainLimit());
  }

  @AfterEach
  void close() {
    log.close();
    service.close();
    store.close();
  }

  @Test
  void allComponentsStopWhenTheSessionIsClosed() {
    clerk.stops(ending -> {
      throw new IOException("thrown by a test");
    });
    startAndBlock();
    try (Elections operator = store.elections("operator")) {
      operator.operations().fence("n1", new Actor("test", "test"));
      awaitStop(EndReason.FENCED);
      log.close();
    }
  }

  @Test
  void allComponentsStopWhenOneDies() {
    startAndBlock();
    activation.join().fail(new IOException("thrown by a test"));

    awaitStop(EndReason.CONTENDER_FAILED);
  }

  @Test
  void aFailedStartStopsTheEarlierComponents() {
    clerk.starts(begun -> {
      await().until(() -> log.contains("n1 leads ledger"));
      log.block();
      throw new IOException("thrown by a test");
    });
    service.start();

    awaitStop(EndReason.CONTENDER_FAILED);
  }

  @Test
  void aStuckComponentHaltsTheProcess() throws Exception {
    try (Rehearsal play = new Rehearsal().with(Rehearsal.LONG, Rehearsal.SHORT, WhenStuck.HALT)) {
      Lifecycle lifecycle =
          play.lifecycle(play.journal.stops(FakeComponent.deafUntil(play.release)));
      FakeLeadership leadership = new FakeLeadership(5);
      lifecycle.granted(leadership);
      log.block();
      leadership.end(EndReason.LEASE_EXPIRED);
      lifecycle.revoked(leadership, EndReason.LEASE_EXPIRED);

      assertThat(play.halts).hasSize(1);
    }
  }

  private void startAndBlock() {
    service.start();
    await().until(() -> log.contains("to=ACTIVE") && log.contains("n1 leads ledger"));
    log.block();
  }

  private void awaitStop(EndReason reason) {
    await()
        .untilAsserted(
            () -> assertThat(calls).anyMatch(call -> call.matches("stop journal \\d+ " + reason)));
  }
}
