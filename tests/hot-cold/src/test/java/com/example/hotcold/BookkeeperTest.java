package com.example.hotcold;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.inject.Guice;
import io.primacy.election.FencingToken;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.guice.PrimacyModule;
import io.primacy.guice.PrimacyService;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the example does when its ledger refuses a write. */
final class BookkeeperTest {

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());
  @TempDir private Path directory;

  @Test
  void theLedgerContinuesOnANewBackendAndRefusesTheFormerMaster() throws Exception {
    Path file = directory.resolve("ledger");
    FencingToken former = new FencingToken(1000);
    new Ledger(file).book(former);
    byte[] before = Files.readAllBytes(file);

    try (PrimacyService node = node("big", file)) {
      node.start();
      await().untilAsserted(() -> assertThat(Files.readAllBytes(file)).isNotEqualTo(before));
    }

    assertThrows(Ledger.StaleTokenException.class, () -> new Ledger(file).book(former));
  }

  private PrimacyService node(String name, Path ledger) {
    return Guice.createInjector(
            new PrimacyModule(
                Map.of(
                    "primacy.election.node",
                    name,
                    "primacy.election.timing.lease",
                    "2s",
                    "primacy.elections",
                    "ledger")),
            new LedgerModule(ledger),
            binder -> binder.bind(ElectionProvider.class).toInstance(store))
        .getInstance(PrimacyService.class);
  }
}
