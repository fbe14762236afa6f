package io.primacy.election.node.run;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.primacy.election.Candidacy;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.Elections;
import io.primacy.election.Timing;
import io.primacy.election.node.config.CandidacyConfig;
import io.primacy.election.node.console.NodeEvent;
import io.primacy.election.node.console.NodeEvents;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.health.DatabaseConfig;
import io.primacy.election.service.health.JdbcAccess;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Two nodes on the kit's store and two real PostgreSQL servers, the second following the first by
 * streaming: who leads while the first is lost, while there is none to write to, and after the
 * second was promoted.
 */
@Timeout(300)
@Tag("service")
class RealDatabaseTest {

  private static final Schedule RHYTHM =
      new Schedule(Duration.ofMillis(200), Duration.ofMillis(200), 3, 2);

  @Test
  void onlyTheNodeBesideTheWritableDatabaseLeads() throws Exception {
    SimulatedStore store = SimulatedStore.in(Environment.system());
    try (PostgresServer first = PostgresServer.start();
        PostgresServer second = first.standby();
        Node n1 = new Node("n1", store, first, second);
        Node n2 = new Node("n2", store, second, first)) {
      await().until(n1::leads);
      assertFalse(n2.leads());

      first.crash();
      await().until(() -> !n1.leads());
      await().until(() -> n2.objection().startsWith("database: no server is writable"));
      TimeUnit.MILLISECONDS.sleep(3_000); // To show that nobody takes over.
      assertFalse(n1.leads() || n2.leads(), "somebody leads without a database");

      try (Connection connection = DriverManager.getConnection(second.url());
          Statement statement = connection.createStatement()) {
        statement.execute("select pg_promote()");
      }
      await().until(n2::leads);
      // The node becomes eligible before it reports the move.
      await("the report").until(() -> n2.events.contains(NodeEvents.nearDatabase(true, 100)));
      assertThat(n2.events).contains(NodeEvents.nearDatabase(true, 100));
      assertFalse(n1.leads());
    } finally {
      store.close();
    }
  }

  @Test
  void theLeaderFollowsAPlannedSwitchOfTheDatabase() throws Exception {
    SimulatedStore store = SimulatedStore.in(Environment.system());
    try (PostgresServer first = PostgresServer.start();
        PostgresServer second = PostgresServer.start()) {
      readOnly(second, "on");
      try (Node n1 = new Node("n1", store, first, second);
          Node n2 = new Node("n2", store, second, first)) {
        await().until(n1::leads);
        await().until(() -> n2.objection().isEmpty());
        assertFalse(n2.leads());

        readOnly(first, "on");
        readOnly(second, "off");

        await().until(n2::leads);
        assertFalse(n1.leads());
      }
    } finally {
      store.close();
    }
  }

  /** A node, beside one server. */
  private static final class Node implements AutoCloseable {

    private final Elections elections;
    private final List<NodeEvent> events = new CopyOnWriteArrayList<>();
    private final ElectionService running;

    Node(String name, SimulatedStore store, PostgresServer near, PostgresServer far) {
      elections = store.elections(name, Timing.ofLease(Duration.ofSeconds(2)));
      DatabaseConfig database =
          new DatabaseConfig(
              List.of(server("near", true, near), server("far", false, far)),
              RHYTHM,
              100,
              Set.of());
      Candidacy candidacy =
          Candidacy.plain().withFailback(new Failback(Duration.ofMillis(500), 12));
      running =
          InProcess.node(
              elections,
              List.of(new CandidacyConfig("ledger", candidacy)),
              Optional.of(database),
              Set.of(),
              events::add,
              Environment.system());
      NodeProcess.start(running, events::add);
    }

    private static DatabaseConfig.Server server(String name, boolean near, PostgresServer server) {
      JdbcAccess access =
          new JdbcAccess(server.url(), Optional.empty(), Optional.empty(), Map.of());
      return new DatabaseConfig.Server(name, near, new DatabaseConfig.Postgresql(access));
    }

    boolean leads() {
      return elections.election("ledger").leadership().isPresent();
    }

    /* As any other machine reads it. */
    String objection() {
      return elections
          .election("ledger")
          .view()
          .flatMap(view -> view.candidate(elections.node()))
          .map(candidate -> candidate.attributes().getOrDefault("health", ""))
          .orElse("not a candidate yet");
    }

    @Override
    public void close() {
      running.close();
    }
  }

  private static void readOnly(PostgresServer server, String value) throws SQLException {
    try (Connection connection = DriverManager.getConnection(server.url());
        Statement statement = connection.createStatement()) {
      statement.execute("set default_transaction_read_only = off");
      statement.execute("alter system set default_transaction_read_only = " + value);
      statement.execute("select pg_reload_conf()");
    }
    await()
        .until(() -> {
          try (Connection connection = DriverManager.getConnection(server.url());
              Statement statement = connection.createStatement();
              ResultSet row = statement.executeQuery("show default_transaction_read_only")) {
            return row.next() && row.getString(1).equals(value);
          }
        });
  }
}
