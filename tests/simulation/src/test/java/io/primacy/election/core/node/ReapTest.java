package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.ElectionException;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.ReapOutcome;
import io.primacy.election.Timing;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.tck.sim.ManualLoop;
import io.primacy.election.tck.sim.ManualStore;
import io.primacy.election.tck.sim.TestProvider;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** Tests reaping, which closes the session of a dead process, on a store that the test controls. */
class ReapTest {

  private static final RecordKey SLOT = new RecordKey("sessions", "n1");

  private final ManualLoop loop = new ManualLoop();
  private final ManualStore store = new ManualStore();
  private final Node node =
      Node.open(
          ElectionsConfig.builder()
              .node("n1")
              .timing(Timing.ofLease(Duration.ofSeconds(4)))
              .provider(new TestProvider(store))
              .build(),
          loop.environment(Runnable::run));

  @Test
  void aRenewalThatLandsBeforeTheClosingIsClosedToo() {
    renewed(1);
    store.beforeWrites.add(() -> renewed(2));

    assertEquals(ReapOutcome.CLOSED, reap("a").join());
    assertThat(slot()).contains("incarnation=3 floor=2 run=a sequence=2");
    assertThat(slot()).contains("state=closed");
  }

  @Test
  void aProcessThatRenewsTwiceIsAlive() {
    renewed(1);
    store.beforeWrites.add(() -> renewed(2)); // May have been there, and the read have been stale.
    store.beforeWrites.add(() -> renewed(3));
    store.beforeWrites.add(() -> renewed(4));

    CompletableFuture<ReapOutcome> reaped = reap("a");

    CompletionException failed = assertThrows(CompletionException.class, reaped::join);
    assertEquals(ElectionException.class, failed.getCause().getClass());
    assertEquals(
        "The session of n1 was not closed: it was renewed 2 times during this call, so its process"
            + " is running. Call this only after the operating system has reported that the process"
            + " has ended.",
        failed.getCause().getMessage());
    assertThat(slot()).contains("state=open");
  }

  @Test
  void aStaleReadHidesNoSession() {
    store.put(SLOT, session("z", 1, "closed"));
    StoredRecord before = store.get(SLOT);
    renewed(2);
    store.stale.put(SLOT, before);

    assertEquals(ReapOutcome.CLOSED, reap("a").join());
    assertThat(slot()).contains("state=closed");
  }

  @Test
  void aClosedSessionIsNotChanged() {
    renewed(1);
    assertEquals(ReapOutcome.CLOSED, reap("a").join());
    StoredRecord closed = store.get(SLOT);

    assertEquals(ReapOutcome.NOT_OPEN, reap("a").join());
    assertEquals(ReapOutcome.NOT_OPEN, reap("b").join());
    assertEquals(closed, store.get(SLOT));
  }

  @Test
  void aNodeWithoutARecordHasNoSession() {
    assertEquals(ReapOutcome.NOT_OPEN, reap("a").join());
  }

  @Test
  void reapingFailsIfTheStoreDoesNotConfirmTheWrite() {
    renewed(1);
    store.ignoresWrites = true;

    CompletableFuture<ReapOutcome> reaped = reap("a");

    CompletionException failed = assertThrows(CompletionException.class, reaped::join);
    assertThat(failed.getCause().getMessage()).as(failed.toString()).contains("did not confirm");
  }

  private void renewed(int sequence) {
    store.put(SLOT, session("a", sequence, "open"));
  }

  private static String session(String run, int sequence, String state) {
    return "primacy/1\nsession incarnation=3 floor=2 run="
        + run
        + " sequence="
        + sequence
        + " lease=4000ms state="
        + state
        + "\n";
  }

  private String slot() {
    return new String(store.get(SLOT).value(), StandardCharsets.UTF_8);
  }

  private CompletableFuture<ReapOutcome> reap(String run) {
    CompletableFuture<ReapOutcome> outcome =
        node.operations().reap("n1", run).toCompletableFuture();
    for (int i = 0; i < 4_000 && !outcome.isDone(); i++) {
      loop.pass(10);
    }
    assertTrue(outcome.isDone(), "nothing came of it");
    return outcome;
  }
}
