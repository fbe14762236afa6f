package com.example.hotcold;

import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.inject.Guice;
import io.primacy.election.service.LifecycleState.Phase;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.guice.PrimacyModule;
import io.primacy.guice.PrimacyService;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs two nodes in one JVM, on the simulated store. */
class FailoverTest {

  @TempDir Path directory;

  @Test
  @Timeout(120)
  void theStandbyTakesOverWhenTheLeaderCannotBook() throws Exception {
    Path ledger = directory.resolve("ledger");
    try (SimulatedStore store = SimulatedStore.in(Environment.system());
        PrimacyService big = node(store, "big", directory); // A directory is not a writable file.
        PrimacyService small = node(store, "small", ledger)) {
      big.start();
      await(() -> big.status().election("ledger").state().phase() == Phase.FAILED);

      small.start();

      await(() -> Files.exists(ledger) && Files.size(ledger) > 0);
      assertFalse(big.status().election("ledger").isActive());
    }
  }

  private static PrimacyService node(SimulatedStore store, String name, Path ledger) {
    return Guice.createInjector(
            new PrimacyModule(Map.of("primacy.election.node", name, "primacy.elections", "ledger")),
            new LedgerModule(ledger),
            binder -> binder.bind(ElectionProvider.class).toInstance(store))
        .getInstance(PrimacyService.class);
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      Thread.sleep(10);
    }
  }
}
