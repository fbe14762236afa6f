package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.StatementKind.COMMIT;
import static io.primacy.fence.jdbc.StatementKind.OTHER;
import static io.primacy.fence.jdbc.StatementKind.PREPARATION;
import static io.primacy.fence.jdbc.StatementKind.QUERY;
import static io.primacy.fence.jdbc.StatementKind.ROLLBACK_TO_SAVEPOINT;
import static io.primacy.fence.jdbc.StatementKind.SETTING;
import static io.primacy.fence.jdbc.TransactionStatus.FAILED;
import static io.primacy.fence.jdbc.TransactionStatus.OPEN;
import static io.primacy.fence.jdbc.TransactionStatus.UNKNOWN;

import io.primacy.election.NotLeadingException;
import io.primacy.fence.jdbc.FencedConnection.Caller;
import io.primacy.fence.jdbc.Forwarding.Call;
import io.primacy.fence.jdbc.Script.Commits;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.Statement;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a former leader from committing through one {@link FencedConnection}.
 *
 * <p>A leader can stall in the middle of a transaction, and wake up after another node has taken
 * over. The <em>guard</em> protects against that. It is a query that checks the leader's token in
 * the database, and takes a lock that keeps a later leader out until the transaction ends. This
 * class decides when that query runs.
 *
 * <p>Guarding at the beginning of each transaction is not enough. JDBC has no call that begins a
 * transaction, and {@code SET TRANSACTION} fails after a query. In MySQL, a deadlock or DDL
 * silently ends the transaction, which releases the lock. So the guard runs before the first
 * statement that touches data, and every call that can commit passes {@link #beforeCommit}. For a
 * leader with token 7, on MySQL with autocommit off:
 *
 * <pre>
 * The application sends        Before that, this class
 * SET TRANSACTION ISOLATION..  sends nothing
 * UPDATE account ...           runs the guard, which finds token 7 and takes the lock
 * INSERT INTO audit ...        sends nothing, because the guard is in place
 * commit()                     runs the guard again, because the lock may have been released
 * </pre>
 *
 * <p>If either guard finds token 8, the application's call throws instead of running. Writes in
 * autocommit mode have no such transaction, and go to {@link AutocommitWrites}.
 *
 * <p>Terms:
 *
 * <ul>
 *   <li><em>Work</em> is a statement that can read or write data (see {@link StatementKind}).
 *   <li><em>Unseen work</em> has bypassed this class, like a {@code COPY} through the driver's own
 *       objects. Only the server can reveal such work (see {@link TransactionTracker}).
 *   <li>A {@link Caller} is the leader's code that is using the connection. A caller has one {@link
 *       FenceEntry}, and so one token, for each election that it leads. Code without a caller is
 *       not fenced.
 *   <li>A transaction is <em>enlisted</em> if a framework has declared it fenced, whichever code
 *       continues the transaction.
 *   <li>A transaction is <em>checked</em> if the guard for each token is in place or has proved
 *       impossible. A guard is impossible in a database without the fence, for example.
 *   <li>A transaction is <em>refused</em> if the fence has rejected it. It must not commit.
 *   <li>The guard is <em>required</em> if the transaction is enlisted or a caller demands a guard.
 *       An impossible guard then fails a writable transaction. Otherwise, it fails the writes to
 *       the fence's own database, and causes a warning in any other.
 * </ul>
 */
final class ConnectionGuard {

  /** How earlier work can get committed. */
  private enum Commit {
    /** By {@code commit()}, {@code setAutoCommit(true)} or a COMMIT statement. */
    EXPLICIT,
    /**
     * As a side effect of another statement in MySQL, such as DDL. The guard's named lock ({@link
     * MysqlMark}) outlasts such a commit, so the next leader can still find the connection.
     */
    IMPLICIT,
    /** By the pool, after {@code close()}. */
    BY_POOL
  }

