package io.primacy.fence.jdbc;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Warns of work that catches an SQL error and returns normally. PostgreSQL then answers the commit
 * with a rollback, and the driver reports no error. Throwing would break programs that ignore a
 * duplicate key in a transaction with no other write.
 */
final class SwallowedErrors {

  private static final Logger LOG = System.getLogger(FenceEntry.class.getName());

  /* Counted for each class of work, so that a frequent, harmless case does not hide another one. */
  private static final ClassValue<AtomicLong> COUNTS =
      new ClassValue<>() {
        @Override
        protected AtomicLong computeValue(Class<?> work) {
          return new AtomicLong();
        }
      };

  private SwallowedErrors() {}

  /**
   * Runs the work, and warns on its 1st, 10th, 100th and so on return from a failed transaction.
   */
  static <T extends @Nullable Object> T runAndReport(
      FenceEntry.Work<T> work, Connection connection, String election) throws Exception {
    T result = work.in(connection);
    if (hasFailed(connection)) {
      long count = COUNTS.get(work.getClass()).incrementAndGet();
      if (Long.toString(count).matches("10*")) {
        LOG.log(
            Level.WARNING,
            ("The work in transact has caught an SQL error, so PostgreSQL rolls back all its writes, although transact returns"
                    + " normally. Let the exception escape, use INSERT ... ON CONFLICT, or roll back to a savepoint."
                    + " This is logged again after ten times as many cases: election=%s cases=%d")
                .formatted(election, count),
            new Exception("transact was called here"));
      }
    }
    return result;
  }

  private static boolean hasFailed(Connection connection) {
    TransactionStatus state = TransactionStatus.of(connection);
    try {
      // Only where the pool hides the driver does this cost a round trip.
      if (state == TransactionStatus.UNKNOWN && !FenceTables.of(connection).canLoseGuard()) {
        Jdbc.execute(connection, "select 1");
      }
      return state == TransactionStatus.FAILED;
    } catch (SQLException e) {
      return Jdbc.reportsAbortedTransaction(e); // The commit reports a lost connection.
    }
  }
}
