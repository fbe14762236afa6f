package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Sql.oneLine;

import io.primacy.fence.jdbc.FenceTable.Outcome;
import io.primacy.fence.jdbc.FenceTable.Transaction;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.time.Duration;

/**
 * Determines whether a fenced PostgreSQL transaction has committed, after its commit call failed.
 *
 * <p>The primary commits first, and then waits for its synchronous standby. If that wait is cut
 * short, the transaction counts as committed there, although a failover can still lose it.
 */
final class PostgresOutcome {

  /*
   * Identifies a server run: the time between two restarts or crashes of PostgreSQL. The start time
   * alone is not enough. After one server process crashes, PostgreSQL keeps its start time, but
   * resets its statistics.
   */
  static final String SERVER_RUN =
      "extract(epoch from pg_postmaster_start_time()) || ' '"
          + " || extract(epoch from pg_stat_get_bgwriter_stat_reset_time())";

  private static final Duration STANDBY_WAIT = Duration.ofSeconds(5);

  private static final String WARNING = "01000";
  private static final String RESOLUTION_UNKNOWN = "08007";

  private static final String STATUS =
      oneLine(
          """
          select txid_status(?) as status,
            -- After a crash, the server can reuse a lost transaction's id.
            coalesce(%s = ?, false) as is_same_run,
            current_setting('synchronous_standby_names') <> '' as has_standby
          """,
          SERVER_RUN);

  /* True if the transaction has ended, and the server run is still the same. */
  private static final String IS_OVER =
      oneLine("select txid_status(?) <> 'in progress' and %s = ?", SERVER_RUN);

  /*
   * Only a transaction that has written to the WAL waits for the standby. This row lock writes to
   * the WAL, yet it changes no data, needs only the guard's permissions, and does not block a
   * leader that enters.
   */
  private static final String WRITE_TO_WAL =
      oneLine("select %s = ? from primacy_fence where election = ? for key share", SERVER_RUN);

  private PostgresOutcome() {}

  /**
   * Commits, and fails if the server warns, as it does when the wait for a standby is cancelled.
   * That warning's text may be translated, so it cannot be told from a trigger's harmless warning.
   * The caller must therefore get the real outcome from {@link #of}.
   */
  static void commit(Connection connection) throws SQLException {
    connection.clearWarnings();
    connection.commit();
    for (SQLWarning warning = connection.getWarnings();
        warning != null;
        warning = warning.getNextWarning()) {
      if (WARNING.equals(warning.getSQLState())) {
        throw new SQLException(
            "The outcome of the commit is unknown, because no standby has confirmed it. Check your data before you retry. The server said: "
                + warning.getMessage(),
            RESOLUTION_UNKNOWN,
            warning);
      }
    }
  }

  /** Queries the outcome. A commit counts only if the synchronous standby, if any, has it too. */
  static Outcome of(
      Connection connection, Transaction transaction, String election, FenceLocation location)
      throws SQLException {
    boolean hasStandby;
    try (PreparedStatement statement =
            Postgres.prepare(connection, STATUS, transaction.id(), transaction.run());
        ResultSet rows = statement.executeQuery()) {
      String status = rows.next() ? String.valueOf(rows.getString("status")) : "";
      if (!status.equals("committed") || !rows.getBoolean("is_same_run")) {
        return status.equals("aborted") ? Outcome.ABORTED : Outcome.UNKNOWN;
      }
      hasStandby = rows.getBoolean("has_standby");
    }
    return !hasStandby || isReplicated(connection, transaction, election, location)
        ? Outcome.COMMITTED
        : Outcome.UNKNOWN;
  }

  /*
   * Commits another transaction: a standby that confirms it has the earlier commit too. The server
   * has no timeout for that wait, so the driver's network timeout limits it.
   */
  private static boolean isReplicated(
      Connection connection, Transaction transaction, String election, FenceLocation location)
      throws SQLException {
    int timeout = connection.getNetworkTimeout();
    connection.setNetworkTimeout(Runnable::run, (int) STANDBY_WAIT.toMillis());
    try {
      return Postgres.queryInTransaction(
          connection,
          STANDBY_WAIT,
          () ->
              Postgres.isTrue(
                  connection, location.qualify(WRITE_TO_WAL), transaction.run(), election));
    } finally {
      if (!connection.isClosed()) {
        connection.setNetworkTimeout(Runnable::run, timeout);
      }
    }
  }

  static boolean isOver(Connection connection, Transaction transaction) throws SQLException {
    return Postgres.isTrue(connection, IS_OVER, transaction.id(), transaction.run());
  }
}
