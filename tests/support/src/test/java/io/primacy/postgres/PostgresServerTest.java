package io.primacy.postgres;

import static io.primacy.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.testing.JavaCommand;
import java.io.BufferedReader;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("service")
class PostgresServerTest {

  @Test
  void aServerKeepsItsDataAfterACrashAndStopsWhenClosed() throws Exception {
    PostgresServer server = PostgresServer.start();
    try (server) {
      run(server.url(), "create table word (w text)");
      run(server.url(), "insert into word values ('kept')");
      server.crash();
      assertThrows(SQLException.class, () -> run(server.url(), "select 1"));
      server.restart();
      try (Connection connection = server.dataSource().getConnection();
          Statement statement = connection.createStatement();
          ResultSet rows = statement.executeQuery("select w from word")) {
        assertTrue(rows.next());
        assertEquals("kept", rows.getString(1));
      }
      assertEquals("on", setting(server, "fsync"));
      assertEquals("on", setting(server, "synchronous_commit"));
    }
    assertThrows(SQLException.class, () -> run(server.url(), "select 1"));
  }

  @Test
  void aStandbyReplicatesAndCanBePromoted() throws Exception {
    try (PostgresServer primary = PostgresServer.start();
        PostgresServer standby = primary.standby()) {
      run(primary.url(), "create table word (w text)");
      await()
          .atMost(Duration.ofSeconds(30))
          .until(() -> succeeds(standby.url(), "select * from word"));
      assertThrows(SQLException.class, () -> run(standby.url(), "insert into word values ('no')"));
      primary.crash();
      run(standby.url(), "select pg_promote()");
      run(standby.url(), "insert into word values ('yes')");
    }
  }

  @Test
  void eachServerHasItsOwnSystemIdentifier() throws Exception {
    String query = "select system_identifier from pg_control_system()";
    try (PostgresServer one = PostgresServer.start();
        PostgresServer other = PostgresServer.start()) {
      assertNotEquals(first(one, query), first(other, query));
    }
  }

  private static boolean succeeds(String url, String sql) {
    try {
      run(url, sql);
      return true;
    } catch (SQLException notYet) {
      return false;
    }
  }

  @Test
  void aServerStopsWhenItsProcessIsKilled() throws Exception {
    Process process =
        JavaCommand.of(Starter.class)
            .toProcessBuilder()
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try (BufferedReader output = process.inputReader()) {
      String url = output.readLine();
      Path data = Path.of(output.readLine());
      run(url, "select 1");
      assertTrue(data.toFile().exists());
      process.destroyForcibly().waitFor();
      await(data + " is deleted")
          .atMost(Duration.ofSeconds(30))
          .until(() -> !data.toFile().exists());
      assertThrows(SQLException.class, () -> run(url, "select 1"));
    } finally {
      process.destroyForcibly();
    }
  }

  static final class Starter {
    private Starter() {}

    @SuppressWarnings("resource") // The test kills this process.
    public static void main(String[] arguments) throws Exception {
      PostgresServer server = PostgresServer.start();
      System.out.println(server.url());
      System.out.println(setting(server, "data_directory"));
      TimeUnit.HOURS.sleep(1);
    }
  }

  private static String setting(PostgresServer server, String name) throws SQLException {
    return first(server, "show " + name);
  }

  private static String first(PostgresServer server, String query) throws SQLException {
    try (Connection connection = server.dataSource().getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      assertTrue(rows.next());
      return rows.getString(1);
    }
  }

  private static void run(String url, String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }
}
