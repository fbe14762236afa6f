package io.primacy.fence.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Statement;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Fails work that has caught an SQL error and returned, although that error had aborted its
 * transaction. The commit would succeed without the earlier writes: PostgreSQL answers it with a
 * rollback, and MySQL has already begun another transaction.
 */
final class AbortedWork {

  /* A deadlock, a row that has changed since the snapshot, and too many locks. */
  private static final Set<Integer> MYSQL_ROLLBACKS = Set.of(1213, 1020, 1206);
  private static final int MYSQL_LOCK_TIMEOUT = 1205;

  private volatile @Nullable SQLException rollback;
  private volatile @Nullable SQLException lockTimeout;

  private AbortedWork() {}

  /** Runs the work, and throws if its transaction was aborted. */
  static <T extends @Nullable Object> T run(FenceEntry.Work<T> work, Connection connection)
      throws Exception {
    if (FenceTables.of(connection).canLoseGuard()) {
      return new AbortedWork().runInMysql(work, connection);
    }
    T result = work.in(connection);
    if (isAbortedInPostgres(connection)) {
      throw new SQLException(
          "The work in transact has caught an SQL error, so PostgreSQL has rolled back all its"
              + " writes. Let the exception escape, use INSERT ... ON CONFLICT, or roll back to a"
              + " savepoint.",
          Jdbc.ABORTED_TRANSACTION);
    }
    return result;
  }

  private static boolean isAbortedInPostgres(Connection connection) throws SQLException {
    TransactionStatus state = TransactionStatus.of(connection);
    try {
      // Only where the pool hides the driver does this cost a round trip.
      if (state == TransactionStatus.UNKNOWN) {
        Jdbc.execute(connection, "select 1");
      }
      return state == TransactionStatus.FAILED;
    } catch (SQLException e) {
      if (Jdbc.reportsLostConnection(e)) {
        return false; // The commit fails too, and then asks the database for the outcome.
      }
      if (!Jdbc.reportsAbortedTransaction(e)) {
        throw e;
      }
      return true;
    }
  }

  /* Afterwards, MySQL cannot tell a rollback from the commit of DDL, so this watches the errors. */
  private <T extends @Nullable Object> T runInMysql(FenceEntry.Work<T> work, Connection connection)
      throws Exception {
    T result = work.in((Connection) watch(connection));
    SQLException cause = rollback;
    if (cause == null && lockTimeout != null && rollsBackOnTimeout(connection)) {
      cause = lockTimeout;
    }
    if (cause != null) {
      throw new SQLTransactionRollbackException(
          "The work in transact has caught an SQL error with which the database had rolled back its"
              + " writes. Let the exception escape, and call transact again: "
              + cause.getMessage(),
          "40001",
          cause.getErrorCode(),
          cause);
    }
    return result;
  }

  private static boolean rollsBackOnTimeout(Connection connection) throws SQLException {
    return Jdbc.queryString(connection, "select @@innodb_rollback_on_timeout").matches("1|ON");
  }

  private Object watch(Object target) {
    return Forwarding.plainProxyLike(
        target,
        (proxy, method, arguments) -> {
          try {
            Object result = Forwarding.call(target, method, arguments);
            boolean isNewStatement =
                target instanceof Connection
                    && Statement.class.isAssignableFrom(method.getReturnType());
            return isNewStatement && result != null ? watch(result) : result;
          } catch (SQLException e) {
            record(e);
            throw e;
          }
        });
  }

  /* A failed batch carries the server's error as its cause. */
  private void record(SQLException failure) {
    for (Throwable each : failure) {
      if (each instanceof SQLException e && MYSQL_ROLLBACKS.contains(e.getErrorCode())) {
        rollback = e;
      } else if (each instanceof SQLException e && e.getErrorCode() == MYSQL_LOCK_TIMEOUT) {
        lockTimeout = e;
      }
    }
  }
}
