package io.primacy.election.service.health.internal;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.service.health.DatabaseConfig;
import io.primacy.election.service.health.JdbcAccess;
import io.primacy.postgres.PostgresServer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Roles of real PostgreSQL servers: one, and another that follows it by streaming. */
@Timeout(300)
@Tag("service")
class PostgresqlRoleTest {

  private static final Duration LIMIT = Duration.ofMinutes(1);

  @AutoClose private static final PostgresServer primary = PostgresServer.start();

  @Test
  void aReadOnlyPrimaryDoesNotCountAsPrimaryUntilItIsWritableAgain() throws Exception {
    DatabaseConfig.RoleQuery server = server(primary.url());
    assertEquals(DatabaseConfig.Role.PRIMARY, server.role(LIMIT));

    run(primary, "alter system set default_transaction_read_only = on");
    run(primary, "select pg_reload_conf()");
    awaitRole(server, DatabaseConfig.Role.STANDBY);

    run(primary, "set default_transaction_read_only = off; alter system reset all");
    run(primary, "select pg_reload_conf()");
    awaitRole(server, DatabaseConfig.Role.PRIMARY);
  }

  @Test
  void aServerIsReportedAsAStandbyUntilItIsPromoted() throws Exception {
    try (PostgresServer standby = primary.standby()) {
      assertEquals(DatabaseConfig.Role.STANDBY, server(standby.url()).role(LIMIT));

      run(standby, "select pg_promote()");

      awaitRole(server(standby.url()), DatabaseConfig.Role.PRIMARY);
    }
  }

  @Test
  void aRefusedLoginIsReportedWithoutThePassword() {
    JdbcAccess access =
        new JdbcAccess(
            primary.url().replace("user=primacy", "user=nobody-s3cret"),
            Optional.empty(),
            Optional.of("s3cret"),
            Map.of());

    SQLException refused =
        assertThrows(SQLException.class, () -> new DatabaseConfig.Postgresql(access).role(LIMIT));

    assertThat(refused.getMessage()).contains("role \"nobody-***\" does not exist");
    assertThat(refused.toString()).doesNotContain("s3cret");
    assertThat(access.toString()).doesNotContain("s3cret");
  }

  @Test
  void aServerThatAcceptsButNeverRespondsTimesOut() throws Exception {
    try (ServerSocket deaf = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      String url = "jdbc:postgresql://127.0.0.1:" + deaf.getLocalPort() + "/x?user=u";
      long began = System.nanoTime();

      assertThrows(SQLException.class, () -> server(url).role(Duration.ofMillis(500)));

      long took = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began);
      assertThat(took).isLessThan(20);
    }
  }

  private static DatabaseConfig.RoleQuery server(String url) {
    return new DatabaseConfig.Postgresql(
        new JdbcAccess(url, Optional.empty(), Optional.empty(), Map.of()));
  }

  private static void awaitRole(DatabaseConfig.RoleQuery server, DatabaseConfig.Role role)
      throws Exception {
    await().until(() -> server.role(LIMIT), role::equals);
  }

  private static void run(PostgresServer server, String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(server.url());
        Statement statement = connection.createStatement()) {
      for (String each : sql.split(";", -1)) {
        statement.execute(each);
      }
    }
  }
}
