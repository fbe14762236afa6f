package io.primacy.spring.internal.tx;

import io.primacy.election.NotLeadingException;
import io.primacy.fence.jdbc.FencedConnection;
import io.primacy.fence.jdbc.internal.Pools;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Guards each transaction of the default transaction manager in which a fenced method takes part.
 * To <em>guard</em> a transaction is to check the leader's token against the fence inside that
 * transaction. A {@link FenceScope} represents the fenced method that a thread is running.
 *
 * <p>Checking the lease would not be enough. Suppose that node A leads with token 7, and its fenced
 * method begins a transaction. {@link #afterBegin} finds the lease still valid, but A stalls in a
 * long garbage collection just before it queries the fence. Node B takes over, and stores token 8
 * in the fence. When A continues, the query finds token 8. The transaction is rolled back, and the
 * caller gets a {@link NotLeadingException}. A transaction that is already open when the fenced
 * method is called goes through {@link #guardEnclosing} instead.
 *
 * <p>{@link DataSourceFences} has wrapped the data source, so the commit passes through a {@link
 * FencedConnection}. If a lazy router hides that connection, this listener creates a <em>private
 * wrapper</em>. Spring does not know that wrapper, so {@link #beforeCommit} checks the fence
 * through it before Spring commits.
 */
final class ManagedTransactions implements TransactionExecutionListener {

  private static final Logger LOG = System.getLogger("io.primacy.spring.ManagedTransactions");

  private final PlatformTransactionManager manager;
  private final DataSource source;
  // Whether the data source may choose a database or schema for each connection.
  private final boolean mayRoute;
  // Whether the data source connects only when a connection is first used.
  private final boolean isLazy;

  /* The open transactions that do not commit through a fenced connection. */
  private final Map<ConnectionHolder, PrivateWrapper> privateWrappers =
      Collections.synchronizedMap(new WeakHashMap<>());

  /** The failed guards of transactions without synchronization, which accept no callback. */
  private final Map<TransactionExecution, RuntimeException> guardFailures =
      Collections.synchronizedMap(new WeakHashMap<>());

  /**
   * A fenced wrapper that only this class uses. The commit does not pass through it, so it must be
   * told when the transaction ends.
   */
  private static final class PrivateWrapper {
    private final FencedConnection connection;
    private boolean isCommitting;

    PrivateWrapper(Connection connection) {
      this.connection = FenceScope.wrap(connection);
    }
  }

  ManagedTransactions(PlatformTransactionManager manager, DataSource source) {
    this.manager = manager;
    this.source = source;
    this.mayRoute = DataSources.mayRoute(source);
    this.isLazy = DataSources.isLazy(source);
  }

  /** Guards the transaction in which a fenced method is called, if there is one. */
  void guardEnclosing(FenceScope scope) throws SQLException {
    if (!scope.hasFence() || !TransactionSynchronizationManager.isActualTransactionActive()) {
      return;
    }
    boolean readOnly = TransactionSynchronizationManager.isCurrentTransactionReadOnly();
    if (!scope.isStrict()) {
      enlistIfWritable(scope, readOnly);
      return;
    }
    // Two kinds of transaction are guarded only if they are really open in the fence's database. A
    // read-only transaction may belong to another database. A transaction without synchronization
    // may be over, and only calling its listeners.
    boolean mayBeElsewhereOrOver =
        readOnly || !TransactionSynchronizationManager.isSynchronizationActive();
    if (!mayBeElsewhereOrOver || isOpenInFencedDatabase(readOnly)) {
      guard(scope, readOnly);
    }
  }

  private boolean isOpenInFencedDatabase(boolean readOnly) throws SQLException {
    if (readOnly && !TransactionSynchronizationManager.hasResource(source)) {
      return false;
    }
    return !holder().getConnection().getAutoCommit();
  }

  /**
   * Has the transaction guarded at its first statement, even if that comes after the method has
   * returned, as with JPA. Guarding now would make {@code SET TRANSACTION} fail. Whatever this
   * skips is left to the connection, which guards each transaction that can write.
   */
  private void enlistIfWritable(FenceScope scope, boolean readOnly) throws SQLException {
    if (!readOnly
        && TransactionSynchronizationManager.getResource(source) instanceof ConnectionHolder holder
        && !holder.getConnection().getAutoCommit()) {
      fencedConnectionOf(holder, /* mustNotConnect= */ isLazy).enlist(scope, /* readOnly= */ false);
    }
  }

  private FencedConnection fencedConnectionOf(ConnectionHolder holder, boolean mustNotConnect) {
    Connection connection = holder.getConnection();
    // Unwrapping would make a lazy connection connect.
    FencedConnection fenced =
        mustNotConnect && !(connection instanceof FencedConnection)
            ? null
            : DataSources.unwrap(connection, FencedConnection.class);
    return fenced != null
        ? fenced
        : privateWrappers.computeIfAbsent(holder, same -> new PrivateWrapper(connection))
            .connection;
  }

  /**
   * Guards a strict method's transaction, normally at once, which keeps a former leader from even
   * starting its work. With a lazy routing data source, the guard is deferred, because it would
   * connect before the application has chosen the database.
   */
  private void guard(FenceScope scope, boolean readOnly) throws SQLException {
    ConnectionHolder holder = holder();
    Connection connection = holder.getConnection();
    // Deferring is possible in two cases: the data source connects lazily, or the connection is
    // itself fenced and so sees the first statement.
    boolean deferGuard = mayRoute && (isLazy || connection instanceof FencedConnection);
    FencedConnection fenced = fencedConnectionOf(holder, /* mustNotConnect= */ deferGuard);
    if (connection.getAutoCommit()) {
      throw notInDatabase();
    }
    fenced.enlist(scope, readOnly);
    if (!deferGuard) {
      fenced.guard();
    }
  }

  private ConnectionHolder holder() {
    if (TransactionSynchronizationManager.getResource(source) instanceof ConnectionHolder found) {
      return found;
    }
    throw notInDatabase();
  }

  private static IllegalStateException notInDatabase() {
    return new IllegalStateException("The transaction does not use the database of the fence.");
  }

  /* Throwing here prevents the transaction from beginning. */
  @Override
  public void beforeBegin(TransactionExecution transaction) {
    FenceScope scope = FenceScope.current();
    if (scope != null) {
      scope.requireLeases();
    }
  }

  /*
   * Guards a new transaction. If the guard fails, just throwing would leave the transaction open,
   * and the next transaction on this thread would join it. So this method either rolls back before
   * it throws, or aborts the transaction.
   */
  @Override
  public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
    FenceScope scope = FenceScope.current();
    if (scope == null || !scope.hasFence() || failure != null || !transaction.isNewTransaction()) {
      return;
    }
    try {
      if (scope.isStrict()) {
        guard(scope, transaction.isReadOnly());
      } else {
        enlistIfWritable(scope, transaction.isReadOnly());
      }
    } catch (NotLeadingException refusal) {
      // Spring resumes a suspended outer transaction after a rollback, and again after an exception
      // from this listener. So roll back and throw only if no transaction is suspended.
      if (transaction instanceof DefaultTransactionStatus status
          && status.getSuspendedResources() == null) {
        manager.rollback(status);
        throw refusal;
      }
      abort(transaction, refusal);
    } catch (SQLException | RuntimeException e) {
      LOG.log(Level.WARNING, "Cannot guard a transaction, so its connection is closed", e);
      abort(transaction, new IllegalStateException("Cannot guard the transaction", e));
    }
  }

  /*
   * Throws to cause a rollback, but must never throw a TransactionException. Spring does not roll
   * back after that type, and the next use of the connection would commit the transaction.
   */
  @Override
  public void beforeCommit(TransactionExecution transaction) {
    RuntimeException guardFailure = guardFailures.remove(transaction);
    if (guardFailure != null) {
      handleIfConnectionLost(transaction);
      throw guardFailure;
    }
    // Check the connection only after the lease has expired, because it costs a round trip.
    FenceScope scope = FenceScope.current();
    if (scope != null && !scope.isHeld() && handleIfConnectionLost(transaction)) {
      throw new IllegalStateException("The connection was closed before the commit.");
    }
    PrivateWrapper wrapper =
        privateWrappers.get(TransactionSynchronizationManager.getResource(source));
    if (wrapper == null || !transaction.isNewTransaction()) {
      return;
    }
    try {
      wrapper.connection.guard();
      wrapper.isCommitting = true;
    } catch (SQLException e) {
      handleIfConnectionLost(transaction);
      throw new IllegalStateException("Cannot check the fence before the commit", e);
    }
  }

  @Override
  public void beforeRollback(TransactionExecution transaction) {
    handleIfConnectionLost(transaction);
  }

  /**
   * Returns whether a fenced method has lost its connection, and if so, makes Spring skip the
   * rollback.
   */
  private boolean handleIfConnectionLost(TransactionExecution transaction) {
    FenceScope scope = FenceScope.current();
    if (scope == null || !scope.hasFence() || !transaction.isNewTransaction()) {
      return false;
    }
    Connection connection;
    try {
      connection = holder().getConnection();
    } catch (RuntimeException _) {
      return false; // Throwing from this listener would prevent the rollback.
    }
    if (!LostConnection.isLost(connection)) {
      return false;
    }
    PrivateWrapper wrapper = privateWrappers.get(holder());
    scope.lostConnection(wrapper != null && wrapper.isCommitting);
    LostConnection.skipRollback(manager, transaction, connection);
    return true;
  }

  @Override
  public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
    afterEnd(transaction, failure);
  }

  @Override
  public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
    afterEnd(transaction, failure);
  }

  /* Spring calls this before it returns the connection to the pool, and for savepoints, too. */
  private void afterEnd(TransactionExecution transaction, @Nullable Throwable failure) {
    if (failure != null) {
      handleIfConnectionLost(transaction);
    }
    if (transaction.isNewTransaction()) {
      PrivateWrapper ended =
          privateWrappers.remove(TransactionSynchronizationManager.getResource(source));
      if (ended != null) {
        ended.connection.release();
      }
    }
  }

  /* Makes sure that a transaction cannot commit, and closes its connection, without throwing. */
  private void abort(TransactionExecution transaction, RuntimeException guardFailure) {
    if (transaction.isReadOnly()) {
      transaction.setRollbackOnly();
    } else if (!TransactionSynchronizationManager.isSynchronizationActive()) {
      guardFailures.put(transaction, guardFailure);
    } else {
      TransactionSynchronizationManager.registerSynchronization(
          refuseCommit(transaction, guardFailure));
    }
    try {
      Pools.abort(holder().getConnection());
    } catch (SQLException | RuntimeException e) {
      LOG.log(Level.WARNING, "Cannot close the connection; the transaction is rolled back", e);
    }
  }

  /*
   * Returns a callback that fails the commit of an aborted transaction. The closed connection alone
   * can go unnoticed: JPA may send nothing until the commit, and a lazy data source may connect
   * only later. With setRollbackOnly, Spring would discard the writes and let the method return
   * normally.
   */
  private TransactionSynchronization refuseCommit(
      TransactionExecution transaction, RuntimeException guardFailure) {
    return new TransactionSynchronization() {
      @Override
      public int getOrder() {
        return HIGHEST_PRECEDENCE; // If another one threw first, Spring could skip the rollback.
      }

      @Override
      public void beforeCommit(boolean readOnly) {
        handleIfConnectionLost(transaction);
        throw guardFailure;
      }
    };
  }
}
