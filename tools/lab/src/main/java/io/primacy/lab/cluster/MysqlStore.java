package io.primacy.lab.cluster;

import io.primacy.mysql.MysqlServer;
import io.primacy.testing.Platform;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One MariaDB server. */
public final class MysqlStore extends SingleServerStore {

  private static final String TIME_LIMITS = "&connectTimeout=1000&socketTimeout=1000";

  public MysqlStore() {
    super("mysql");
  }

  @Override
  public Optional<String> missing() {
    return MysqlServer.missing().map(Platform::reason);
  }

  @Override
  public String title() {
    return "a MariaDB server";
  }

  @Override
  Installation install(Path directory, int port) throws IOException {
    return new Installation(MysqlServer.command(directory, port), List.of());
  }

  @Override
  boolean answers(int port) {
    try (Connection connection = DriverManager.getConnection(MysqlServer.url(port) + TIME_LIMITS)) {
      return connection.isValid(1);
    } catch (SQLException _) {
      return false;
    }
  }

  @Override
  Map<String, String> settings(String node, String address) {
    return Map.of("url", "jdbc:mariadb://" + address + "/app?sslMode=disable", "user", "primacy");
  }
}
