package io.primacy.election.postgres;

import static io.primacy.election.postgres.Nodes.committed;
import static io.primacy.election.postgres.Nodes.read;
import static io.primacy.election.postgres.Nodes.sql;
import static io.primacy.election.postgres.Nodes.unknown;
import static io.primacy.election.postgres.Nodes.write;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.postgres.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Who needs which rights, and what the messages tell an administrator. The SQL is executed as
 * commands print it: on one line, with another sentence behind it.
 */
@Tag("service")
final class TablesTest {

  private static final String TABLES =
      "SELECT string_agg(relname, ' ' ORDER BY relname) FROM pg_class"
          + " WHERE relkind IN ('r', 'S') AND relnamespace::regnamespace::text = '%s'";

  @AutoClose private static final PostgresServer server = PostgresServer.start();

  @Test
  void aNodeIsGivenTheSqlThatCreatesTheTables() throws Exception {
    sql(server, "CREATE ROLE \"less-trusted\" LOGIN");
    String[] settings = {"user", "less-trusted", "schema", "other"};
    try (ElectionBackend node = Nodes.open("n1", Nodes.url(server), settings)) {
      await("the advice")
          .until(() -> unknown(write(node, "ledger", 0, "1")).contains("CREATE TABLE"));
      paste(unknown(write(node, "ledger", 0, "1")));
      await("an answer").until(() -> read(node, "ledger").equals("nothing"));
      committed(write(node, "ledger", committed(write(node, "ledger", 0, "1")), "2"));
    }
  }

  @Test
  void aCommandThatOnlyReadsCreatesNothing() throws Exception {
    sql(server, "CREATE ROLE first LOGIN; GRANT CREATE ON DATABASE postgres TO first");
    String[] settings = {"user", "first", "schema", "unused"};
    try (ElectionBackend command = Nodes.openBesideNode("n1", Nodes.url(server), settings)) {
      await("an answer").until(() -> read(command, "ledger").equals("nothing"));
      assertEquals(List.of(), Nodes.get(command.warnings("n1")));
      assertEquals("0", sql(server, "SELECT count(*) FROM pg_namespace WHERE nspname = 'unused'"));
      // A command that changes an election may come before the first node.
      committed(write(command, "ledger", 0, "1"));
      assertEquals("1", read(command, "ledger"));
    }
  }

  @Test
  void aReaderIsGivenTheRightsOfAReader() throws Exception {
    sql(
        server,
        "CREATE ROLE node LOGIN; CREATE SCHEMA shared AUTHORIZATION node; CREATE ROLE dashboard"
            + " LOGIN");
    String[] settings = {"user", "dashboard", "schema", "shared"};
    try (ElectionBackend reader = Nodes.openBesideNode("n1", Nodes.url(server), settings)) {
      await("the advice").until(() -> read(reader, "ledger").contains("GRANT"));
      String advice = read(reader, "ledger");
      assertThat(advice).contains("GRANT SELECT ON \"shared\".record");
      assertThat(advice).doesNotContain("UPDATE");
      paste(advice);
      await("an answer").until(() -> read(reader, "ledger").equals("nothing"));
      assertEquals("record server version", sql(server, TABLES.formatted("shared")));

      // The administrator has taken nothing from the owner of the schema.
      try (ElectionBackend node =
          Nodes.connected("n1", Nodes.url(server), "user", "node", "schema", "shared")) {
        committed(write(node, "ledger", 0, "1"));
      }
      assertEquals("1", read(reader, "ledger"));
      assertEquals(List.of(), Nodes.get(reader.warnings("n1")));
      String refusal = unknown(write(reader, "ledger", 0, "2"));
      assertThat(refusal).contains("GRANT SELECT, INSERT, UPDATE ON \"shared\".record");
    }
  }

  /* After a failover, nodes write to the table server, and a reader must not. */
  @Test
  void aReaderWorksAfterAFailover() throws Exception {
    try (ElectionBackend node = Nodes.connected("n1", Nodes.url(server), "schema", "moved")) {
      committed(write(node, "ledger", 0, "1"));
    }
    sql(server, "UPDATE moved.server SET timeline = 0, replicated = true; CREATE ROLE late LOGIN");
    grant("late", "moved", READER);
    try (ElectionBackend reader =
        Nodes.openBesideNode("n1", Nodes.url(server), "user", "late", "schema", "moved")) {
      await("an answer").until(() -> read(reader, "ledger").equals("1"));
    }
    assertEquals("0", sql(server, "SELECT timeline FROM moved.server"));
  }

