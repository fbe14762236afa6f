package io.primacy.election.postgres;

import io.primacy.election.jdbc.internal.FailoverAdvice;
import io.primacy.election.jdbc.internal.Primary;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.jdbc.ConnectionName;
import io.primacy.election.spi.jdbc.JdbcLogin;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import java.util.function.Supplier;

/** Opens the connections of one {@link PostgresBackend} to the primary server. */
final class ConnectionSource {

  private final BackendContext context;
  private final Supplier<JdbcLogin> login;
  private final String schema;
  private final StorageRules storage;
  private final ConnectionName name;
  private volatile Set<String> schemasAtLogin = Set.of();

  /**
   * Creates a source, without connecting.
   *
   * @param login returns a new object with the URL, the credentials and the TLS options
   * @param schema the schema that contains Primacy's tables
   */
  ConnectionSource(
      BackendContext context, Supplier<JdbcLogin> login, String schema, StorageRules storage) {
    this.context = context;
    this.login = login;
    this.schema = schema;
    this.storage = storage;
    this.name = ConnectionName.of(context);
  }

  StorageRules storage() {
    return storage;
  }

  /**
   * Returns a helper that finds the primary among the servers in the URL and connects to it.
   *
   * @param purpose becomes part of the connection's {@code application_name}, so that
   *     administrators can tell the connections apart
   */
  Primary<PostgresConnection> primary(String purpose) {
    Duration timeout = context.callTimeout();
    return new Primary<>(
        new PostgresServerSql(name, purpose, schema, storage.trustsStorage(), timeout),
        login,
        timeout);
  }

  String failoverAdvice() {
    return FailoverAdvice.of("postgres", context, primary("requests"));
  }

  PostgresConnection open(String purpose) throws SQLException {
    PostgresConnection database = primary(purpose).open();
    rememberSchemas(database);
    return database;
  }

  void rememberSchemas(PostgresConnection database) {
    schemasAtLogin = database.schemasAtLogin();
  }

  /**
   * Returns the schemas that the last connection had at login; see {@link
   * ApplicationSchema#possibleSchemas}.
   */
  Set<String> schemasAtLogin() {
    return schemasAtLogin;
  }
}
