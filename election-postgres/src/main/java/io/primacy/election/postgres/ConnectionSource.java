package io.primacy.election.postgres;

import io.primacy.election.jdbc.FailoverAdvice;
import io.primacy.election.jdbc.Primary;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.StoreRecovery.Policy;
import io.primacy.election.spi.jdbc.ConnectionName;
import io.primacy.election.spi.jdbc.JdbcLogin;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** Opens the connections of one {@link PostgresBackend} to the primary server. */
final class ConnectionSource {

  private final BackendContext context;
  private final Supplier<JdbcLogin> login;
  private final String schema;
  private final boolean trustsStorage;
  private final ConnectionName name;
  private volatile Set<String> schemasAtLogin = Set.of();

  /**
   * Creates a source, without connecting.
   *
   * @param login returns a new object with the URL, the credentials and the TLS options
   * @param schema the schema that contains Primacy's tables
   */
  ConnectionSource(
      BackendContext context, Supplier<JdbcLogin> login, String schema, boolean trustsStorage) {
    this.context = context;
    this.login = login;
    this.schema = schema;
    this.trustsStorage = trustsStorage;
    this.name = ConnectionName.of(context);
  }

  /** Returns whether the underlying storage keeps every commit, so that a failover loses none. */
  boolean trustsStorage() {
    return trustsStorage;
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
        new PostgresServerSql(name, purpose, schema, trustsStorage, timeout), login, timeout);
  }

  Policy policy() {
    return context.settings().get(Policy.SETTING);
  }

  String failoverAdvice() {
    return FailoverAdvice.of("postgres", context, primary("requests"));
  }

  /** Returns the other servers in the URL that accept writes. */
  List<String> otherWritableServers(PostgresConnection database) throws SQLException {
    // The check gets only a quarter of the call timeout, because an unresponsive host may already
    // have delayed the connection, and the whole call must not time out.
    return primary("survey").writableBeside(database, context.callTimeout().dividedBy(4));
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
