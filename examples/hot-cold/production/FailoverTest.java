package com.example.hotcold;

import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.inject.Guice;
import io.primacy.election.service.LifecycleState.Phase;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.guice.PrimacyModule;
import io.primacy.guice.PrimacyService;
import java.sql.Connection;
import java.sql.Statement;
import java.util.Map;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.postgresql.ds.PGSimpleDataSource;

/** Replaces the example's test once the ledger is fenced, as docs/reference/fence.md describes. */
class FailoverTest {

  @Test
  @Timeout(120)
  void theStandbyTakesOverWhenTheLeaderCannotBook() throws Exception {
    var database = new PGSimpleDataSource();
    database.setUrl(System.getenv("TEST_DATABASE_URL"));
    var broken = new PGSimpleDataSource();
    broken.setUrl(System.getenv("TEST_DATABASE_URL"));
    broken.setDatabaseName("missing");
    try (Connection connection = database.getConnection();
        Statement sql = connection.createStatement();
        SimulatedStore store = SimulatedStore.in(Environment.system());
        PrimacyService big = node(store, "big", broken);
        PrimacyService small = node(store, "small", database)) {
      JdbcFence.migrate(connection);
      sql.execute("DROP TABLE IF EXISTS entry; CREATE TABLE entry (token bigint)");
      big.start();
      await(() -> big.status().election("ledger").state().phase() == Phase.FAILED);

      small.start();

      await(() -> sql.executeQuery("SELECT token FROM entry").next());
      assertFalse(big.status().election("ledger").isActive());
    }
  }

  private static PrimacyService node(SimulatedStore store, String name, DataSource ledger) {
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
