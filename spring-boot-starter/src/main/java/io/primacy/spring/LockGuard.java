package io.primacy.spring;

import io.primacy.election.HeldLock;
import io.primacy.fence.jdbc.LockEntry;
import io.primacy.fence.jdbc.LockFence;
import io.primacy.fence.jdbc.StaleTokenException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.PessimisticLockingFailureException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronization;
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

  private final FencedDatabase database;
  private final LockFence fence;

  LockGuard(FencedDatabase database) {
    this.database = database;
    this.fence = LockFence.of(database.source()).withDurability(database.durability());
  }

  /**
   * Guards the current transaction. It then either ends before the next holder of the lock begins
   * its own, or it cannot commit. Call this before the transaction reads what the lock protects. A
   * transaction with {@code REQUIRES_NEW} needs a call of its own.
   *
   * <p>After a node has started or lost a lock, this briefly needs a second connection of the pool.
   *
   * @throws PessimisticLockingFailureException if the lock has ended, or its holder has been shut
   *     out. The commit can throw it, too. The transaction cannot commit after any exception of
   *     this method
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
    Guard guard = new Guard(holder.getConnection());
    TransactionSynchronizationManager.registerSynchronization(guard);
    FenceScope.outside(() -> guard.begin(lock));
  }

  private final class Guard implements TransactionSynchronization {

    private final Connection connection;
    private LockEntry.@Nullable Transaction transaction;
    private boolean isGuarded;

    Guard(Connection connection) {
      this.connection = connection;
    }

    void begin(HeldLock lock) {
      if (database.hasFence()) {
        translated(() -> transaction = fence.enter(lock).guard(connection));
      } else if (!lock.isHeld()) {
        throw new PessimisticLockingFailureException("The " + lock + " was released or lost.");
      }
      isGuarded = true;
    }

    @Override
    public void beforeCommit(boolean readOnly) {
      if (!isGuarded) {
        throw new PessimisticLockingFailureException(
            "This transaction cannot commit, because LockGuard.guard has failed in it.");
      }
      if (transaction != null) {
        translated(transaction::check);
      }
    }

    /* Spring also reports a rollback if JPA has lost the connection during the commit. */
    @Override
    public void afterCompletion(int status) {
      if (transaction == null) {
        return;
      }
      if (status == STATUS_COMMITTED) {
        transaction.committed();
      } else if (status == STATUS_UNKNOWN) {
        abort(); // Or a driver that has reconnected would confirm a rollback.
      }
      transaction.close();
    }

    private void abort() {
      try {
        connection.abort(Runnable::run);
      } catch (SQLException | RuntimeException e) {
        LOG.log(Level.DEBUG, "The connection of a failed commit was closed already", e);
      }
    }
  }

  private interface Step {
    void run() throws SQLException, StaleTokenException;
  }

  private static void translated(Step step) throws DataAccessException {
    try {
      step.run();
    } catch (StaleTokenException e) {
      throw new PessimisticLockingFailureException(String.valueOf(e.getMessage()), e);
    } catch (SQLException e) {
      throw new UncategorizedSQLException("Guarding a transaction with a lock", null, e);
    }
  }
}
