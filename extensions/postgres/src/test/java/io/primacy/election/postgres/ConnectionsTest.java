package io.primacy.election.postgres;

import static io.primacy.election.postgres.Nodes.committed;
import static io.primacy.election.postgres.Nodes.read;
import static io.primacy.election.postgres.Nodes.sql;
import static io.primacy.election.postgres.Nodes.write;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.Registration;
import io.primacy.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

/** The connections that a node keeps, and those of the application that it leaves alone. */
final class ConnectionsTest {

  private final ExecutorService threads = Executors.newCachedThreadPool();

  @AfterEach
  void endThreads() {
    threads.shutdownNow();
  }

  /** Has the methods of HikariCP. All its connections are in use. */
  public static final class ExhaustedPool extends PoolWithoutAddress {

    private static final long serialVersionUID = 1L;

    private final String url;

    ExhaustedPool(String url) {
      this.url = url;
    }

    public String getJdbcUrl() {
      return url;
    }

    public String getUsername() {
      return "application";
    }

    @Override
    public String getPassword() {
      return "secret";
    }
  }

  /** A data source that says nothing about its database. */
  public static class PoolWithoutAddress extends PGSimpleDataSource {

    private static final long serialVersionUID = 1L;

    @Override
    public String getUrl() {
      return null;
    }

    @Override
    public Connection getConnection() throws SQLException {
      throw new SQLException("Connection is not available, request timed out after 30000ms");
    }
  }

  /* A cancelled wait for a standby makes a commit visible that a failover can lose. */
  @Test
  @Tag("service")
  void aTimeoutOfTheApplicationCancelsNoStatement() throws Exception {
    try (PostgresServer server = PostgresServer.start();
        PostgresConnection database =
            Nodes.source("n1", Nodes.url(server) + "?queryTimeout=1").open("requests")) {
      database.setNetworkTimeout(Duration.ZERO);
      assertEquals(1, database.query("SELECT pg_sleep(2)", row -> {}));
    }
  }

  @Test
  @Tag("service")
  void aNodeLeadsWhileTheApplicationUsesAllConnectionsOfItsPool() throws Exception {
    try (PostgresServer server = PostgresServer.start()) {
      sql(server, "CREATE ROLE application LOGIN PASSWORD 'secret'");
      sql(server, "CREATE SCHEMA primacy AUTHORIZATION application");
      assertLeads(
          new ExhaustedPool(
              Nodes.url(server) + "?ApplicationName=shop&socketTimeout=30&prepareThreshold=0"));
      assertEquals(
          "application",
          sql(server, "SELECT tableowner FROM pg_tables WHERE tablename = 'record'"));
    }
  }

  @Test
  @Tag("service")
  void theDataSourceOfTheDriverIsAccepted() throws Exception {
    try (PostgresServer server = PostgresServer.start()) {
      assertLeads(server.dataSource());
    }
  }

  @Test
  @Tag("service")
  void nodesThatStartTogetherCreateTheTablesOnce() throws Exception {
    try (PostgresServer server = PostgresServer.start()) {
      for (int round = 0; round < 20; round++) {
        String schema = "round" + round;
        CyclicBarrier together = new CyclicBarrier(4);
        List<CompletableFuture<Void>> nodes = new ArrayList<>();
        for (int node = 0; node < 4; node++) {
          ConnectionSource source = Nodes.source("n" + node, Nodes.url(server), "schema", schema);
          nodes.add(CompletableFuture.runAsync(() -> createTables(source, together), threads));
        }
        for (CompletableFuture<Void> node : nodes) {
          Nodes.get(node);
        }
        assertEquals("1", sql(server, "SELECT count(*) FROM " + schema + ".server"));
      }
    }
  }

  private static void createTables(ConnectionSource source, CyclicBarrier together) {
    try (PostgresConnection database = source.open("requests")) {
      together.await();
      PostgresHistorySql history = new PostgresHistorySql(database, StorageRules.DEFAULT);
      if (history.find().isEmpty()) {
        assertEquals(0, history.create().highestStored());
      }
      history.claim();
    } catch (Exception e) {
      throw new CompletionException(e);
    }
  }

  /* A supervisor beside the node needs no notifications. */
  @Test
  @Tag("service")
  void aProcessBesideTheNodeThatWatchesNothingKeepsOneConnection() throws Exception {
    try (PostgresServer server = PostgresServer.start();
        ElectionBackend backend = Nodes.openBesideNode("n1", Nodes.url(server))) {
      await("an answer").until(() -> read(backend, "none").equals("nothing"));
      String count =
          "SELECT count(*) FROM pg_stat_activity WHERE application_name LIKE 'primacy %'";
      await("one connection").until(() -> sql(server, count).equals("1"));
      BlockingQueue<Long> hints = new LinkedBlockingQueue<>();
      Registration watch = backend.watch(new RecordKey("elections", "ledger"), hints::add);
      long version = committed(write(backend, "ledger", 0, "1"));
      await("a hint").until(() -> hints.contains(version));
      assertEquals("2", sql(server, count));
      watch.close();
      await("one connection").until(() -> sql(server, count).equals("1"));
    }
  }

  @Test
  void aDataSourceWithoutTheUrlOfADatabaseIsRefused() {
    DataSource[] refused = {new PoolWithoutAddress(), new ExhaustedPool("jdbc:mysql://db/app")};
    for (DataSource source : refused) {
      String message =
          assertThrows(IllegalArgumentException.class, () -> new PostgresProvider(source))
              .getMessage();
      assertThat(message)
          .endsWith("Set primacy.election.postgres.url instead of passing a data source.");
    }
  }

  private static void assertLeads(DataSource application) throws Exception {
    ElectionsConfig config =
        ElectionsConfig.builder().node("n1").provider(new PostgresProvider(application)).build();
    BlockingQueue<Leadership> granted = new LinkedBlockingQueue<>();
    try (Elections elections = Elections.open(config)) {
      elections
          .election("ledger")
          .campaign(
              Candidacy.plain(),
              new Contender() {
                @Override
                public void granted(Leadership leadership) {
                  granted.add(leadership);
                }

                @Override
                public void revoked(Leadership leadership, EndReason reason) {}
              });
      Leadership leadership = granted.poll(120, TimeUnit.SECONDS);
      assertTrue(leadership != null && leadership.isHeld());
    }
  }
}
