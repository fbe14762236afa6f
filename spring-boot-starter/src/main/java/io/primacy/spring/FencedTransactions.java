package io.primacy.spring;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.spi.jdbc.MysqlDurability;
import io.primacy.fence.jdbc.FenceEntry;
import io.primacy.fence.jdbc.FencedContender;
import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.fence.jdbc.StaleTokenException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.function.SingletonSupplier;

/**
 * Guards every transaction that a {@code @LeaderOnly(fenced = true)} method begins, so that the
 * database rejects the commit once another leader has taken over. Each transaction is guarded
 * separately, whatever its propagation.
 */
final class FencedTransactions implements NodeExtension {

  private static final Logger LOG = System.getLogger(FencedTransactions.class.getName());

  private static final FencedDatabase.Feature FEATURE =
      new FencedDatabase.Feature("@LeaderOnly(fenced = true)", "fenced = true");

  private static final ThreadLocal<@Nullable Scope> SCOPES = new ThreadLocal<>();

  /* Set when a transaction of the fenced method on this thread has lost its connection. */
  private static final ThreadLocal<@Nullable Boolean> LOST = new ThreadLocal<>();

  /* The product names that the JDBC drivers report. */
  private static final Set<String> MYSQL = Set.of("MySQL", "MariaDB");

  private final Elections elections;
  private final Set<String> fenced;
  private final PlatformTransactionManager manager;
  private final DataSource source;
  private final MysqlDurability durability;
  private final boolean inDatabase; // False if development or a test uses a database such as H2.
  private final Map<String, FenceEntry> entries = new ConcurrentHashMap<>(); // By election.
  private final Map<String, FenceStop> stops = new ConcurrentHashMap<>(); // By election.

  /*
   * The open MySQL transactions. There, a deadlock, DDL or a stored procedure can silently release
   * a guard.
   */
  private final Map<ConnectionHolder, Guarded> guarded =
      Collections.synchronizedMap(new WeakHashMap<>());

  /**
   * A fenced method that is running on this thread. {@code outer} is the fenced method that called
   * it, which may belong to another election.
   */
  private record Scope(Leadership leadership, @Nullable FenceEntry entry, @Nullable Scope outer) {}

  /** The connection of a transaction, and the methods that have guarded it. */
  private record Guarded(Connection connection, Set<Scope> scopes) {}

  /**
   * Creates the fence's table, and registers a listener with every transaction manager.
   *
   * @param fenced the elections with fenced methods
   * @param beans contains the transaction managers; fenced methods use the default one
   * @throws IllegalStateException if its transactions cannot be guarded
   */
  FencedTransactions(Elections elections, Set<String> fenced, ListableBeanFactory beans) {
    this.elections = elections;
    this.fenced = fenced;
    FencedDatabase database = FencedDatabase.prepare(FEATURE, elections, beans);
    this.manager = database.manager();
    this.source = database.source();
    this.durability = database.durability();
    this.inDatabase = database.hasFence();
    for (PlatformTransactionManager each :
        beans.getBeansOfType(PlatformTransactionManager.class).values()) {
      if (!(each instanceof ConfigurableTransactionManager observable)) {
        throw FencedDatabase.unsuitable(FEATURE, each);
      }
      observable.addListener(each == manager ? new Guard() : new Refusal(each));
    }
  }

  /** Enters the fence, which locks out earlier leaders, before the new leader's work begins. */
  @Override
  public Contender wrap(String election, Contender contender) {
    if (!fenced.contains(election) || !inDatabase) {
      return contender;
    }
    // The name of the fence comes from the store, so it is not known before the first leadership.
    Supplier<Contender> lazy = SingletonSupplier.of(() -> withFence(election, contender));
    return new Contender() {
      @Override
      public void granted(Leadership leadership) throws Exception {
        lazy.get().granted(leadership);
      }

      @Override
      public void revoked(Leadership leadership, EndReason reason) throws Exception {
        lazy.get().revoked(leadership, reason);
      }
    };
  }

