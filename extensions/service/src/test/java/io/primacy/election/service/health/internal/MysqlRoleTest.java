package io.primacy.election.service.health.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.service.health.DatabaseConfig;
import io.primacy.election.service.health.DatabaseConfig.Role;
import io.primacy.election.service.health.JdbcAccess;
import io.primacy.mysql.MysqlServer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Roles of real MariaDB servers, with the drivers of both databases. */
@Timeout(300)
@Tag("service")
class MysqlRoleTest {

  private static final Duration LIMIT = Duration.ofMinutes(1);

  @Test
  void theServerThatAcceptsWritesIsThePrimary() throws Exception {
    try (MysqlServer first = MysqlServer.start();
        MysqlServer second = first.replica()) {
      assertRoles(first, Role.PRIMARY, second, Role.STANDBY);

      setReadOnly(first, true); // As before a planned switch.
      assertRoles(first, Role.STANDBY, second, Role.STANDBY);

      setReadOnly(second, false);
      assertRoles(first, Role.STANDBY, second, Role.PRIMARY);

      second.crash();
      SQLException lost = assertThrows(SQLException.class, () -> server(second.url()).role(LIMIT));
      assertThat(lost.getMessage()).contains("refused");
    }
  }

  @Test
  void aServerThatAcceptsButNeverRespondsTimesOut() throws Exception {
    try (ServerSocket deaf = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      for (String driver : List.of("mariadb", "mysql")) {
        String url = "jdbc:" + driver + "://127.0.0.1:" + deaf.getLocalPort() + "/x?user=u";
        long began = System.nanoTime();

        assertThrows(SQLException.class, () -> server(url).role(Duration.ofMillis(500)));

        long took = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began);
        assertThat(took).isLessThan(20);
      }
    }
  }

  private static void assertRoles(MysqlServer first, Role one, MysqlServer second, Role other)
      throws Exception {
    assertEquals(one, server(first.url()).role(LIMIT));
    assertEquals(one, server(first.mysqlUrl()).role(LIMIT));
    assertEquals(other, server(second.url()).role(LIMIT));
    assertEquals(other, server(second.mysqlUrl()).role(LIMIT));
  }

  private static DatabaseConfig.RoleQuery server(String url) {
    return new DatabaseConfig.Mysql(
        new JdbcAccess(url, Optional.empty(), Optional.empty(), Map.of()));
  }

  private static void setReadOnly(MysqlServer server, boolean value) throws SQLException {
    try (Connection connection = DriverManager.getConnection(server.administratorUrl());
        Statement statement = connection.createStatement()) {
      statement.execute("set global read_only = " + value);
    }
  }
}