  private static final String READ_ONLY_WARNING =
      "changed rows in a read-only transaction that the fence cannot guard. A former leader can"
          + " still commit it. Write only to the database of the fence.";

  private final TransactionTracker tracker;
  private final AutocommitWrites autocommitWrites;
  private final Supplier<@Nullable Caller> currentCaller;

  private boolean isReadOnly;
  private boolean isDriverReadable;
  // Whether the last statement has shown that the fence is certainly in another database.
  private boolean isInOtherDatabase;
  // For close(), which another thread may call to stop the work.
  private volatile @Nullable Statement runningStatement;
  private volatile boolean hasStoppedStatement;

  ConnectionGuard(Connection connection, Supplier<@Nullable Caller> currentCaller) {
    this.tracker = new TransactionTracker(connection);
    this.autocommitWrites = new AutocommitWrites(tracker);
    this.currentCaller = currentCaller;
  }

  void enlist(Caller caller, boolean readOnly) {
    transaction().enlist(caller, readOnly);
  }

  /**
   * Passes the state on to the inner of two stacked {@linkplain ConnectionHandler wrappers}. The
   * read-only flag is passed on too. A proxy between the wrappers may use that flag only to choose
   * a replica, and never set it on the inner connection.
   */
  void transferTo(ConnectionGuard inner) {
    transaction().transferTo(inner.transaction());
    inner.isReadOnly |= isReadOnly;
  }

  /** Implements {@link FencedConnection#guard}, which does not wait for the first statement. */
  void guardNow() throws SQLException {
    if (!tracker.isInTransaction()) {
      throw new IllegalStateException(
          "The connection is in autocommit mode, so it has no transaction to guard.");
    }
    if (tracker.canLoseGuard()) {
      transaction().requireRecheck();
    }
    guardIfUnchecked();
    transaction().recordWork();
  }

  /** Like {@link #execute(List, Call)}, for a statement that {@link #close} can stop. */
  @Nullable Object execute(Statement statement, List<String> sqlTexts, Call call) throws Throwable {
    runningStatement = statement;
    try {
      return execute(sqlTexts, call);
    } finally {
      runningStatement = null;
    }
  }

  /** Runs a JDBC call that executes this SQL, after guarding the transaction if necessary. */
  @Nullable Object execute(List<String> sqlTexts, Call call) throws Throwable {
    if (hasStoppedStatement) {
      throw closedByAnotherThread(); // Some pools leave a closed connection's statements open.
    }
    Caller caller = callerInThisDatabase();
    if (caller == null) {
      tracker.beforeUnfencedWork();
      recordUnfencedWork();
      return call.run();
    }
    Script script = Script.of(sqlTexts, tracker.table() instanceof MysqlTable);
    List<StatementKind> kinds = script.kinds();
    if (script.hasWork()) {
      requireReadableDriver(caller);
    }
    boolean isSingleQuery = kinds.equals(List.of(QUERY));
    if (isSingleQuery && canSkipGuard(caller) && tracker.isInTransaction()) {
      return runReportingFailure(call, /* mayCommit= */ false);
    }
    // Asking the server can send an extra statement, which would disturb a SHOW WARNINGS.
    TransactionStatus state = kinds.equals(List.of(SETTING)) ? UNKNOWN : askServer(caller);
    boolean inTransaction = tracker.isInTransaction();
    if (inTransaction) {
      beforeExecution(caller, script, state);
    } else if (needsOwnTransaction(caller, script)) {
      return runInOwnTransaction(caller, script, call);
    } else {
      beforeAutocommit(caller, script);
    }
    boolean hasFailed = true;
    try {
      boolean mayBeMysqlDdlOrProcedure = tracker.isMysql() && kinds.contains(OTHER);
      boolean mayCommit = !inTransaction || kinds.contains(COMMIT) || mayBeMysqlDdlOrProcedure;
      Object result = runReportingFailure(call, mayCommit);
      hasFailed = false;
      if (inTransaction && isReadOnly && script.hasChange() && !transaction().wasGuardAttempted()) {
        caller.unfenced(READ_ONLY_WARNING);
      }
      return result;
    } finally {
      tracker.afterExecution(caller, kinds, inTransaction, hasFailed);
      if (hasFailed && !inTransaction) {
        autocommitWrites.afterFailure();
      }
    }
  }