  private Contender withFence(String election, Contender contender) {
    JdbcFence fence =
        JdbcFence.of(source, elections.originalNamespace() + "/" + election)
            .withDurability(durability);
    stops.put(election, new FenceStop(elections.election(election), fence));
    return new FencedContender(
        elections.election(election),
        fence,
        elections::node,
        new FencedContender.Code() {
          @Override
          public void granted(Leadership leadership, FenceEntry entry) throws Exception {
            entries.put(election, entry);
            contender.granted(leadership);
          }

          @Override
          public void revoked(Leadership leadership, EndReason reason) throws Exception {
            contender.revoked(leadership, reason);
          }
        });
  }

  /**
   * Runs a method, guarding the transactions that it begins and the one that is already active, if
   * any.
   */
  @Nullable Object call(Leadership leadership, Callable<@Nullable Object> method) throws Exception {
    Scope outer = SCOPES.get();
    FenceEntry entry = entries.get(leadership.election());
    if (inDatabase
        && !requireNonNull(entry, "No fence was entered.").token().equals(leadership.token())) {
      // The caller belongs to an earlier leadership and did not stop in time.
      throw NotLeadingException.before(leadership.election(), leadership.token());
    }
    Scope scope = new Scope(leadership, entry, outer);
    if (TransactionSynchronizationManager.isActualTransactionActive()) {
      try {
        guard(scope, TransactionSynchronizationManager.isCurrentTransactionReadOnly());
      } catch (StaleTokenException e) {
        throw stop(scope).stopped(leadership, e);
      }
    }
    SCOPES.set(scope);
    try {
      return method.call();
    } catch (Exception e) {
      throw inDatabase && LOST.get() != null ? stop(scope).afterLostConnection(leadership, e) : e;
    } finally {
      SCOPES.set(outer);
      if (outer == null) {
        LOST.remove();
      }
    }
  }

  private FenceStop stop(Scope scope) {
    return requireNonNull(stops.get(scope.leadership.election()));
  }

  private void guard(Scope scope, boolean readOnly) throws SQLException, StaleTokenException {
    if (scope.entry == null) {
      return;
    }
    ConnectionHolder holder = holder();
    Connection connection = holder.getConnection();
    if (MYSQL.contains(connection.getMetaData().getDatabaseProductName())) {
      // Register the transaction first: a rejected guard rolls back, and what follows must not
      // commit.
      guarded
          .computeIfAbsent(holder, transaction -> new Guarded(connection, new HashSet<>()))
          .scopes
          .add(scope);
      scope.entry.guardUntilReleased(connection);
    } else if (readOnly) {
      // A read-only transaction cannot lock the fence's row, so make sure that it cannot write
      // either.
      try (Statement statement = connection.createStatement()) {
        statement.execute("set transaction read only");
      }
    } else {
      scope.entry.guard(connection);
    }
  }

  private ConnectionHolder holder() {
    if (TransactionSynchronizationManager.getResource(source) instanceof ConnectionHolder found) {
      return found;
    }
    throw new IllegalStateException("The transaction does not use the database of the fence.");
  }

  private final class Guard implements TransactionExecutionListener {

    /* Throwing here prevents the transaction from beginning. */
    @Override
    public void beforeBegin(TransactionExecution transaction) {
      for (Scope scope = SCOPES.get(); scope != null; scope = scope.outer) {
        if (!scope.leadership.isHeld()) {
          throw NotLeadingException.during(scope.leadership.election(), scope.leadership.token());
        }
      }
    }

