package io.primacy.mysql;

import static io.primacy.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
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
@NeedsMysql
class MysqlServerTest {

  @Test
  void aServerKeepsItsDataAfterACrashAndStopsWhenClosed() throws Exception {
    MysqlServer server = MysqlServer.start();
    try (server) {
      run(server.url(), "create table word (w text)");
      run(server.mysqlUrl(), "insert into word values ('kept')");
      server.crash();
      assertThrows(SQLException.class, () -> run(server.url(), "select 1"));
      server.restart();
      assertEquals("kept", first(server.url(), "select w from word"));
      assertEquals("1", first(server.url(), "select @@innodb_flush_log_at_trx_commit"));
      assertEquals("1", first(server.url(), "select @@log_bin and @@sync_binlog"));
      assertThrows(SQLException.class, () -> run(server.url(), "create user other"));
      run(server.administratorUrl(), "create user other");
    }
    assertThrows(SQLException.class, () -> run(server.url(), "select 1"));
  }

  @Test
  void aReplicaFollowsAndCanBePromoted() throws Exception {
    try (MysqlServer primary = MysqlServer.start();
        MysqlServer replica = primary.replica("--skip-log-bin")) {
      assertEquals("0", first(replica.url(), "select @@log_bin"));
      run(primary.url(), "create table word (w text)");
      await()
          .atMost(Duration.ofSeconds(30))
          .until(() -> succeeds(replica.url(), "select * from word"));
      assertThrows(SQLException.class, () -> run(replica.url(), "insert into word values ('no')"));
      primary.crash();
      run(replica.administratorUrl(), "stop replica");
      run(replica.administratorUrl(), "set global read_only = 0");
      run(replica.url(), "insert into word values ('yes')");
    }
  }

  @Test
  void aServerStopsWhenItsProcessIsKilled() throws Exception {
    Process process =
        JavaCommand.of(Starter.class)
            .options("-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir"))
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
      MysqlServer server = MysqlServer.start();
      System.out.println(server.url());
      System.out.println(first(server.url(), "select @@datadir"));
      TimeUnit.HOURS.sleep(1);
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

  private static String first(String url, String query) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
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
