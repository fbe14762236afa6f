package io.primacy.spring.internal.methods;

import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a start reached its limit while a call with a transaction waited for it. A
 * listener that needs that transaction's rows looks like one that loads slowly, so only the next
 * start can act on it. Times are those of {@link System#nanoTime}. Thread-safe.
 */
final class StartAttempt {

  private static final int MYSQL_LOCK_WAIT_TIMEOUT = 1205;
  private static final String POSTGRES_LOCK_NOT_AVAILABLE = "55P03";
  private static final int MAX_CAUSES = 20; // A chain of causes can be circular.

  private final long deadline;
  private final boolean admitsTransactions;

  // Guarded by this. Stops changing at the deadline, because the listener may return much later.
  private int waitingTransactions;

  StartAttempt(long deadline, boolean admitsTransactions) {
    this.deadline = deadline;
    this.admitsTransactions = admitsTransactions;
  }

  boolean admitsTransactions() {
    return admitsTransactions;
  }

  synchronized void transactionWaits(long now) {
    if (!isLate(now)) {
      waitingTransactions++;
    }
  }

  synchronized void transactionContinues(long now) {
    if (!isLate(now)) {
      waitingTransactions--;
    }
  }

  /** The database's limit on lock waits counts too: by default, MySQL's comes before ours. */
  boolean wasBlocked(long endedAt, @Nullable Throwable failure) {
    return (isLate(endedAt) || isLockTimeout(failure)) && hasWaitingTransactions();
  }

  private synchronized boolean hasWaitingTransactions() {
    return waitingTransactions > 0;
  }

  private static boolean isLockTimeout(@Nullable Throwable failure) {
    Throwable cause = failure;
    for (int i = 0; i < MAX_CAUSES && cause != null; i++, cause = cause.getCause()) {
      if (cause instanceof SQLException sql
          && (sql.getErrorCode() == MYSQL_LOCK_WAIT_TIMEOUT
              || POSTGRES_LOCK_NOT_AVAILABLE.equals(sql.getSQLState()))) {
        return true;
      }
    }
    return false;
  }

  private boolean isLate(long now) {
    return now - deadline >= 0;
  }
}
