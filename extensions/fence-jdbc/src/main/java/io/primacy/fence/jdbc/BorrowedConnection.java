package io.primacy.fence.jdbc;

import io.primacy.election.spi.jdbc.MysqlDurability;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * An application connection to MySQL or MariaDB that the fence has borrowed for autocommit
 * statements, so that no lock is left if this process freezes. The statements have a lock timeout,
 * but no statement timeout. The connection may belong to a pool, so {@link #close} restores its
 * settings.
 */
final class BorrowedConnection implements AutoCloseable {

  /** The server measures waits in seconds. */
  static final Duration MIN_WAIT = Duration.ofSeconds(1);

  private static final String WAIT_TIMEOUT_SUFFIX = "wait_timeout";
  private static final String AUTOCOMMIT = "autocommit";

  /*
   * The settings that this class changes. The statement timeout is max_statement_time in MariaDB and
   * max_execution_time in MySQL.
   */
  private static final Set<String> OVERRIDDEN_SETTINGS =
      Set.of(
          "innodb_lock_" + WAIT_TIMEOUT_SUFFIX,
          "lock_" + WAIT_TIMEOUT_SUFFIX,
          "max_statement_time",
          "max_execution_time",
          AUTOCOMMIT);

  private final Connection connection;
  private final Map<String, String> originalSettings;
  private final boolean autoCommit;

  private BorrowedConnection(
      Connection connection, Map<String, String> originalSettings, boolean autoCommit) {
    this.connection = connection;
    this.originalSettings = originalSettings;
    this.autoCommit = autoCommit;
  }

  /** Refuses an unsafe server or driver, and rolls back an open transaction. */
  static BorrowedConnection open(Connection connection, MysqlDurability durability, Duration wait)
      throws SQLException {
    boolean autoCommit = connection.getAutoCommit();
    Map<String, String> settings = MysqlSettings.of(connection);
    MysqlSettings.requireSafe(settings, durability);
    MysqlSettings.requireNoReplay(connection);
    settings.keySet().retainAll(OVERRIDDEN_SETTINGS);
    Map<String, String> changed = new HashMap<>(settings);
    changed.replaceAll(
        (name, _) -> name.endsWith(WAIT_TIMEOUT_SUFFIX) ? Long.toString(seconds(wait)) : "0");
    changed.put(AUTOCOMMIT, "1");
    BorrowedConnection borrowed = new BorrowedConnection(connection, settings, autoCommit);
    /*
     * Roll back in SQL, because MariaDB Connector/J does not notice when a MySQL session starts
     * without autocommit.
     */
    borrowed.run("rollback");
    try {
      connection.setAutoCommit(true);
      borrowed.set(changed);
      return borrowed;
    } catch (SQLException | RuntimeException e) {
      borrowed.close();
      throw e;
    }
  }

  /** Converts a wait to the server's format: whole seconds, rounded up, and never 0. */
  static long seconds(Duration wait) {
    return Math.max(MIN_WAIT.toSeconds(), wait.plusMillis(999).toSeconds());
  }

  Connection connection() {
    return connection;
  }

  /* Disables the driver's or pool's query timeout, because lock waits have their own limit. */
  void run(String sql, Object... arguments) throws SQLException {
    try (PreparedStatement statement = prepare(connection, sql, arguments)) {
      statement.setQueryTimeout(0);
      statement.execute();
    }
  }

  /** Waits until nobody holds a named lock, at most about this long. */
  static void awaitLock(Connection connection, String name, Duration wait) throws SQLException {
    // Only MariaDB executes the comment. MySQL's statement timeout applies only to queries.
    String sql =
        "/*M! set statement max_statement_time = 0 for */"
            + " do if(get_lock(?, ?), release_lock(?), 0)";
    try (PreparedStatement statement = prepare(connection, sql, name, seconds(wait), name)) {
      statement.setQueryTimeout(0);
      statement.execute();
    }
  }

  /** Releases a named lock, if necessary by closing the connection. */
  void releaseLock(String name) {
    try {
      run("do release_lock(?)", name);
    } catch (SQLException _) {
      Jdbc.discard(connection);
    }
  }

  /** Returns the first column of all rows of a query. */
  List<Long> queryLongs(String sql, Object... arguments) throws SQLException {
    List<Long> numbers = new ArrayList<>();
    try (PreparedStatement statement = prepare(connection, sql, arguments)) {
      statement.setQueryTimeout(0);
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          numbers.add(rows.getLong(1));
        }
      }
    }
    return numbers;
  }

  static PreparedStatement prepare(Connection connection, String sql, Object... arguments)
      throws SQLException {
    PreparedStatement statement = connection.prepareStatement(sql);
    for (int i = 0; i < arguments.length; i++) {
      statement.setObject(i + 1, arguments[i]);
    }
    return statement;
  }

  private void set(Map<String, String> values) throws SQLException {
    run(
        values.entrySet().stream()
            .map(each -> "session " + each.getKey() + " = " + each.getValue())
            .collect(Collectors.joining(", ", "set ", "")));
  }

  @Override
  public void close() {
    try {
      connection.setAutoCommit(autoCommit);
      set(originalSettings);
    } catch (SQLException _) {
      Jdbc.discard(connection);
    }
  }
}
