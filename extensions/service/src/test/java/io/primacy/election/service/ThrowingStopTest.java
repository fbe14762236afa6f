package io.primacy.election.service;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.Timing;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.testing.LogCapture;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Work whose stop throws is taken for stopped, but not silently. */
class ThrowingStopTest {

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());
  @AutoClose private final LogCapture log = LogCapture.of(Level.WARNING, "io.primacy.election");
  private final Elections node = store.elections("n1", Timing.ofLease(Duration.ofMinutes(1)));

  @Test
  void theWarningAboutAComponentSaysThatItsWorkMayStillRun() {
    Component engine =
        new FakeComponent("engine", new CopyOnWriteArrayList<>())
            .stops(activation -> {
              throw new IllegalStateException("still starting");
            });
    try (ElectionService service =
        ElectionService.builder(node)
            .candidate("ledger", Candidacy.plain())
            .components("ledger", engine)
            .build()) {
      service.start();
      await().until(() -> service.status().election("ledger").isActive());
    }

    awaitWarning("engine threw an exception while stopping");
  }

  @Test
  void theWarningAboutAContenderSaysTheSame() {
    CompletableFuture<Boolean> started = new CompletableFuture<>();
    node.election("ledger")
        .campaign(
            Candidacy.plain(),
            new Contender() {
              @Override
              public void granted(Leadership leadership) {
                started.complete(true);
              }

              @Override
              public void revoked(Leadership leadership, EndReason reason) {
                throw new IllegalStateException("still starting");
              }
            });
    await().until(started::isDone);
    node.close();

    awaitWarning("The contender threw from revoked");
  }

  private void awaitWarning(String text) {
    await(text).until(() -> log.messages().stream().anyMatch(line -> line.contains(text)));
    assertThat(log.messages())
        .anyMatch(line -> line.contains(text) && line.contains("its work may still be running"));
  }
}
