package io.primacy.election.node.operate;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.election.node.config.CommandConfig;
import io.primacy.mysql.MysqlServer;
import io.primacy.postgres.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A command asks for a password only if one could get it into the database. */
@Tag("service")
@Timeout(300)
class PasswordPromptTest {

  @Test
  void postgresPromptsOnlyIfAPasswordCouldHelp() throws Exception {
    try (PostgresServer server = PostgresServer.start();
        Connection connection = DriverManager.getConnection(server.url());
        Statement sql = connection.createStatement()) {
      sql.execute("CREATE ROLE guarded LOGIN PASSWORD 'right'");
      try (ResultSet row = sql.executeQuery("SHOW hba_file")) {
        row.next();
        Path access = Path.of(row.getString(1));
        Files.writeString(
            access,
            "host all guarded all scram-sha-256\nhost all remote all reject\n"
                + Files.readString(access));
      }
      sql.execute("SELECT pg_reload_conf()");
      String address = "jdbc:postgresql://127.0.0.1:" + server.port();

      await().until(() -> asks(address + "/postgres?user=guarded"));
      assertThat(asks(server.url())).as("a trusted user").isFalse();
      assertThat(asks(address + "/postgres?user=remote")).as("a rejected address").isFalse();
      assertThat(asks(address + "/passwords?user=primacy")).as("a missing database").isFalse();
    }
  }

  @Test
  void mysqlPromptsOnlyIfAPasswordCouldHelp() throws Exception {
    try (MysqlServer server = MysqlServer.start();
        Connection connection = DriverManager.getConnection(server.administratorUrl());
        Statement sql = connection.createStatement()) {
      sql.execute("CREATE USER guarded@'127.0.0.1' IDENTIFIED BY 'right'");

      await().until(() -> asks(server.url().replace("user=primacy", "user=guarded")));
      assertThat(asks(server.url())).as("a user without a password").isFalse();
      assertThat(asks(server.administratorUrl().replace("/app?", "/passwords?")))
          .as("a missing database")
          .isFalse();
    }
  }

  private static boolean asks(String url) {
    return StoreOptions.requiresPassword(
        CommandConfig.of(StoreUrl.parse(url).keys(), InstalledBackends.providers()));
  }
}
