package io.primacy.election.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.testing.LogCapture;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What programs that read logs rely on. */
class TransitionLogTest {

  private final LogCapture log = LogCapture.of(Level.ALL, TransitionLog.NAME);

  @AfterEach
  void stopCapturing() {
    log.close();
  }

  @Test
  void everyTransitionIsOneLine() throws Exception {
    SimulatedStore store = SimulatedStore.in(VirtualTime.seeded(3));
    Elections elections = store.elections("n1");
    FakeComponent journal = new FakeComponent("journal", new ArrayList<>());
    LifecycleSettings settings =
        LifecycleSettings.defaults(elections.config().timing().drainLimit());
    Lifecycle lifecycle = Lifecycle.of(elections, "ledger", List.of(journal), () -> settings);

    FakeLeadership first = new FakeLeadership(7);
    lifecycle.granted(first);
    lifecycle.revoked(first, EndReason.HANDED_OVER);
    first.end(EndReason.HANDED_OVER);
    journal.starts(activation -> {
      throw new IllegalStateException("a \"quote\"\nand a line");
    });
    assertThrows(StartFailedException.class, () -> lifecycle.granted(new FakeLeadership(9)));

    Internals.log(elections).flush();
    assertEquals(
        List.of(
            "INFO election=ledger node=n1 token=7 from=PASSIVE to=ACTIVATING reason=\"elected\"",
            "INFO election=ledger node=n1 token=7 from=ACTIVATING to=ACTIVE reason=\"1 started\"",
            "INFO election=ledger node=n1 token=7 from=ACTIVE to=DRAINING reason=\"handed over\"",
            "INFO election=ledger node=n1 token=7 from=DRAINING to=PASSIVE reason=\"handed over\"",
            "INFO election=ledger node=n1 token=9 from=PASSIVE to=ACTIVATING reason=\"elected\"",
            "WARNING election=ledger node=n1 token=9 from=ACTIVATING to=FAILED"
                + " reason=\"journal did not start: java.lang.IllegalStateException:"
                + " a \\\"quote\\\" and a line\""),
        log.records().stream().map(line -> line.getLevel() + " " + line.getMessage()).toList());
    store.close();
  }
}