  /* Like caller(), but first finds out whether the caller leaves this database alone. */
  private @Nullable Caller callerInThisDatabase() throws SQLException {
    Caller caller = currentCaller.get();
    if (caller != null && caller.ignoresOtherDatabases() && !tracker.connection().isClosed()) {
      FenceTable table = tracker.table();
      isInOtherDatabase =
          table == null || caller.entries().getFirst().isElsewhere(table, tracker.connection());
    }
    return caller();
  }

  /* Returns whether work that the fence cannot guard must fail, because it could be the fence's. */
  private boolean mustBeGuarded(Caller caller) throws SQLException {
    if (tracker.table() == null) {
      return false;
    }
    for (FenceEntry entry : caller.entries()) {
      if (entry.hasAddressOf(tracker.connection())) {
        return true;
      }
    }
    return caller.requiresGuard();
  }

  private void requireReadableDriver(Caller caller) throws SQLException {
    isDriverReadable = isDriverReadable || TransactionStatus.isReadable(tracker.connection());
    if (!isDriverReadable && mustBeGuarded(caller)) {
      UnreadableDrivers.refuse(tracker.connection());
    }
  }

  /* Returns whether a call in autocommit mode commits a change in PostgreSQL. */
  private boolean needsOwnTransaction(Caller caller, Script script) throws SQLException {
    Commits commits = script.commits(/* isInTransaction= */ false);
    if (commits == Commits.NO_CHANGE || tracker.table() == null || tracker.isMysql()) {
      return false;
    }
    if (commits == Commits.IN_LATER_TRANSACTION
        || script.setsMode()
        || script.leavesTransactionOpen()) {
      refuseScript(caller);
      return false;
    }
    return true;
  }

  private @Nullable Object runInOwnTransaction(Caller caller, Script script, Call call)
      throws Throwable {
    Call commit =
        () -> {
          tracker.connection().commit();
          return null;
        };
    return runReportingFailure(
        () ->
            autocommitWrites.runInPostgres(
                caller,
                script,
                runningStatement,
                () -> runReportingFailure(call, script.kinds().contains(COMMIT)),
                () -> runReportingFailure(commit, /* mayCommit= */ true)),
        /* mayCommit= */ false);
  }

  private void beforeAutocommit(Caller caller, Script script) throws SQLException {
    // After LOCK TABLES, a guard cannot read the fence's table, and relies on an earlier mark.
    if (tracker.isMysql() && (script.hasChange() || script.locksMysqlTables())) {
      requireLeading(caller, /* mayQueryToken= */ false);
      try {
        autocommitWrites.markInMysql(caller, script);
      } catch (SQLException e) {
        throw reportFailure(e, /* mayHaveCommitted= */ false);
      }
    } else if (script.hasWork()) {
      // DDL and procedures may not run in a transaction, so only the leadership can be checked.
      requireLeading(caller, /* mayQueryToken= */ !script.kinds().equals(List.of(QUERY)));
    }
  }

  /* Refuses a call that would commit a change, and leaves no place for its guard. */
  private void refuseScript(Caller caller) throws SQLException {
    requireLeading(caller, /* mayQueryToken= */ false);
    if (mustBeGuarded(caller)) {
      throw new SQLFeatureNotSupportedException(
          "The fence cannot guard this call, because it commits a write, and also sets the mode of"
              + " a transaction, rolls back or has several transactions. Nothing was executed. Send"
              + " BEGIN, SET TRANSACTION, ROLLBACK and COMMIT in separate calls.",
          "0A000");
    }
  }