  /* With both roles of the page, in a database without a schema. */
  @Test
  void theSqlOfTheDocumentationIsComplete() throws Exception {
    String page = Files.readString(Path.of("..", "..", "docs", "stores", "postgres.md"));
    String begin = "```sql\nCREATE SCHEMA IF NOT EXISTS primacy;";
    String sql = page.substring(page.indexOf(begin) + "```sql".length());
    sql(server, "CREATE ROLE documented_node LOGIN; CREATE ROLE documented_reader LOGIN");
    sql(
        server,
        sql.substring(0, sql.indexOf("```"))
            .replace("primacy", "documented")
            .replace("TO node", "TO documented_node")
            .replace("TO dashboard", "TO documented_reader"));
    String url = Nodes.url(server);
    try (ElectionBackend node =
            Nodes.connected("n1", url, "user", "documented_node", "schema", "documented");
        ElectionBackend reader =
            Nodes.openBesideNode("n1", url, "user", "documented_reader", "schema", "documented")) {
      committed(write(node, "ledger", committed(write(node, "ledger", 0, "1")), "2"));
      await("an answer").until(() -> read(reader, "ledger").equals("2"));
    }
  }

  private static final List<String> READER =
      List.of(
          "USAGE ON SCHEMA %s",
          "SELECT ON %s.record", "SELECT ON %s.server", "SELECT ON SEQUENCE %s.version");

  private static final List<String> NODE =
      List.of(
          "USAGE ON SCHEMA %s",
          "SELECT ON %s.record",
          "INSERT ON %s.record",
          "UPDATE ON %s.record",
          "SELECT ON %s.server",
          "UPDATE ON %s.server",
          "SELECT ON SEQUENCE %s.version",
          "UPDATE ON SEQUENCE %s.version"); // Includes what USAGE allows.

  /* Nodes and operators: both write records. */
  @Test
  void everyRightIsNecessary() throws Exception {
    try (ElectionBackend owner = Nodes.connected("n1", Nodes.url(server), "schema", "exact")) {
      committed(write(owner, "ledger", 0, "1"));
    }
    sql(server, "CREATE ROLE exact_reader LOGIN; CREATE ROLE exact_node LOGIN");
    for (int i = -1; i < READER.size(); i++) {
      grant("exact_reader", "exact", READER);
      revoke("exact_reader", "exact", READER, i);
      try (ElectionBackend reader =
          Nodes.openBesideNode(
              "n1", Nodes.url(server), "user", "exact_reader", "schema", "exact")) {
        awaitAnswer(i < 0, () -> read(reader, "ledger"));
      }
    }
    for (int i = -1; i < NODE.size(); i++) {
      grant("exact_node", "exact", NODE);
      revoke("exact_node", "exact", NODE, i);
      sql(server, "UPDATE exact.server SET timeline = 0, replicated = true"); // After a failover.
      sql(server, "DELETE FROM exact.record WHERE path = 'raised'");
      String name = "new" + i;
      try (ElectionBackend node =
          Nodes.open("n1", Nodes.url(server), "user", "exact_node", "schema", "exact")) {
        awaitAnswer(
            i < 0,
            () -> {
              String created = write(node, name, 0, "1").toString();
              String replaced = "";
              if (created.startsWith("Committed") || created.startsWith("Conflict")) {
                long version =
                    Long.parseLong(
                        sql(
                            server,
                            "SELECT version FROM exact.record WHERE path LIKE '%/" + name + "'"));
                replaced = write(node, name, version, "2").toString();
              }
              return created + replaced;
            });
      }
    }
  }

  private interface Question {
    String ask() throws Exception;
  }

  private static void awaitAnswer(boolean isPermitted, Question question) throws Exception {
    String[] answer = {""};
    await("an answer of PostgreSQL")
        .until(() -> {
          answer[0] = question.ask();
          return !answer[0].contains("has not answered yet");
        });
    boolean isRefused =
        answer[0].contains("permission denied") || answer[0].contains("cannot raise");
    assertEquals(isPermitted, !isRefused, answer[0]);
  }

  private static void grant(String role, String schema, List<String> rights) throws Exception {
    for (String right : rights) {
      sql(server, "GRANT " + right.formatted(schema) + " TO " + role);
    }
  }

  private static void revoke(String role, String schema, List<String> rights, int which)
      throws Exception {
    if (which >= 0) {
      sql(server, "REVOKE " + rights.get(which).formatted(schema) + " FROM " + role);
    }
  }

  private static void paste(String message) throws Exception {
    String printed = (message + " Also check the settings.").replaceAll("\\R", " ");
    sql(server, Arrays.asList(printed.split("in the database: ", 2)).get(1));
  }
}
