package io.primacy.spring.internal.locks;

import io.primacy.election.spi.jdbc.ApplicationDataSource;
import io.primacy.election.spi.jdbc.JdbcLogin;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import javax.sql.DataSource;

/**
 * Opens direct (unpooled) connections with a pool's URL and credentials, so that {@link
 * LockEntries} can reach the fence table even if the pool is exhausted. Each connection is verified
 * to use the same database, schema and role as the pool.
 */
final class DirectConnections {

  /** Makes {@link ApplicationDataSource}, which reads the pool's login, accept every JDBC URL. */
  private static final ApplicationDataSource.Kind ANY_DATABASE =
      new ApplicationDataSource.Kind(
          "a database", "", url -> true, List.of(), type -> Optional.empty());

  /** Must be shorter than the time that other threads wait while this thread enters the fence. */
  private static final int CONNECT_TIMEOUT_SECONDS = 2;

  private static final int SOCKET_TIMEOUT_MILLIS = 30_000;

  /*
   * These queries return a fingerprint that must be equal on pooled and direct connections: the
   * user, the database, and whether the server is a replica or read-only. PostgreSQL's also covers
   * the fence table and the commit durability.
   */
  private static final String POSTGRES_IDENTITY =
      "select row(current_user, current_database(), to_regclass('primacy_fence')::oid,"
          + " pg_is_in_recovery(), current_setting('synchronous_commit'))::text";
  private static final String MYSQL_IDENTITY =
      "select concat_ws(' ', current_user(), database(), @@read_only)";

  private final ApplicationDataSource settings;
  private final String loginUrl;

  /* What a pooled connection reports, for comparison with other connections. */
  private final boolean isPostgres;
  private final String url;
  private final String schema;
  private final String identity;

  private DirectConnections(DataSource pool, Connection pooled) throws SQLException {
    settings = new ApplicationDataSource(pool, ANY_DATABASE);
    loginUrl = settings.login().url();
    isPostgres = isPostgres(pooled);
    url = String.valueOf(pooled.getMetaData().getURL());
    schema = schemaOf(pooled);
    identity = identityOf(pooled);
  }

  /**
   * Returns an instance for a pool, or empty if the pool's URL and credentials lead to another
   * server, table or role.
   */
  static Optional<DirectConnections> forPool(DataSource pool) throws SQLException {
    try (Connection pooled = pool.getConnection()) {
      boolean autoCommit = pooled.getAutoCommit();
      pooled.setAutoCommit(false);
      try {
        DirectConnections candidate = new DirectConnections(pool, pooled);
        try (Connection direct = candidate.open().orElse(null)) {
          return direct != null && candidate.reachSameServer(pooled, direct)
              ? Optional.of(candidate)
              : Optional.empty();
        }
      } finally {
        pooled.commit(); // A rollback could undo the schema that the pool has just set.
        pooled.setAutoCommit(autoCommit);
      }
    }
  }

  /**
   * Returns whether both connections reach the same server, by taking an advisory lock on one and
   * testing it on the other. A copy of the database would have the same names and ids, but not the
   * same locks.
   */
  private boolean reachSameServer(Connection pooled, Connection direct) throws SQLException {
    long key = ThreadLocalRandom.current().nextLong();
    if (isPostgres) {
      String lockSql = "select pg_try_advisory_xact_lock(?)::int";
      return queryString(pooled, lockSql, key).equals("1")
          && queryString(direct, lockSql, key).equals("0");
    }
    String name = "primacy." + key;
    return queryString(direct, "select get_lock(?, 0)", name).equals("1")
        && queryString(pooled, "select is_free_lock(?)", name).equals("0");
  }

  /**
   * Opens a connection to the caller's database. Returns empty if the caller was routed to a
   * different URL or schema, or if the pool has been reconfigured.
   */
  Optional<Connection> openFor(Connection caller) throws SQLException {
    return url.equals(caller.getMetaData().getURL()) && schema.equals(schemaOf(caller))
        ? open()
        : Optional.empty();
  }

  private Optional<Connection> open() throws SQLException {
    JdbcLogin login = settings.login();
    if (!login.url().equals(loginUrl)) {
      return Optional.empty();
    }
    // PostgreSQL's driver expects seconds, whereas those of MySQL and MariaDB expect milliseconds.
    int connectTimeout = isPostgres ? CONNECT_TIMEOUT_SECONDS : CONNECT_TIMEOUT_SECONDS * 1000;
    int socketTimeout = isPostgres ? SOCKET_TIMEOUT_MILLIS / 1000 : SOCKET_TIMEOUT_MILLIS;
    login.options().putIfAbsent("connectTimeout", String.valueOf(connectTimeout));
    login.options().putIfAbsent("socketTimeout", String.valueOf(socketTimeout));
    Connection direct = DriverManager.getConnection(login.url(), login.options());
    boolean isSame = false;
    try {
      if (!isPostgres) {
        direct.setCatalog(schema);
      } else if (!schema.equals(schemaOf(direct))) {
        queryString(direct, "select set_config('search_path', ?, false)", schema);
      }
      isSame = identity.equals(identityOf(direct));
      return isSame ? Optional.of(direct) : Optional.empty();
    } finally {
      if (!isSame) {
        direct.close();
      }
    }
  }

  /*
   * This also runs in the caller's transaction, so it uses statements that take no snapshot. A
   * snapshot from before the fence is entered could miss the previous lock holder's last writes.
   */
  private static String schemaOf(Connection connection) throws SQLException {
    return queryString(
        connection, isPostgres(connection) ? "show search_path" : "select database()");
  }

  private static String identityOf(Connection connection) throws SQLException {
    return queryString(connection, isPostgres(connection) ? POSTGRES_IDENTITY : MYSQL_IDENTITY);
  }

  private static boolean isPostgres(Connection connection) throws SQLException {
    return "PostgreSQL".equals(connection.getMetaData().getDatabaseProductName());
  }

  private static String queryString(Connection connection, String sql, Object... arguments)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < arguments.length; i++) {
        statement.setObject(i + 1, arguments[i]);
      }
      try (ResultSet rows = statement.executeQuery()) {
        return rows.next() ? String.valueOf(rows.getString(1)) : "";
      }
    }
  }
}
