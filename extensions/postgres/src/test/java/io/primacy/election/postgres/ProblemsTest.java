package io.primacy.election.postgres;

import static io.primacy.election.postgres.Nodes.sql;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.PGConnection;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.fluent.ChainedStreamBuilder;

/** What {@code doctor} reports about the settings of the server. */
final class ProblemsTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "''              | 0 | ",
        "''              | 1 | commits do not wait for any",
        "*               | 0 | wait for 1 of 0",
        "*               | 1 | wait for 1 of 1",
        "*               | 2 | ",
        "a               | 2 | wait for 1 of 1",
        "a, b            | 2 | ",
        "a, b            | 1 | wait for 1 of 1",
        "ANY 1 (a, b)    | 2 | ",
        "any 2 (a, b)    | 2 | wait for 2 of 2",
        "FIRST 1 (a)     | 3 | wait for 1 of 1",
        "2 (a, \"b\", c) | 3 | "
      })
  void aStandbyThatAllWritesDependOnIsReported(String names, int connected, String expected) {
    String found = PostgresWarnings.replicationWarning(names, connected, "").orElse("");
    assertEquals(expected == null, found.isEmpty(), found);
    assertTrue(expected == null || found.contains(expected), found);
    assertTrue(found.isEmpty() || found.contains("ANY 1 (a, b)"), found);
  }

  @Test
  void aLostStandbyNeedNotStopTheWritesUnderAFailoverManager() {
    assertThat(PostgresWarnings.replicationWarning("south", 1, "").orElseThrow())
        .contains("all writes stop", "unless a failover manager adjusts");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "''                | ",
        "a, b              | ",
        "*                 | \"Debezium Streaming\", \"b2\"",
        "ANY 1 (a, *)      | \"Debezium Streaming\", \"b2\"",
        "FIRST 1 (a, B2)   | \"b2\"",
        "1 (\"debezium streaming\", a) | \"Debezium Streaming\""
      })
  void aClientThatIsNotAStandbyIsReportedIfCommitsCanWaitForIt(String names, String expected) {
    String found =
        FalseStandbys.problem(names, List.of("Debezium Streaming", "b2")).orElse("nothing");
    assertThat(found).contains(expected == null ? "nothing" : "not standbys: " + expected + ". ");
  }

  @Test
  @Tag("service")
  void settingsThatLoseCommitsAreReported() throws Exception {
    try (PostgresServer server = PostgresServer.start();
        ElectionBackend backend = Nodes.connected("n1", Nodes.url(server));
        ElectionBackend managed =
            Nodes.connected("n2", Nodes.url(server), "durability", "managed")) {
      assertEquals(List.of(), Nodes.get(backend.warnings("n1")));

      sql(server, "ALTER SYSTEM SET fsync = off");
      sql(server, "ALTER SYSTEM SET synchronous_commit = off");
      sql(server, "SELECT pg_reload_conf()");
      await("two warnings").until(() -> Nodes.get(backend.warnings("n1")).size() == 2);
      List<String> warnings = Nodes.get(backend.warnings("n1"));
      assertThat(warnings.get(0))
          .startsWith("Unsafe: PostgreSQL runs with fsync or full_page_writes off");
      assertThat(warnings.get(1)).startsWith("Unsafe: The default of synchronous_commit is off");
      await("managed storage needs no fsync")
          .until(() -> Nodes.get(managed.warnings("n2")).equals(warnings.subList(1, 2)));

      sql(server, "ALTER SYSTEM RESET ALL");
      sql(server, "SELECT pg_reload_conf()");
      PostgresServer standby = server.standby();
      try (standby) {
        await("one warning").until(() -> Nodes.get(backend.warnings("n1")).size() == 1);
        String warning = Nodes.get(backend.warnings("n1")).get(0);
        assertThat(warning).startsWith("PostgreSQL has standbys");
        assertEquals(List.of(), Nodes.get(managed.warnings("n1")));

        sql(
            server,
            "CREATE ROLE reader LOGIN IN ROLE pg_read_all_data; CREATE ROLE node LOGIN IN ROLE reader;"
                + " GRANT UPDATE ON primacy.record TO node");
        try (ElectionBackend node = Nodes.connected("n3", Nodes.url(server), "user", "node");
            ElectionBackend reader = Nodes.connected("n4", Nodes.url(server), "user", "reader")) {
          await("the grant").until(() -> reports(node, "GRANT UPDATE ON SEQUENCE primacy.version"));
          assertEquals(List.of(warning), Nodes.get(reader.warnings("n4")));
        }
      }
    }
  }

  @Test
  @Tag("service")
  void subscribersAndBackupsDoNotCountAsStandbys() throws Exception {
    try (PostgresServer server = PostgresServer.start()) {
      sql(server, "ALTER SYSTEM SET wal_level = logical");
      server.crash();
      server.restart();
      sql(server, "SELECT pg_create_logical_replication_slot('subscriber', 'test_decoding')");
      try (ElectionBackend backend = Nodes.connected("n1", Nodes.url(server));
          Connection subscriber = replication(server, "database");
          Connection log = replication(server, "true");
          Connection files = replication(server, "true")) {
        streams(subscriber).logical().withSlotName("subscriber").start();
        // pg_basebackup uses two connections: one for the files, and one for the log.
        execute(log, "CREATE_REPLICATION_SLOT pg_basebackup_7 TEMPORARY PHYSICAL RESERVE_WAL");
        var start = LogSequenceNumber.valueOf(sql(server, "SELECT pg_current_wal_lsn()"));
        streams(log).physical().withSlotName("pg_basebackup_7").withStartPosition(start).start();
        Thread backup = new Thread(() -> copySlowly(files), "backup");
        backup.start();
        await("three connections for replication")
            .until(() ->
                sql(server, "SELECT string_agg(state, ' ' ORDER BY state) FROM pg_stat_replication")
                    .equals("backup streaming streaming"));
        assertEquals(List.of(), Nodes.get(backend.warnings("n1")));

        sql(server, "ALTER SYSTEM SET synchronous_standby_names = '*'");
        sql(server, "SELECT pg_reload_conf()");
        await("a warning")
            .until(() -> reports(backend, "not standbys: \"PostgreSQL JDBC Driver\"."));
        assertTrue(reports(backend, "PostgreSQL commits wait for 1 of 0 synchronous standbys"));
        assertTrue(reports(backend, "Unsafe: synchronous_standby_names = '*' matches"));

        sql(server, "SELECT pg_terminate_backend(pid) FROM pg_stat_replication");
        backup.join();
        await("its slot").until(() -> reports(backend, "\"subscriber\""));
      }
    }
  }

  private static boolean reports(ElectionBackend backend, String expected) throws Exception {
    return Nodes.get(backend.warnings("n1")).stream().anyMatch(found -> found.contains(expected));
  }

  private static Connection replication(PostgresServer server, String kind) throws SQLException {
    return DriverManager.getConnection(
        server.url() + "&assumeMinServerVersion=14&preferQueryMode=simple&replication=" + kind);
  }

  private static ChainedStreamBuilder streams(Connection connection) throws SQLException {
    return connection.unwrap(PGConnection.class).getReplicationAPI().replicationStream();
  }

  private static void copySlowly(Connection connection) {
    try {
      execute(connection, "BASE_BACKUP (MAX_RATE 32)");
    } catch (SQLException ended) {
      // The test has seen the backup.
    }
  }

  private static void execute(Connection connection, String command) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(command);
    }
  }
}
