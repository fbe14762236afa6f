package io.primacy.fence.jdbc;

import static java.util.Objects.requireNonNull;

import io.primacy.election.FencingToken;
import io.primacy.election.HeldLock;
import io.primacy.election.LockHolder;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import org.jspecify.annotations.Nullable;

/**
 * The permission of one lock to write to a database. Returned by {@link LockFence#enter}.
 * Thread-safe.
 *
 * <p>Each transaction {@linkplain HeldLock#pin pins} the lock, so a release takes effect only after
 * the transaction has ended. If its connection breaks, the node cannot tell when the transaction
 * ends. The lock is then lost, and the next holder <em>shuts out</em> this node: it makes the
 * database reject the node's current {@linkplain LockHolder generation}, the number under which the
 * node holds all its locks. That also ends the transactions of the node's other locks.
 */
public final class LockEntry {

  private static final Logger LOG = System.getLogger(LockEntry.class.getName());

  private final HeldLock lock;
  // The node's permission to write, shared by its locks. Its "election" is the node's row name.
  private final FenceEntry entry;
  private final ShutOuts shutOuts;

  LockEntry(HeldLock lock, FenceEntry entry, ShutOuts shutOuts) {
    this.lock = lock;
    this.entry = entry;
    this.shutOuts = shutOuts;
  }

  /**
   * Executes work in a guarded transaction on a new connection, and commits it. See {@link
   * FenceEntry#transact}.
   *
   * @throws StaleTokenException if the lock has ended, or its holder has been shut out; the
   *     transaction is rolled back
   */
  @SuppressWarnings("exports") // Callers compile without the annotation's module.
  public <T extends @Nullable Object> T transact(FenceEntry.Work<T> work) throws Exception {
    requireNonNull(work, "work");
    try (HeldLock.Pin pin = pin()) {
      try {
        return entry.transact(
            (connection, guarded) -> {
              requireShutOuts(connection, guarded);
              return AbortedWork.run(work, connection);
            },
            () -> abandonInDoubt(pin));
      } catch (StaleTokenException e) {
        // The exception can also come from another fence that the work uses; pass that on.
        throw e.election().equals(rowNameOf(lock)) ? abandon(pin, e) : e;
      } catch (FenceTable.MissingRowException e) {
        abandonIfEntryIsLost(pin);
        throw e;
      }
    }
  }

  /**
   * Guards the open transaction of a connection, for code that commits by itself. Call it first in
   * the transaction.
   *
   * <pre>{@code
   * try (LockEntry.Transaction transaction = entry.guard(connection)) {
   *   spend(connection);
   *   transaction.check();
   *   try {
   *     connection.commit();
   *   } catch (SQLException | RuntimeException e) {
   *     transaction.inDoubt();
   *     throw e;
   *   }
   *   transaction.committed();
   * } catch (SQLException | StaleTokenException e) {
   *   if (!connection.isClosed()) {
   *     connection.rollback(); // If guard itself has thrown, nothing else does.
   *   }
   *   throw e;
   * }
   * }</pre>
   *
   * @param connection a connection without autocommit
   * @throws StaleTokenException if the lock has ended, or its holder has been shut out; roll back
   */
  public Transaction guard(Connection connection) throws SQLException, StaleTokenException {
    Transaction transaction = new Transaction(connection, pin());
    try {
      transaction.check();
      return transaction;
    } catch (SQLException | StaleTokenException | RuntimeException e) {
      entry.release(connection);
      transaction.pin.close();
      throw e;
    }
  }

  /** A guarded transaction. Close it before its connection returns to the pool. */
  public final class Transaction implements AutoCloseable {

    private final Connection connection;
    private final HeldLock.Pin pin;
    private FenceTable.@Nullable Transaction lastChecked;
    private boolean isCommitted;
    private boolean isInDoubt;

    private Transaction(Connection connection, HeldLock.Pin pin) {
      this.connection = connection;
      this.pin = pin;
    }

    /**
     * Guards the transaction again. Call it directly before the commit, because a rollback to a
     * savepoint ends a guard, and so do a deadlock and DDL in MySQL and MariaDB.
     *
     * @throws StaleTokenException if the holder has been shut out; roll back
     */
    public void check() throws SQLException, StaleTokenException {
      try {
        lastChecked = entry.guardAndIdentify(FenceTables.of(connection), connection);
        requireShutOuts(connection, lastChecked);
      } catch (StaleTokenException e) {
        throw abandon(pin, e);
      } catch (FenceTable.MissingRowException e) {
        abandonIfEntryIsLost(pin);
        throw lastChecked == null && readsFromSnapshot() ? staleSnapshotException() : e;
      }
    }

