package io.primacy.election.postgres;

import static io.primacy.election.postgres.Nodes.sql;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.zaxxer.hikari.HikariDataSource;
import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Settings;
import io.primacy.postgres.PostgresServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Tests how Primacy determines the application's schema. */
final class ApplicationSchemaTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "\"$user\", public | app | public | app/public",
        "\"$user\", public | app | app | app",
        "north | app | | north",
        "north, public | app | public | north",
        "North | app | north | north",
        "\"North, \"\"old\"\"\", public | app | public | North, \"old\"",
        "\"$user\", north | app | north | app/north",
        "\"$user\" | app | app | app",
        "\"$user\" | app | | ",
        "`` | app | | "
      })
  void theFirstSchemaOfTheSearchPathCounts(
      String searchPath, String user, String current, String expected) {
    assertEquals(
        expected == null ? Set.of() : Set.of(expected.split("/", -1)),
        ApplicationSchema.possibleSchemas(searchPath, user, current));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "SET search_path TO North, public | north",
        "set session search_path='north'; SET role x | north",
        "SET search_path = \"North\" | North",
        "SET SCHEMA 'north' | north",
        "SET search_path TO \"$user\" | ",
        "SELECT 1 | "
      })
  void aStatementOfThePoolCanSetTheSchema(String sql, String expected) {
    assertEquals(Optional.ofNullable(expected), ApplicationSchema.setBy(sql));
  }

  /** Has the methods of HikariCP. */
  public static final class Pool extends PGSimpleDataSource {

    private static final long serialVersionUID = 1L;

    public String getSchema() {
      return "west";
    }
  }

  @Test
  @Tag("service")
  void theSchemaComesFromTheUrlThePoolOrTheRole() throws Exception {
    try (PostgresServer server = PostgresServer.start()) {
      sql(server, "CREATE ROLE app LOGIN");
      sql(server, "CREATE SCHEMA primacy AUTHORIZATION app");
      String url = Nodes.url(server);
      assertEquals(Set.of("app", "public"), schemas(source(new PGSimpleDataSource(), url)));
      sql(server, "ALTER ROLE app SET search_path = south");
      assertEquals(Set.of("south"), schemas(source(new PGSimpleDataSource(), url)));
      String north = url + "?currentSchema=north";
      assertEquals(Set.of("north"), schemas(source(new PGSimpleDataSource(), north)));
      assertEquals(Set.of("west"), schemas(source(new Pool(), north)));
      // A node without a data source has only its own role.
      assertEquals(Set.of("south"), schemas(new PostgresProvider(), Map.of("url", url)));
      assertEquals(Set.of("north"), schemas(new PostgresProvider(), Map.of("url", north)));
      awaitSchema("south", PostgresProvider.beside(Optional::empty), Map.of("url", url));
      // The tables of Primacy say nothing about those of the application.
      sql(server, "ALTER ROLE app SET search_path = primacy");
      assertEquals(Set.of(), schemas(new PostgresProvider(), Map.of("url", url)));
    }
  }

  @Test
  @Tag("service")
  void nodesOfTwoCustomersWithoutADataSourceAreReported() throws Exception {
    try (PostgresServer server = PostgresServer.start()) {
      sql(server, "CREATE ROLE north LOGIN SUPERUSER");
      sql(server, "CREATE ROLE south LOGIN SUPERUSER");
      sql(server, "ALTER ROLE north SET search_path = north");
      sql(server, "ALTER DATABASE postgres SET search_path = south");
      try (Elections north = portal(server, "north")) {
        north.election("ledger").awaitLeadership(Duration.ofMinutes(1));
        try (Elections south = portal(server, "south")) {
          await("a report").until(() -> south.session().detail().contains("does not campaign"));
          String report = south.session().detail();
          assertThat(report).contains("belongs to \"portal\" (schema \"north\")");
          assertThat(report).contains("this node to \"portal\" (schema \"south\")");
        }
      }
    }
  }

  private static Elections portal(PostgresServer server, String role) {
    Elections node =
        Elections.open(
            ElectionsConfig.builder()
                .application("portal")
                .lease(Duration.ofSeconds(4))
                .provider(new PostgresProvider())
                .set("election.postgres.url", Nodes.url(server))
                .set("election.postgres.user", role)
                .build());
    node.election("ledger").campaign(Candidacy.plain(), Contender.withoutWork());
    return node;
  }

  @Test
  @Tag("service")
  void theApplicationIsAskedIfPrimacyHasAnotherLogin() throws Exception {
    try (PostgresServer server = PostgresServer.start()) {
      sql(server, "CREATE ROLE app LOGIN");
      sql(server, "ALTER ROLE app SET search_path = south");
      sql(server, "CREATE ROLE elector LOGIN");
      sql(server, "ALTER ROLE elector SET search_path = primacy");
      sql(server, "CREATE SCHEMA primacy AUTHORIZATION elector");
      String url = Nodes.url(server);
      Map<String, String> own = Map.of("user", "elector");
      Map<String, String> ownUrl = Map.of("user", "elector", "url", url);
      for (String schema : List.of("south", "north", "west")) {
        DataSource application =
            schema.equals("west")
                ? pool(url)
                : source(
                    new PGSimpleDataSource(),
                    schema.equals("north") ? url + "?currentSchema=north" : url);
        awaitSchema(schema, new PostgresProvider(application), own);
        awaitSchema(schema, PostgresProvider.beside(() -> Optional.of(application)), ownUrl);
      }
      assertEquals(Set.of(), schemas(PostgresProvider.beside(Optional::empty), ownUrl));
    }
  }

  private static DataSource pool(String url) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    pool.setUsername("app");
    pool.setSchema("west");
    return pool;
  }

  private static DataSource source(PGSimpleDataSource source, String url) {
    source.setUrl(url);
    source.setUser("app");
    return source;
  }

  private static Set<String> schemas(DataSource application) throws Exception {
    return schemas(new PostgresProvider(application), Map.of());
  }

  private static Set<String> schemas(PostgresProvider provider, Map<String, String> settings)
      throws Exception {
    try (ElectionBackend backend = open(provider, settings)) {
      await("an answer").until(() -> Nodes.read(backend, "none").equals("nothing"));
      return backend.applicationSchemas();
    }
  }

  private static void awaitSchema(
      String schema, PostgresProvider provider, Map<String, String> settings) throws Exception {
    try (ElectionBackend backend = open(provider, settings)) {
      await(schema).until(() -> backend.applicationSchemas().equals(Set.of(schema)));
    }
  }

  private static ElectionBackend open(PostgresProvider provider, Map<String, String> settings) {
    Map<String, String> raw = new HashMap<>(settings);
    if (!raw.isEmpty()) {
      raw.putIfAbsent("user", "app");
    }
    Settings checked =
        Settings.check("election.postgres.", provider.settings(), raw, new ArrayList<>());
    return provider.open(
        new BackendContext(
            "test",
            "n1",
            checked,
            Nodes.CALL_TIMEOUT,
            Nodes.CALL_TIMEOUT.multipliedBy(4),
            Environment.system(),
            false));
  }
}
