package io.primacy.election.postgres;

import static io.primacy.election.postgres.Nodes.committed;
import static io.primacy.election.postgres.Nodes.read;
import static io.primacy.election.postgres.Nodes.sql;
import static io.primacy.election.postgres.Nodes.write;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.Registration;
import io.primacy.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

/** A role that may only connect to the database cannot disturb a node. */
@Tag("service")
final class ForeignRoleTest {

  private PostgresServer server;

  @BeforeEach
  void start() throws Exception {
    server = PostgresServer.start();
    sql(server, "CREATE ROLE node LOGIN");
    sql(server, "CREATE SCHEMA primacy AUTHORIZATION node");
    sql(server, "CREATE ROLE other LOGIN");
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void aCopiedNameDoesNotKeepANodeFromConnectingAgain() throws Exception {
    try (ElectionBackend node = Nodes.connected("n1", Nodes.url(server), "user", "node")) {
      committed(write(node, "ledger", 0, "before"));
      String name = nameOf("requests");
      try (Connection copy = connect("other", name)) {
        assertTrue(copy.isValid(5));
        sql(
            server,
            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'node'"
                + " AND application_name = '"
                + name
                + "'");
        await("the node reads again").until(() -> read(node, "ledger").equals("before"));
      }
    }
  }

  /* Otherwise, the node would wait for the answer to a request that no server executes. */
  @Test
  void aCopiedNameIsNotTakenForALostRequest() throws Exception {
    ConnectionSource source = Nodes.source("n1", Nodes.url(server), "user", "node");
    try (PostgresConnection changes = source.open("changes")) {
      PostgresConnection requests = source.open("requests");
      String name;
      try (requests) {
        name = nameOf("requests");
      }
      await("the connection has ended").until(() -> nameOf("requests").isEmpty());
      try (Connection copy = connect("other", name)) {
        assertTrue(copy.isValid(5));
        assertThat(changes.waitEventOf(requests)).isEmpty();
      }
    }
  }

  @Test
  void aForgedNotificationIsNotReceived() throws Exception {
    try (ElectionBackend writer = Nodes.connected("n1", Nodes.url(server), "user", "node");
        ElectionBackend node = Nodes.connected("n2", Nodes.url(server), "user", "node");
        Connection other = connect("other", "psql");
        Statement statement = other.createStatement()) {
      Queue<Long> hints = new ConcurrentLinkedQueue<>();
      Registration watch = node.watch(new RecordKey("elections", "ledger"), hints::add);
      long first = committed(write(writer, "ledger", 0, "1"));
      await("the first change is seen").until(() -> hints.contains(first));
      long second = first;
      for (int i = 0; i < 5; i++) {
        statement.execute("NOTIFY primacy, 'test/elections/ledger 999999'");
        long last = committed(write(writer, "ledger", second, "2"));
        await("the next change is seen").until(() -> hints.contains(last));
        second = last;
      }
      assertThat(hints).doesNotContain(999_999L);
      watch.close();
    }
  }

  /* Every role can take every advisory lock. */
  @Test
  void aLockDoesNotKeepANodeFromCreatingTheTables() throws Exception {
    try (Connection other = connect("other", "psql");
        Statement statement = other.createStatement()) {
      statement.execute("SELECT pg_advisory_lock(hashtext('primacy'))");
      try (ElectionBackend node = Nodes.connected("n1", Nodes.url(server), "user", "node")) {
        committed(write(node, "ledger", 0, "1"));
      }
    }
  }

  private String nameOf(String purpose) throws SQLException {
    return sql(
        server,
        "SELECT application_name FROM pg_stat_activity WHERE application_name LIKE 'primacy n1.% "
            + purpose
            + " %'");
  }

  private Connection connect(String role, String name) throws SQLException {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(Nodes.url(server));
    source.setUser(role);
    source.setApplicationName(name);
    return source.getConnection();
  }
}