    /* MySQL's locking reads see the latest row at every isolation level. */
    private boolean readsFromSnapshot() throws SQLException {
      return "PostgreSQL".equals(connection.getMetaData().getDatabaseProductName())
          && connection.getTransactionIsolation() >= Connection.TRANSACTION_REPEATABLE_READ;
    }

    private SQLException staleSnapshotException() {
      return new SQLTransactionRollbackException(
          ("The row %s of primacy_fence is newer than this transaction's snapshot, or was deleted."
                  + " Roll back and try again. At REPEATABLE READ and above, guard a transaction before"
                  + " its first statement.")
              .formatted(rowNameOf(lock)),
          "40001");
    }

    /** Declares that the database has confirmed the commit. */
    public void committed() {
      isCommitted = true;
    }

    /**
     * Declares that the commit has failed, or that its outcome is unknown. {@link #close} then
     * keeps the lock only if the database confirms that this very transaction is over. A successful
     * rollback is not enough, because the driver may have reconnected.
     */
    public void inDoubt() {
      isInDoubt = true;
    }

    /** Rolls the transaction back unless it was committed. If that fails, the lock is lost. */
    @Override
    public void close() {
      // Give up the lock unless the transaction has certainly ended, by a commit or a confirmed
      // rollback. After inDoubt(), the database must also confirm that this transaction is over.
      if (!isCommitted && !(Jdbc.tryRollback(connection) && (!isInDoubt || isOver()))) {
        abandonInDoubt(pin);
      }
      entry.release(connection);
      pin.close();
    }

    private boolean isOver() {
      try {
        boolean isOver = entry.isOver(connection, requireNonNull(lastChecked));
        if (!connection.getAutoCommit()) {
          connection.rollback(); // The query began a transaction.
        }
        return isOver;
      } catch (SQLException | RuntimeException _) {
        Jdbc.discard(connection);
        return false;
      }
    }
  }

  private HeldLock.Pin pin() throws StaleTokenException {
    return lock.pin().orElseThrow(() -> lockEndedException(lock));
  }

  /**
   * Fails if the database has lost the writes that keep the lock's former holders from committing.
   * {@code guarded.run()} is the {@linkplain FenceTable#serverRunId id} that reveals a failover.
   */
  private void requireShutOuts(Connection connection, FenceTable.Transaction guarded)
      throws SQLException, StaleTokenException {
    if (!shutOuts.areInForceOn(connection, guarded.run(), entry.row(), lock.holder())) {
      throw lostWritesException();
    }
  }

  private void abandonIfEntryIsLost(HeldLock.Pin pin) throws StaleTokenException {
    if (entry.isLost()) {
      throw abandon(pin, lostWritesException());
    }
  }

  private StaleTokenException lostWritesException() {
    return StaleTokenException.forLostWrites(rowNameOf(lock), entry.token(), entry.token());
  }

  private void abandonInDoubt(HeldLock.Pin pin) {
    pin.abandon();
    LOG.log(
        Level.WARNING,
        "A guarded transaction has lost its connection, or the pool has closed it, so a commit cannot"
            + " be ruled out. Its lock is lost, and the fence may also end the other guarded"
            + " transactions that node {0} has open now. Retry those that fail.",
        lock.holder().node());
  }

  /** Gives up the lock, which makes the node start a new generation, and returns the exception. */
  private StaleTokenException abandon(HeldLock.Pin pin, StaleTokenException cause) {
    pin.abandon();
    return refusalException(lock, cause);
  }

  private static String rowNameOf(HeldLock lock) {
    return LockRows.nodeRowName(lock.holder().namespace(), lock.holder().node());
  }

  static StaleTokenException lockEndedException(HeldLock lock) {
    // The database was not asked, so the rejected token also stands in for the highest one.
    FencingToken token = LockRows.tokenOf(lock.holder().generation());
    return new StaleTokenException(
        "The " + lock + " was released or lost. Lock its keys again before you write.",
        rowNameOf(lock),
        token,
        token);
  }

  static StaleTokenException refusalException(HeldLock lock, StaleTokenException cause) {
    if (cause.isCausedByLostWrites()) {
      return new StaleTokenException(
          "The database has lost commits, so it no longer protects the "
              + lock
              + ". Lock the keys again.",
          cause.election(),
          cause.token(),
          cause.highest());
    }
    LockHolder holder = lock.holder();
    StaleTokenException refused =
        new StaleTokenException(
            ("The database refuses the %s: generation %d of node %s has been shut out. Lock the keys"
                    + " again. If that never helps because the store was wiped or left out of a copy,"
                    + " stop all nodes and delete the rows of primacy_fence that begin with '%s'.")
                .formatted(
                    lock,
                    holder.generation(),
                    holder.node(),
                    LockRows.namespaceRowName(holder.namespace())),
            cause.election(),
            cause.token(),
            cause.highest());
    refused.initCause(cause.getCause());
    return refused;
  }
}
