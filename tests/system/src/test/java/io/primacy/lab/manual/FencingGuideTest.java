package io.primacy.lab.manual;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.service.Activation;
import io.primacy.election.service.Component;
import io.primacy.election.service.ElectionService;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.postgres.PostgresServer;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.postgresql.ds.PGSimpleDataSource;

/** Changes the hot/cold example as docs/reference/fence.md#fence-the-hotcold-example says. */
@Tag("service")
@Timeout(300)
class FencingGuideTest {

  private static final String GUIDE = "docs/develop/fencing.md";
  private static final String IMPORTS =
      """
      import com.google.inject.*; import io.primacy.election.*; import io.primacy.election.service.*;
      import io.primacy.fence.jdbc.*; import io.primacy.guice.*; import java.sql.*;
      import java.util.concurrent.*; import javax.sql.DataSource; import org.postgresql.ds.*;
      """;

  @AutoClose private static PostgresServer postgres;
  @AutoClose private static URLClassLoader example;

  @BeforeAll
  static void followTheGuide(@TempDir Path directory) throws Exception {
    postgres = PostgresServer.start();
    String module =
        source("main", "LedgerModule")
            .replaceAll("(?m)^import .*", "")
            .replace("Path file", "DataSource file")
            .replace(
                "Ledger.class).toInstance(new Ledger(file)", "DataSource.class).toInstance(file");
    String adapted =
        Snippet.read(Snippet.FILES.resolve("FailoverTest.java"))
            .replaceFirst("package .*;", "")
            .replace("System.getenv(\"TEST_DATABASE_URL\")", '"' + postgres.url() + '"');
    example =
        Template.PLAIN.compile(
            directory, IMPORTS + adapted + module + Snippet.find(GUIDE, "class Bookkeeper").text());
  }

  private static String source(String folder, String name) {
    String file =
        "examples/hot-cold/src/%s/java/com/example/hotcold/%s.java".formatted(folder, name);
    return Snippet.read(Snippet.ROOT.resolve(file)).replaceFirst("package .*;", "");
  }

  @Test
  void theAdaptedTestPassesAgainOnTheSameDatabase() throws Exception {
    for (int run = 0; run < 2; run++) {
      var tests =
          EngineTestKit.engine("junit-jupiter")
              .selectors(selectClass(example.loadClass("FailoverTest")))
              .execute()
              .testEvents();
      assertThat(tests.failed().list()).isEmpty();
      assertThat(tests.succeeded().count()).isOne();
    }
  }

  @Test
  void aRejectedTokenStartsNoLaterComponentAndIsNoFailure() throws Exception {
    PGSimpleDataSource database = new PGSimpleDataSource();
    database.setUrl(postgres.url());
    try (Connection connection = database.getConnection();
        Statement sql = connection.createStatement()) {
      JdbcFence.migrate(connection);
      sql.execute("CREATE TABLE IF NOT EXISTS entry (token bigint)");
    }
    // Repeated, because the end of the leadership races with the next start.
    for (long highest = 1_000; highest <= 20_000; highest += 1_000) {
      JdbcFence.of(database, "ledger").enter(new FencingToken(highest), "former");
      Sender sender = new Sender(new CopyOnWriteArrayList<>());
      try (SimulatedStore store = SimulatedStore.in(Environment.system());
          Elections elections = store.elections("n1");
          ElectionService service =
              ElectionService.builder(elections)
                  .candidate("ledger", Candidacy.plain())
                  .components("ledger", bookkeeper(elections, database), sender)
                  .build()) {
        service.start();
        await("the sender starts").until(() -> !sender.tokens().isEmpty());

        assertThat(sender.tokens().get(0)).isGreaterThan(highest);
        assertThat(Internals.election(elections, "ledger").orElseThrow().failure()).isEmpty();
      }
    }
  }

  private static Component bookkeeper(Elections elections, DataSource database) throws Exception {
    var constructor = example.loadClass("Bookkeeper").getDeclaredConstructors()[0];
    constructor.setAccessible(true);
    return (Component) constructor.newInstance(elections, database);
  }

  private record Sender(List<Long> tokens) implements Component {
    @Override
    public String name() {
      return "sender";
    }

    @Override
    public void start(Activation activation) {
      tokens.add(activation.token().value());
    }

    @Override
    public void stop(Activation activation, EndReason reason) {}
  }
}
