package io.primacy.election.postgres;

import io.primacy.election.spi.jdbc.ApplicationDataSource;
import io.primacy.election.spi.jdbc.JdbcLogin;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.sql.DataSource;
import org.postgresql.PGProperty;
import org.postgresql.ds.PGSimpleDataSource;

/** Extracts the login and the schema from the application's own {@link DataSource}. */
final class ApplicationDatabase {

  // The names under which connection pools expose these settings. They are called by reflection.
  private static final String[] SCHEMA_GETTERS = {"getSchema", "getDefaultSchema"};
  private static final String[] INIT_SQL_GETTERS = {"getConnectionInitSql", "getInitSQL"};

  private static final ApplicationDataSource.Kind POSTGRES =
      new ApplicationDataSource.Kind(
          "a PostgreSQL database",
          "primacy.election.postgres.url",
          Login::isSupportedUrl,
          List.of("org.postgresql.ds.common.BaseDataSource"),
          type ->
              type.startsWith("org.postgresql.ds.")
                  ? Optional.of(new PGSimpleDataSource())
                  : Optional.empty());

  private final ApplicationDataSource source;

  /**
   * Wraps the application's data source.
   *
   * @throws IllegalArgumentException if the data source does not contain the URL of a PostgreSQL
   *     database
   */
  ApplicationDatabase(DataSource source) {
    this.source = new ApplicationDataSource(source, POSTGRES);
  }

  /**
   * Returns the application's login. Rereads the data source each time, because the application may
   * change its password.
   */
  JdbcLogin login() {
    return source.login();
  }

  /** Returns the schema that a pool sets on each connection, if the pool exposes it. */
  Optional<String> schema() {
    for (DataSource level : source.levels()) {
      Optional<String> name = ApplicationDataSource.find(String.class, level, SCHEMA_GETTERS);
      Optional<String> sql = ApplicationDataSource.find(String.class, level, INIT_SQL_GETTERS);
      if (name.isPresent() || sql.isPresent()) {
        return name.or(() -> sql.flatMap(ApplicationSchema::setBy));
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the schemas that the application may use. Unless the pool sets a schema, this queries
   * the application's database with the application's login.
   *
   * @param timeout the timeout for each wait for the server; rounded up to at least one second
   */
  Set<String> querySchemas(Duration timeout) throws SQLException {
    Optional<String> poolSchema = schema();
    if (poolSchema.isPresent()) {
      return Set.of(poolSchema.get());
    }
    String seconds = Long.toString(Math.max(1, timeout.toSeconds()));
    JdbcLogin login =
        login()
            .with(PGProperty.APPLICATION_NAME.getName(), "primacy schema")
            .with(PGProperty.CONNECT_TIMEOUT.getName(), seconds)
            .with(PGProperty.SOCKET_TIMEOUT.getName(), seconds);
    try (Connection connection = Login.open(login);
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SELECT " + ApplicationSchema.COLUMNS)) {
      row.next();
      return ApplicationSchema.possibleSchemas(
          row.getString(1), row.getString(2), row.getString(3));
    }
  }
}
