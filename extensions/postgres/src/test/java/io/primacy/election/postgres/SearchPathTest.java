package io.primacy.election.postgres;

import static io.primacy.election.postgres.Nodes.committed;
import static io.primacy.election.postgres.Nodes.sql;
import static io.primacy.election.postgres.Nodes.write;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The application's role has the same name as Primacy's schema. */
@Tag("service")
final class SearchPathTest {

  @AutoClose private static final PostgresServer server = PostgresServer.start();

  private final String role = "app" + System.nanoTime();

  @BeforeEach
  void createRole() throws Exception {
    sql(
        server,
        """
        DROP TABLE IF EXISTS public.starts; CREATE ROLE %1$s LOGIN;
        GRANT CREATE ON DATABASE postgres TO %1$s; GRANT CREATE ON SCHEMA public TO %1$s
        """
            .formatted(role));
  }

  @Test
  void theApplicationKeepsItsTables() throws Exception {
    startApplication();

    assertThat(startNode()).isEmpty();

    assertThat(startApplication()).isEqualTo(2);
  }

  @Test
  void theSqlForAnAdministratorKeepsTheApplicationsTablesVisible() throws Exception {
    startApplication();
    sql(server, "REVOKE CREATE ON DATABASE postgres FROM " + role);

    try (ElectionBackend node = Nodes.open("n1", Nodes.url(server), "user", role, "schema", role)) {
      paste(await("advice").until(() -> Nodes.read(node, "a"), text -> text.contains("GRANT")));
    }

    assertThat(startNode()).isEmpty();
    assertThat(startApplication()).isEqualTo(2);
  }

  @Test
  void anApplicationWhoseTablesAreInPrimacysSchemaIsLeftAlone() throws Exception {
    startNode();
    startApplication();

    assertThat(startNode()).isEmpty();

    assertThat(startApplication()).isEqualTo(2);
    assertThat(sql(server, "SELECT count(*) FROM " + role + ".starts")).isEqualTo("2");
  }

  @Test
  void anExistingInstallationIsWarnedBeforeATableIsHidden() throws Exception {
    startApplication();
    startNode();
    sql(server, "ALTER ROLE " + role + " IN DATABASE postgres RESET search_path");

    List<String> warnings = startNode();
    assertThat(warnings).hasSize(1);
    paste(warnings.get(0));

    assertThat(startNode()).isEmpty();
    assertThat(startApplication()).isEqualTo(2);
  }

  @Test
  void aTableThatIsAlreadyHiddenIsNamedAndNotSwitchedBack() throws Exception {
    startApplication();
    sql(server, "CREATE SCHEMA AUTHORIZATION " + role);
    startApplication();
    startApplication();

    assertThat(startNode()).singleElement().asString().contains("public.starts", "twice");

    assertThat(startApplication()).isEqualTo(3);
  }

  /** Returns the node's warnings. */
  private List<String> startNode() throws Exception {
    try (ElectionBackend node =
        Nodes.connected("n1", Nodes.url(server), "user", role, "schema", role)) {
      committed(write(node, "e" + System.nanoTime(), 0, "1"));
      return Nodes.get(node.warnings("n1"));
    }
  }

  /** Returns the number of starts that the application finds in its table. */
  private int startApplication() throws SQLException {
    try (Connection connection = DriverManager.getConnection(Nodes.url(server), role, "");
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE TABLE IF NOT EXISTS starts (); INSERT INTO starts DEFAULT VALUES");
      try (ResultSet rows = statement.executeQuery("SELECT count(*) FROM starts")) {
        rows.next();
        return rows.getInt(1);
      }
    }
  }

  private static void paste(String message) throws SQLException {
    sql(server, message.split("in the database:", 2)[1]);
  }
}
