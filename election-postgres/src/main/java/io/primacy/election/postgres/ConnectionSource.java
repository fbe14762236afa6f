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

/** Opens the connections of one backend. */
final class ConnectionSource {

  private final BackendContext context;
  private final Supplier<JdbcLogin> login;
  private final String schema;
  private final boolean isManaged;
  private final ConnectionName name;
  private volatile Set<String> schemasAtLogin = Set.of();

  /**
   * @param login returns a new object with the URL, the credentials and the TLS options
   * @param schema the schema that contains Primacy's tables
   */
  ConnectionSource(
      BackendContext context, Supplier<JdbcLogin> login, String schema, boolean isManaged) {
    this.context = context;
    this.login = login;
    this.schema = schema;
    this.isManaged = isManaged;
    this.name = ConnectionName.of(context);
  }

  /** Whether the underlying storage keeps every commit, so that a failover loses none. */
  boolean isManaged() {
    return isManaged;
  }

  /**
   * @param purpose distinguishes the connections of one backend for administrators
   */
  Primary<PostgresConnection> primary(String purpose) {
    Duration limit = context.callTimeout();
    return new Primary<>(
        new PostgresServerSql(name, purpose, schema, isManaged, limit), login, limit);
  }

  Policy policy() {
    return context.settings().get(Policy.SETTING);
  }

  String failoverAdvice() {
    return FailoverAdvice.of("postgres", context, primary("requests"));
  }

  /** The other servers in the URL that accept writes. */
  List<String> writableBeside(PostgresConnection database) throws SQLException {
    // A silent host may have delayed the connection as long, and the call must not time out.
    return primary("survey").writableBeside(database, context.callTimeout().dividedBy(4));
  }

  PostgresConnection open(String purpose) throws SQLException {
    PostgresConnection database = primary(purpose).open();
    opened(database);
    return database;
  }

  void opened(PostgresConnection database) {
    schemasAtLogin = database.schemasAtLogin();
  }

  /** The schemas that the last connection had at login; see {@link ApplicationSchema#possible}. */
  Set<String> schemasAtLogin() {
    return schemasAtLogin;
  }
}
