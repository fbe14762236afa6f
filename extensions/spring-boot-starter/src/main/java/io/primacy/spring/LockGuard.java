package io.primacy.spring;

import io.primacy.election.HeldLock;
import io.primacy.fence.jdbc.LockEntry;
import io.primacy.fence.jdbc.StaleTokenException;
import io.primacy.spring.internal.locks.LateCommitChecks;
import io.primacy.spring.internal.locks.LockEntries;
import io.primacy.spring.internal.locks.TransactionEnd;
import io.primacy.spring.internal.tx.FenceScope;
import io.primacy.spring.internal.tx.FencedDatabase;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.PessimisticLockingFailureException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Fences Spring's transactions with {@linkplain HeldLock locks}. Inject this bean, and the starter
 * creates the fence's table in the database of the default transaction manager.
 *
 * <pre>{@code
 * try (HeldLock lock = coins.tryLock(keys, "flow 4711", wait).orElseThrow()) {
 *   transactions.executeWithoutResult(status -> {
 *     guard.guard(lock);
 *     spend();
 *   });
 * }
 * }</pre>
 */
public final class LockGuard {

  static final FencedDatabase.Feature FEATURE =
      new FencedDatabase.Feature("LockGuard", "the use of LockGuard");

  private static final Logger LOG = System.getLogger(LockGuard.class.getName());

  private static final int MARIADB_SNAPSHOT_CONFLICT = 1020;

  private final FencedDatabase database;
  private final @Nullable LockEntries entries; // Null if the database has no fence.

  LockGuard(FencedDatabase database) {
    this.database = database;
    this.entries = database.hasFence() ? new LockEntries(database) : null;
    LateCommitChecks.addTo(database.manager());
  }

  /**
   * Guards the current transaction. The transaction then either ends before the lock's next holder
   * begins its own transaction, or it cannot commit. Call this before the transaction reads what
   * the lock protects; at REPEATABLE READ and above, before its first statement. A transaction with
   * {@code REQUIRES_NEW} needs a call of its own.
   *
   * <p>After a node has started or lost a lock, this briefly needs a second connection. That
   * connection is opened outside the pool if the pool's URL and credentials lead to the same fence
   * table.
   *
   * @throws PessimisticLockingFailureException if the lock has ended, its holder has been shut out,
   *     or the database asks for a retry. The commit can throw it, too. The transaction cannot
   *     commit after any exception of this method
   * @throws IllegalTransactionStateException if there is no transaction in the fence's database
   */
  public void guard(HeldLock lock) {
    if (!TransactionSynchronizationManager.isActualTransactionActive()
        || !(TransactionSynchronizationManager.getResource(database.source())
            instanceof ConnectionHolder holder)) {
      throw new IllegalTransactionStateException(
          "LockGuard.guard needs a transaction of the default transaction manager. Call it inside"
              + " @Transactional or a TransactionTemplate.");
    }
    Guard guard = new Guard(holder.getConnection(), lock);
    TransactionSynchronizationManager.registerSynchronization(guard);
    TransactionEnd.forCurrentTransaction()
        .onEnd(status -> FenceScope.runOutside(() -> guard.end(status)));
    FenceScope.runOutside(guard::begin);
  }

  /** Guards one transaction with one lock, and checks the lock again before the commit. */
  private final class Guard implements LateCommitChecks.Check {

    private final Connection connection;
    private final HeldLock lock;
    private LockEntry.@Nullable Transaction transaction;
    private boolean isGuarded;
    // Set for a read-only PostgreSQL transaction, which skips the fence.
    private boolean isUnguardedReader;
    private boolean isCommitting;

    Guard(Connection connection, HeldLock lock) {
      this.connection = connection;
      this.lock = lock;
    }

    void begin() {
      if (entries != null) {
        runTranslatingExceptions(() -> guardWith(entries.enter(lock, connection)));
      } else if (!lock.isHeld()) {
        throw new PessimisticLockingFailureException("The " + lock + " was released or lost.");
      }
      isGuarded = true;
    }

