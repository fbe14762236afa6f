package io.primacy.election.postgres;

import static io.primacy.election.postgres.Nodes.committed;
import static io.primacy.election.postgres.Nodes.read;
import static io.primacy.election.postgres.Nodes.sql;
import static io.primacy.election.postgres.Nodes.write;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A publication contains all tables, as the one that Debezium creates by default. */
@Tag("service")
final class PublicationTest {

  private static final String KEYS =
      "SELECT count(*) FROM pg_index WHERE indrelid = '%s.server'::regclass AND indisprimary";

  /* As after the promotion of a standby. */
  private static final String PROMOTE =
      "ALTER PUBLICATION everything SET (publish = 'insert');"
          + " UPDATE %s.server SET timeline = 0, replicated = true;"
          + " ALTER PUBLICATION everything SET (publish = 'insert, update, delete, truncate')";

  @AutoClose private static final PostgresServer server = PostgresServer.start();

  @BeforeAll
  static void start() throws Exception {
    sql(server, "CREATE PUBLICATION everything FOR ALL TABLES");
  }

  @Test
  void everyTableCanBeUpdated() throws Exception {
    try (ElectionBackend backend = Nodes.connected("n1", Nodes.url(server), "schema", "fresh")) {
      committed(write(backend, "ledger", committed(write(backend, "ledger", 0, "1")), "2"));
    }
    assertEquals(
        "null",
        sql(
            server,
            "SELECT string_agg(relname, ' ') FROM pg_class c"
                + " WHERE relkind = 'r' AND relnamespace = 'fresh'::regnamespace AND NOT EXISTS"
                + " (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary)"));
  }

  @Test
  void aTableOfPreview1IsGivenItsKey() throws Exception {
    createEarlierTables("earlier");
    sql(server, PROMOTE.formatted("earlier"));
    try (ElectionBackend backend = Nodes.connected("n1", Nodes.url(server), "schema", "earlier")) {
      committed(write(backend, "ledger", 0, "1"));
      assertEquals("1", sql(server, KEYS.formatted("earlier")));
      assertEquals(List.of(), Nodes.get(backend.warnings("n1")));
    }
  }

  @Test
  void aLockedTableIsGivenItsKeyLaterWhileTheNodeWorks() throws Exception {
    createEarlierTables("locked");
    try (Connection backup = server.dataSource().getConnection();
        Statement reader = backup.createStatement()) {
      backup.setAutoCommit(false);
      reader.execute("SELECT * FROM locked.server");
      try (ElectionBackend backend = Nodes.connected("n1", Nodes.url(server), "schema", "locked")) {
        committed(write(backend, "ledger", 0, "1"));
        assertEquals("0", sql(server, KEYS.formatted("locked")));
        String connection =
            "SELECT pid FROM pg_stat_activity WHERE application_name LIKE 'primacy n1.% requests %'";
        String before = sql(server, connection);

        backup.commit();

        await("the key")
            .until(() -> {
              assertEquals("1", read(backend, "ledger"));
              return sql(server, KEYS.formatted("locked")).equals("1");
            });
        assertEquals(before, sql(server, connection));
      }
    }
  }

  @Test
  void anAdministratorIsGivenTheStatementIfTheRoleDoesNotOwnTheTable() throws Exception {
    createEarlierTables("foreign_tables");
    sql(
        server,
        "CREATE ROLE guest LOGIN; GRANT USAGE ON SCHEMA foreign_tables TO guest;"
            + " GRANT SELECT, INSERT, UPDATE ON ALL TABLES IN SCHEMA foreign_tables TO guest;"
            + " GRANT SELECT, USAGE, UPDATE ON SEQUENCE foreign_tables.version TO guest");
    String[] settings = {"user", "guest", "schema", "foreign_tables"};
    try (ElectionBackend backend = Nodes.connected("n1", Nodes.url(server), settings)) {
      committed(write(backend, "ledger", 0, "1"));
      List<String> warnings = Nodes.get(backend.warnings("n1"));
      assertEquals(1, warnings.size(), warnings.toString());

      sql(server, PROMOTE.formatted("foreign_tables"));
      try (ElectionBackend next = Nodes.open("n2", Nodes.url(server), settings)) {
        await("the statement").until(() -> read(next, "ledger").contains(warnings.get(0)));
        sql(server, warnings.get(0).substring(warnings.get(0).indexOf("ALTER TABLE")));
        await("an answer").until(() -> read(next, "ledger").equals("1"));
      }
      assertEquals(List.of(), Nodes.get(backend.warnings("n1")));
    }
  }

  @Test
  void aRecoveryAddsTheKey() throws Exception {
    createEarlierTables("refused");
    sql(server, PROMOTE.formatted("refused").replace("replicated = true", "system = 7"));
    try (ElectionBackend backend = Nodes.open("n1", Nodes.url(server), "schema", "refused")) {
      await("a refusal").until(() -> read(backend, "ledger").contains("may lack commits"));
      assertEquals("0", sql(server, KEYS.formatted("refused")));
      Nodes.accept(Nodes.url(server), "schema", "refused");
      assertEquals("1", sql(server, KEYS.formatted("refused")));
      await("an answer").until(() -> read(backend, "ledger").equals("nothing"));
      assertThat(committed(write(backend, "ledger", 0, "1"))).isGreaterThan(1_000_000_000);
    }
  }

  /* Until then, the table had no key. */
  private static void createEarlierTables(String schema) throws Exception {
    sql(
        server,
        """
        CREATE SCHEMA %1$s;
        CREATE SEQUENCE %1$s.version CACHE 1;
        CREATE TABLE %1$s.record (
          path text PRIMARY KEY, version bigint NOT NULL, value bytea NOT NULL) WITH (fillfactor = 50);
        CREATE TABLE %1$s.server (
          format int NOT NULL, system bigint NOT NULL, timeline bigint NOT NULL,
          replicated boolean NOT NULL);
        INSERT INTO %1$s.server SELECT 1, system_identifier, 1, false FROM pg_control_system();
        """
            .formatted(schema));
  }
}