  /* A fenced caller may later continue or commit the transaction, so unfenced work counts too. */
  private void recordUnfencedWork() throws SQLException {
    boolean isFirstWorkOfTransaction =
        !transaction().hasWork() && !tracker.connection().isClosed() && tracker.isInTransaction();
    if (isFirstWorkOfTransaction) {
      transaction().recordWork();
    }
  }

  /*
   * Returns whether queries run without even an attempt to guard them. A read-only MySQL connection
   * might lead to a database without the fence's table. Each attempt would log an error there.
   */
  private boolean canSkipGuard(Caller caller) {
    return isReadOnly
        && tracker.isMysql()
        && !caller.requiresGuard()
        && !transaction().isGuardRequired();
  }

  /*
   * Returns whether the server has an open transaction, or UNKNOWN if the answer must not be used.
   * A query that has skipped the guard still opens a transaction on the server. The answer OPEN
   * would make that transaction look like unseen work, and beforeCommit would guard it after all.
   */
  private TransactionStatus askServer(@Nullable Caller caller) throws SQLException {
    return caller == null || canSkipGuard(caller) ? UNKNOWN : tracker.askServer();
  }

  /* Runs the guard or the leadership check that must precede these statements in a transaction. */
  private void beforeExecution(Caller caller, Script script, TransactionStatus state)
      throws SQLException {
    List<StatementKind> kinds = script.kinds();
    transaction().addCaller(caller);
    boolean mustRunFirst = !transaction().isRefused() && mustRunBeforeGuard(kinds);
    if (script.hasChange() && kinds.size() > 1) {
      mustRunFirst = planScript(caller, script, mustRunFirst);
    }
    if (kinds.contains(COMMIT) && !mustRunFirst) {
      beforeCommit(caller, Commit.EXPLICIT, state, /* bringsWork= */ script.hasWork());
    } else {
      if (tracker.isMysql() && StatementKind.canCommitInMysql(kinds)) {
        beforeCommit(caller, Commit.IMPLICIT, state, /* bringsWork= */ false);
      }
      if (mustRunFirst && script.hasWork()) {
        // A script such as "SET TRANSACTION ...; UPDATE ..." leaves no place for the guard.
        requireLeading(caller, /* mayQueryToken= */ false);
      } else if (!mustRunFirst && needsGuard(script)) {
        guardIfUnchecked();
      }
    }
    // In MySQL, DDL and procedures commit before the fence could ask whether they have written.
    if (script.hasChange() || (tracker.isMysql() && kinds.contains(OTHER))) {
      transaction().requireMayWrite();
    }
  }

  /*
   * Handles several statements with a change, in a transaction. If the call commits that change,
   * the guard has to precede the call, or the call is refused.
   *
   * Returns whether the call still runs before the guard.
   */
  private boolean planScript(Caller caller, Script script, boolean mustRunFirst)
      throws SQLException {
    if (tracker.isMysql()) {
      // The guard's mark covers all transactions of the call.
      if (mustRunFirst && script.setsMode() && !transaction().isChecked()) {
        if (script.canCommitChangeInMysql() || tracker.isOpenInAutoCommitMode()) {
          refuseScript(caller);
        }
        return true;
      }
      return false;
    }
    Commits commits = script.commits(/* isInTransaction= */ true);
    if (commits == Commits.NO_CHANGE) {
      return mustRunFirst;
    }
    boolean allowsGuardFirst =
        !mustRunFirst || !(script.setsMode() || script.kinds().contains(ROLLBACK_TO_SAVEPOINT));
    if (commits == Commits.IN_FIRST_TRANSACTION && allowsGuardFirst) {
      return false;
    }
    refuseScript(caller);
    return mustRunFirst;
  }

  /* SET ROLE and PostgreSQL's LOCK need the guard only if it is required. */
  private boolean needsGuard(Script script) {
    return script.hasWork()
        || script.locksMysqlTables()
        || (transaction().isGuardRequired() && script.kinds().contains(PREPARATION));
  }

