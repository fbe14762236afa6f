package io.primacy.lab.cluster;

import io.primacy.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;

/** One PostgreSQL server. */
public final class PostgresStore extends SingleServerStore {

  private static final String TIME_LIMITS = "&connectTimeout=1&socketTimeout=1";

  public PostgresStore() {
    super("postgres");
  }

  @Override
  public String title() {
    return "a PostgreSQL server";
  }

  @Override
  Installation install(Path directory, int port) throws IOException {
    return new Installation(
        PostgresServer.command(directory, port), PostgresServer.asOwnerOf(directory));
  }

  @Override
  boolean answers(int port) {
    try (Connection connection =
        DriverManager.getConnection(PostgresServer.url(port) + TIME_LIMITS)) {
      return connection.isValid(1);
    } catch (SQLException _) {
      return false;
    }
  }

  @Override
  Map<String, String> settings(String node, String address) {
    return Map.of("url", PostgresServer.url(0).replace("127.0.0.1:0", address));
  }
}