    private void guardWith(LockEntry entry) throws SQLException, StaleTokenException {
      if (connection.getAutoCommit()) {
        throw new IllegalStateException(
            "LockGuard.guard found its connection in autocommit mode, so the transaction is over."
                + " In a callback after the commit, begin another one with REQUIRES_NEW.");
      }
      isUnguardedReader = isReadOnlyInPostgres();
      if (!isUnguardedReader) {
        transaction = entry.guard(connection);
      }
    }

    /**
     * Returns whether this is a read-only PostgreSQL transaction. Such a transaction cannot lock
     * the fence's row, but needs no fence either, because it cannot write.
     */
    private boolean isReadOnlyInPostgres() throws SQLException {
      if (!TransactionSynchronizationManager.isCurrentTransactionReadOnly()
          || !"PostgreSQL".equals(connection.getMetaData().getDatabaseProductName())) {
        return false;
      }
      try (Statement statement = connection.createStatement();
          ResultSet rows = statement.executeQuery("show transaction_read_only")) {
        return rows.next() && rows.getString(1).equals("on");
      }
    }

    @Override
    public void beforeCommit(boolean readOnly) {
      if (!isGuarded) {
        throw new PessimisticLockingFailureException(
            "This transaction cannot commit, because LockGuard.guard has failed in it.");
      }
      if (isUnguardedReader
          && lock.ended().toCompletableFuture().getNow(null) == HeldLock.End.LOST) {
        throw new PessimisticLockingFailureException("The " + lock + " was lost.");
      }
      if (transaction != null) {
        runTranslatingExceptions(transaction::check);
      }
      isCommitting = true;
    }

    @Override
    public void lastCheck(boolean readOnly) {
      if (!isCommitting) {
        beforeCommit(readOnly);
      }
    }

    /**
     * Reports the transaction's outcome to the fence. A failed commit always counts as in doubt,
     * because Spring's status is unreliable then: it is "unknown" after a failed validation, and
     * "rolled back" if JPA has lost the connection.
     */
    void end(int status) {
      if (transaction == null) {
        return;
      }
      if (status == STATUS_COMMITTED && commitPendingWork()) {
        transaction.committed();
      } else if (isCommitting || status != STATUS_ROLLED_BACK) {
        transaction.inDoubt();
      }
      transaction.close();
    }

    /**
     * Commits any work that is still pending on the connection, and returns whether that succeeded.
     * Work in a transaction's completion callbacks joins that transaction although it is over.
     * Spring then reports a commit, but really commits only when it resets the connection, which
     * would be after the lock is released.
     */
    private boolean commitPendingWork() {
      try {
        if (!connection.isClosed() && !connection.getAutoCommit()) {
          connection.commit();
        }
        return true;
      } catch (SQLException | RuntimeException e) {
        LOG.log(
            Level.WARNING, "A guarded connection failed after its transaction had committed", e);
        return false;
      }
    }
  }

  /* SQLSTATE class 40 covers serialization failures and deadlocks. */
  private static boolean isTransient(SQLException e) {
    return e instanceof SQLTransientException
        || String.valueOf(e.getSQLState()).startsWith("40")
        || e.getErrorCode() == MARIADB_SNAPSHOT_CONFLICT;
  }

  private interface Step {
    void run() throws SQLException, StaleTokenException;
  }

  private static void runTranslatingExceptions(Step step) throws DataAccessException {
    try {
      step.run();
    } catch (StaleTokenException e) {
      throw new PessimisticLockingFailureException(String.valueOf(e.getMessage()), e);
    } catch (SQLException e) {
      if (isTransient(e)) {
        throw new CannotAcquireLockException(String.valueOf(e.getMessage()), e);
      }
      throw new UncategorizedSQLException("Guarding a transaction with a lock", null, e);
    }
  }
}