  /*
   * Returns whether BEGIN, SET TRANSACTION or a rollback comes before any work or COMMIT. No guard
   * may precede those statements. SET TRANSACTION fails after a query, and the guard is a query.
   * Before a rollback, an error may have aborted the transaction, and the guard would fail there.
   */
  private static boolean mustRunBeforeGuard(List<StatementKind> kinds) {
    for (StatementKind kind : kinds) {
      if (kind.isWork() || kind == COMMIT) {
        return false;
      }
      if (!kind.isSessionChange()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Throws if any of the caller's leaderships has ended. Unlike the guard, this check takes no lock
   * for the transaction, so the leadership can still end before the commit.
   *
   * @param mayQueryToken whether to compare an entry's token with the database's token if the entry
   *     has no lease to check. An entry that was created from a token alone has no lease
   */
  private void requireLeading(Caller caller, boolean mayQueryToken) throws SQLException {
    for (FenceEntry entry : caller.entries()) {
      try {
        entry.requireLease();
        if (mayQueryToken && !entry.knowsLeadership()) {
          entry.requireLatestEntry(tracker.connection());
        }
      } catch (NotLeadingException | StaleTokenException e) {
        throw caller.refusal(entry, e);
      }
    }
  }

  /** Guards first, so that a rollback to the savepoint keeps the guard. */
  @Nullable Object savepoint(Call call) throws Throwable {
    return execute(List.of("savepoint"), call);
  }

  /**
   * Hands out an object of the driver, for example for {@code COPY}. Only an enlisted transaction
   * is guarded at once. Any other transaction is guarded at its next statement or its commit.
   *
   * <p>The reason for waiting is that a guard here could begin a transaction. An open transaction
   * delays PostgreSQL's {@code LISTEN} notifications, and makes {@code setReadOnly} fail.
   */
  @Nullable Object exposeDriverObject(Call call) throws Throwable {
    tracker.recordDriverExposed();
    if (tracker.connection().isClosed()) {
      return call.run();
    }
    Caller caller = callerInThisDatabase();
    if (caller != null) {
      requireReadableDriver(caller);
    }
    boolean inTransaction = tracker.isInTransaction();
    if (caller != null && inTransaction && transaction().isEnlisted()) {
      guardIfUnchecked();
    } else if (caller != null && !transaction().isChecked()) {
      requireLeading(caller, /* mayQueryToken= */ false);
    }
    if (inTransaction) {
      transaction().addCaller(caller);
      transaction().recordWork();
    }
    return call.run();
  }

  @Nullable Object commit(Call call) throws Throwable {
    if (tracker.isDriverExposed()) {
      transaction().recordWork();
    }
    Object result = commitWork(call, askServer(caller()));
    tracker.end();
    return result;
  }

  /** Handles {@code setAutoCommit(true)}, which commits an open transaction. */
  @Nullable Object enableAutoCommit(Call call) throws Throwable {
    Caller caller = caller();
    TransactionStatus state = askServer(caller);
    if (tracker.isOpenInAutoCommitMode()) {
      // The driver is already in autocommit mode, so the call normally commits nothing. The call
      // can still commit if SQL has turned autocommit off behind the driver's back.
      if (caller != null && tracker.canLoseGuard()) {
        beforeCommit(caller, Commit.IMPLICIT, state, /* bringsWork= */ false);
      }
      return call.run();
    }
    GuardedTransaction transactionBefore = transaction();
    try {
      Object result = commitWork(call, state);
      tracker.afterEnablingAutoCommit();
      return result;
    } catch (SQLException | RuntimeException e) {
      // A rollback in commitWork() replaces the transaction object.
      boolean wasRolledBack = !transactionBefore.equals(transaction());
      if (wasRolledBack) {
        // Not every pool resets autocommit, so enable it despite the failure.
        Jdbc.restore(tracker.connection(), /* autoCommit= */ true);
      }
      throw e;
    }
  }

  private @Nullable Object commitWork(Call commit, TransactionStatus state) throws Throwable {
    Caller caller = caller();
    if (caller != null) {
      beforeCommit(caller, Commit.EXPLICIT, state, /* bringsWork= */ false);
    }
    try {
      return runReportingFailure(commit, /* mayCommit= */ transaction().hasWork());
    } catch (SQLException e) {
      transaction().forgetGuards(); // The server may or may not have ended the transaction.
      throw e;
    }
  }

  /**
   * Guards whatever a call may commit, or throws. Every call that can commit passes this method.
   *
   * @param bringsWork whether the call itself has work before its commit, as in the script {@code
   *     UPDATE ...; COMMIT}
   */
  private void beforeCommit(
      Caller caller, Commit commit, TransactionStatus state, boolean bringsWork)
      throws SQLException {
    // The guard is a query, so it begins a transaction if none is open. Only an explicit commit is
    // certain to end that transaction again.
    boolean mightLeaveTransactionOpen = commit != Commit.EXPLICIT && state != OPEN;
    if (mightLeaveTransactionOpen) {
      return;
    }
    boolean hasWorkToCommit = bringsWork || hasEarlierWork(state);
    if (!hasWorkToCommit || !tracker.isInTransaction()) {
      return;
    }
    transaction().addCaller(caller);
    transaction().recordWork();
    try {
      boolean mayHaveLostLock = commit == Commit.EXPLICIT && tracker.canLoseGuard();
      boolean mayBeAnotherTransaction = state == OPEN && tracker.mayHaveEndedUnseen();
      if (mayHaveLostLock) {
        transaction().requireRecheck();
      } else if (commit != Commit.IMPLICIT && mayBeAnotherTransaction) {
        repeatGuards();
      }
      guardIfUnchecked();
      if (transaction().isDenied() && tracker.hasWrittenInPostgres()) {
        transaction().requireMayWrite(); // A function, a procedure or a COPY has written.
      }
    } catch (SQLException | RuntimeException e) {
      // Many frameworks assume that a failed commit has rolled back. A pool could then still commit
      // the open transaction, so roll back here.
      if (commit != Commit.IMPLICIT) {
        tracker.discard();
      }
      throw e;
    }
  }

  private boolean hasEarlierWork(TransactionStatus state) throws SQLException {
    try {
      return transaction().hasWork() || transaction().isRefused() || tracker.hasUnseenWork(state);
    } catch (SQLException e) {
      throw reportFailure(e, /* mayHaveCommitted= */ false);
    }
  }

  @Nullable Object rollback(Call call) throws Throwable {
    Object result = runReportingFailure(call, /* mayCommit= */ false);
    tracker.end();
    return result;
  }

  @Nullable Object rollbackToSavepoint(Call call) throws Throwable {
    transaction().recordRollbackToSavepoint();
    return call.run();
  }

  @Nullable Object setReadOnly(boolean readOnly, Call call) throws Throwable {
    Object result = call.run();
    isReadOnly = readOnly;
    return result;
  }

  @Nullable Object validate(Call call) throws Throwable {
    return caller() == null ? call.run() : tracker.ping(call);
  }

  /**
   * Closes the connection, and leaves an open transaction to the pool. Some pools commit such a
   * transaction, so the guard runs first. A refused transaction is rolled back instead, and so is
   * one whose statement is stopped here.
   */
  @Nullable Object close(Call call) throws Throwable {
    Caller caller = caller();
    if (transaction().isRefused()) {
      tracker.discard();
    } else if (caller == null || !tracker.mayPoolCommitUnguarded()) {
      tracker.abandon();
    } else {
      try {
        tracker.runUnnoticedByPool(() -> guardAndAbandon(caller));
      } catch (SQLException | RuntimeException e) {
        closeAfter(e, call);
        throw e;
      }
    }
    return call.run();
  }

  private void guardAndAbandon(Caller caller) throws SQLException {
    boolean isKnownToPool = transaction().wasGuardAttempted();
    try {
      TransactionStatus state = askServer(caller);
      stopRunningStatement();
      if (state == FAILED) {
        tracker.discardIfRevived();
      } else {
        beforeCommit(caller, Commit.BY_POOL, state, /* bringsWork= */ false);
      }
    } catch (SQLException e) {
      // A pool rolls back the work that it has seen, and an aborted transaction cannot commit, so
      // losing either is no failure of close().
      boolean isHarmless =
          (isKnownToPool && isLostConnection(e)) || Jdbc.reportsAbortedTransaction(e);
      if (!isHarmless) {
        throw e;
      }
    } finally {
      // With the driver's autosave, a transaction survives its stopped statement, and the pool
      // could commit half of it.
      if (hasStoppedStatement) {
        tracker.discard();
      }
    }
    tracker.abandon();
  }

  /*
   * The guard would queue behind another thread's statement, which HikariCP and Agroal would end
   * without the fence. With MySQL's drivers, most pools wait for the statement anyway.
   */
  private void stopRunningStatement() {
    Statement running = runningStatement;
    if (running != null && !tracker.isMysql()) {
      hasStoppedStatement = true;
      // Closing stops a statement that has not been sent yet, and so cannot be cancelled.
      try (running) {
        running.cancel();
      } catch (SQLException | RuntimeException _) {
        // The statement has ended meanwhile, or the guard waits for it or reports the failure.
      }
    }
  }

  /** Returns whether {@link #close} has stopped the statement of another thread. */
  boolean hasStoppedStatement() {
    return hasStoppedStatement;
  }

  static SQLException closedByAnotherThread() {
    return new SQLNonTransientConnectionException(
        "Another thread has closed the connection.", "08003");
  }

  private boolean isLostConnection(SQLException e) {
    return Jdbc.isLost(tracker.connection(), e);
  }

  private static void closeAfter(Exception failure, Call close) throws Throwable {
    try {
      close.run();
    } catch (SQLException e) {
      failure.addSuppressed(e);
    }
  }

  void endTransaction() {
    tracker.end();
  }

  private void repeatGuards() throws SQLException {
    FenceTable table = tracker.table();
    if (table != null && transaction().isChecked()) {
      try {
        transaction().repeatGuards(tracker.connection(), table);
      } catch (SQLException e) {
        throw reportFailure(e, /* mayHaveCommitted= */ false);
      }
    }
  }

  private void guardIfUnchecked() throws SQLException {
    if (transaction().isChecked()) {
      return;
    }
    try {
      transaction().guard(tracker.connection(), tracker.table(), isConnectionReadOnly());
    } catch (SQLException e) {
      throw reportFailure(e, /* mayHaveCommitted= */ false);
    }
  }

  /*
   * The pool may have made the connection read-only, so this method also asks the driver. MySQL's
   * driver is not asked. The question costs a query there, and MySQL can guard a read-only
   * transaction anyway.
   */
  private boolean isConnectionReadOnly() throws SQLException {
    return isReadOnly || (!tracker.canLoseGuard() && tracker.connection().isReadOnly());
  }

  /* If the connection is lost, tells the caller whether the call may have committed. */
  private @Nullable Object runReportingFailure(Call call, boolean mayCommit) throws Throwable {
    try {
      return call.run();
    } catch (SQLException e) {
      throw reportFailure(e, mayCommit);
    }
  }

  private SQLException reportFailure(SQLException e, boolean mayHaveCommitted) {
    Caller caller = caller();
    if (caller != null && isLostConnection(e)) {
      caller.lostConnection(mayHaveCommitted);
    }
    return e;
  }

  private @Nullable Caller caller() {
    Caller current = currentCaller.get();
    Caller caller = current != null ? current : transaction().caller();
    return caller != null && isInOtherDatabase && caller.ignoresOtherDatabases() ? null : caller;
  }

  private GuardedTransaction transaction() {
    return tracker.current();
  }
}