    /*
     * Just throwing would leave the transaction open, and the next one on this thread would join
     * it. So roll back first, or close the connection so that it cannot commit.
     */
    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
      if (failure != null || !transaction.isNewTransaction()) {
        return;
      }
      for (Scope scope = SCOPES.get(); scope != null; scope = scope.outer) {
        try {
          guard(scope, transaction.isReadOnly());
        } catch (StaleTokenException e) {
          NotLeadingException stopped = stop(scope).stopped(scope.leadership, e);
          // Both the exception and the rollback would resume a suspended transaction, so do this
          // only if there is none.
          if (transaction instanceof DefaultTransactionStatus status
              && status.getSuspendedResources() == null) {
            manager.rollback(status);
            throw stopped;
          }
          transaction.setRollbackOnly();
          abort();
          return;
        } catch (SQLException | RuntimeException e) {
          LOG.log(Level.WARNING, "Cannot guard a transaction, so its connection is closed", e);
          transaction.setRollbackOnly();
          abort();
          return;
        }
      }
    }

    /*
     * Throwing here causes a rollback, except for a TransactionException: after that, the next use
     * of the connection would commit the transaction.
     */
    @Override
    public void beforeCommit(TransactionExecution transaction) {
      // Check the connection only after the lease has expired, because it costs a round trip.
      Scope present = SCOPES.get();
      if (present != null && !present.leadership.isHeld() && endIfLost(transaction)) {
        throw new IllegalStateException("The connection was closed before the commit.");
      }
      Guarded open = guarded.get(TransactionSynchronizationManager.getResource(source));
      if (open == null) {
        return;
      }
      for (Scope scope : open.scopes) {
        try {
          requireNonNull(scope.entry).guardUntilReleased(open.connection);
        } catch (StaleTokenException e) {
          throw stop(scope).stopped(scope.leadership, e);
        } catch (SQLException e) {
          endIfLost(transaction);
          throw new IllegalStateException("Cannot check the fence before the commit", e);
        }
      }
    }

    @Override
    public void beforeRollback(TransactionExecution transaction) {
      endIfLost(transaction);
    }

    /**
     * Returns whether a fenced method has lost its connection, and if so, makes Spring skip the
     * rollback.
     */
    private boolean endIfLost(TransactionExecution transaction) {
      if (!inDatabase || SCOPES.get() == null || !transaction.isNewTransaction()) {
        return false;
      }
      Connection connection;
      try {
        connection = holder().getConnection();
      } catch (RuntimeException e) {
        return false; // Throwing from this listener would prevent the rollback.
      }
      if (!LostConnection.isLost(connection)) {
        return false;
      }
      LOST.set(true);
      LostConnection.skipRollback(manager, transaction, connection);
      return true;
    }

    @Override
    public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
      noteFailure(transaction, failure);
      release(transaction);
    }

    @Override
    public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
      noteFailure(transaction, failure);
      release(transaction);
    }

    private void noteFailure(TransactionExecution transaction, @Nullable Throwable failure) {
      if (failure != null) {
        endIfLost(transaction);
      }
    }

    /* Spring calls this before it returns the connection to the pool, and for savepoints, too. */
    private void release(TransactionExecution transaction) {
      if (!transaction.isNewTransaction()) {
        return;
      }
      Guarded ended = guarded.remove(TransactionSynchronizationManager.getResource(source));
      if (ended != null) {
        ended.scopes.stream()
            .map(scope -> requireNonNull(scope.entry))
            .distinct()
            .forEach(entry -> entry.release(ended.connection));
      }
    }

    private void abort() {
      try {
        holder().getConnection().abort(Runnable::run);
      } catch (SQLException | RuntimeException e) {
        LOG.log(Level.WARNING, "Cannot close the connection; the transaction is rolled back", e);
      }
    }
  }

  /** Prevents fenced methods from using a transaction manager that is not guarded. */
  private static final class Refusal implements TransactionExecutionListener {

    private final PlatformTransactionManager manager;

    Refusal(PlatformTransactionManager manager) {
      this.manager = manager;
    }

    @Override
    public void beforeBegin(TransactionExecution transaction) {
      if (SCOPES.get() != null) {
        throw FencedDatabase.unsuitable(FEATURE, manager);
      }
    }
  }
}
