package io.primacy.fence.jdbc;

import io.primacy.election.NotLeadingException;
import io.primacy.fence.jdbc.FenceTable.Access;
import io.primacy.fence.jdbc.FencedConnection.Caller;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which guards one transaction on a {@link FencedConnection} has, and runs the missing
 * ones when {@link ConnectionGuard} asks. A <em>guard</em> is a query that checks a leader's token,
 * and locks later leaders out until the transaction ends. {@code ConnectionGuard} defines the terms
 * <em>work</em>, <em>enlisted</em>, <em>checked</em>, <em>refused</em> and <em>required</em>.
 *
 * <p>One flag "is guarded" would not be enough. Each {@link Caller} that uses the transaction
 * brings one {@link FenceEntry} per election that it leads, and each entry needs its own guard. A
 * guard can also lose its lock, while the {@link MysqlMark}s that it has set still have to be
 * removed. So this class keeps two sets of entries. For an entry with token 7, in MySQL:
 *
 * <pre>
 * Event                                           Checked  Attempted
 * The first UPDATE adds the caller                none     none
 * The guard finds token 7                         7        7
 * A deadlock releases the guard's lock            7        7
 * commit() calls requireRecheck()                 none     7
 * The guard finds token 8, and refuses            none     7
 * After the rollback, release() removes the marks of the attempted entries
 * </pre>
 *
 * <p>The callers' entries are kept until the transaction ends. So once the fence has refused an
 * entry, every later statement and the commit are refused too.
 */
final class GuardedTransaction {

  private static final String OUT_OF_REACH_WARNING =
      "ran a transaction that is not fenced, so a former leader can still commit it. Its connection"
          + " does not lead to the database of the default transaction manager. If the transaction"
          + " only reads, make it read-only.";

  private final Map<FenceEntry, Caller> callerByEntry = new LinkedHashMap<>();
  // The entries that need no further check: their guard is in place, or no guard is possible.
  private final Set<FenceEntry> checkedEntries = new HashSet<>();
  // The entries whose guard was attempted, and must be released.
  private final Set<FenceEntry> attemptedEntries = new HashSet<>();

  // Whether a framework has declared the transaction as fenced; see enlist().
  private boolean isEnlisted;
  // Whether a transaction that cannot be guarded fails. Otherwise see deniedEntry.
  private boolean isGuardRequired;
  // Whether the transaction began unseen, as in a procedure, so that only the server has revealed
  // it. The application may not expect a guard there, so a required guard becomes optional.
  private boolean hasUnseenBeginning;
  private boolean isDeclaredReadOnly; // By the framework, in enlist().
  private boolean isModeSetInSql;
  // Whether a statement may have read or written data.
  private boolean hasWork;
  // Whether a guard ran after some work, which may have included a savepoint.
  private boolean hasWorkBeforeGuard;
  private boolean isRefused;
  // An entry that cannot be guarded although this is its database, so that nothing may be written.
  private @Nullable FenceEntry deniedEntry;

  /** Records that a caller uses this transaction, so that the next guard covers its entries. */
  void addCaller(@Nullable Caller caller) {
    if (caller != null) {
      caller.entries().forEach(entry -> callerByEntry.put(entry, caller));
      isGuardRequired |= caller.requiresGuard();
    }
  }

  /** Adds a caller and makes the guard mandatory, for {@link FencedConnection#enlist}. */
  void enlist(Caller caller, boolean readOnly) {
    if (!isEnlisted) {
      isEnlisted = true;
      isGuardRequired = true;
      isDeclaredReadOnly = readOnly;
      // Entries that passed without a guard while it was optional must be checked again.
      checkedEntries.retainAll(attemptedEntries);
    }
    addCaller(caller);
  }

  /** Enlists the callers with the inner of two stacked {@linkplain ConnectionHandler wrappers}. */
  void transferTo(GuardedTransaction inner) {
    callerByEntry.values().forEach(caller -> inner.enlist(caller, isDeclaredReadOnly));
  }

  /** Returns any caller that has used this transaction, or null if there is none. */
  @Nullable Caller caller() {
    return callerByEntry.isEmpty() ? null : callerByEntry.values().iterator().next();
  }

  boolean isEnlisted() {
    return isEnlisted;
  }

  boolean isGuardRequired() {
    return isGuardRequired;
  }

  boolean isRefused() {
    return isRefused;
  }

  /** Returns whether each entry's guard is in place, or has proved impossible. */
  boolean isChecked() {
    return !callerByEntry.isEmpty() && checkedEntries.size() == callerByEntry.size();
  }

  boolean wasGuardAttempted() {
    return !attemptedEntries.isEmpty();
  }

  Set<FenceEntry> attemptedEntries() {
    return attemptedEntries;
  }

  boolean isDenied() {
    return deniedEntry != null;
  }

  /** Refuses the transaction if it runs in the fence's own database, but could not be guarded. */
  void requireMayWrite() throws SQLException {
    FenceEntry denied = deniedEntry;
    if (denied != null) {
      isRefused = true;
      forgetGuards(); // So that the commit tries again, and fails too.
      throw outOfReachException(denied, /* cause= */ null);
    }
  }

  boolean hasWork() {
    return hasWork;
  }

  void recordWork() {
    hasWork = true;
  }

  boolean hasUnseenBeginning() {
    return hasUnseenBeginning;
  }

  void recordUnseenBeginning() {
    hasUnseenBeginning = true;
  }

  /** Notes that SQL set the transaction's mode, so only the server knows if it is read-only. */
  void recordModeSetInSql() {
    isModeSetInSql = true;
  }

  void recordRollbackToSavepoint() {
    // The savepoint may be older than the guard, in which case the rollback undoes the guard.
    if (hasWorkBeforeGuard) {
      requireRecheck();
    }
  }

  /**
   * Notes that the transaction may have ended, so that every entry must be checked again. That
   * includes entries that needed no guard, because the next transaction need not be read-only.
   */
  void forgetGuards() {
    checkedEntries.clear();
    deniedEntry = null;
  }

  /** Makes the next {@code guard} call repeat the earlier guards, whose locks may be gone. */
  void requireRecheck() {
    checkedEntries.removeAll(attemptedEntries);
  }

  /** Guards the transaction under each entry that has not been checked yet. */
  void guard(Connection connection, @Nullable FenceTable table, boolean isConnectionReadOnly)
      throws SQLException {
    for (Map.Entry<FenceEntry, Caller> each : callerByEntry.entrySet()) {
      FenceEntry entry = each.getKey();
      if (checkedEntries.contains(entry)) {
        continue;
      }
      boolean readOnly = isConnectionReadOnly || isDeclaredReadOnly;
      try {
        if (guardEntry(connection, entry, each.getValue(), table, readOnly) == Access.NONE) {
          if (table != null && entry.hasAddressOf(connection)) {
            deniedEntry = entry;
          } else if (!readOnly && !each.getValue().ignoresOtherDatabases()) {
            each.getValue().unfenced(OUT_OF_REACH_WARNING);
          }
        }
      } catch (StaleTokenException | NotLeadingException e) {
        throw refuse(entry, each.getValue(), e);
      }
      checkedEntries.add(entry);
      hasWorkBeforeGuard |= hasWork;
    }
  }

  /**
   * Repeats the guards of a checked transaction, because another transaction may have replaced it
   * unseen. An impossible guard is no error here. The first guard is probably still in place, and
   * the work may since have changed its role or locked tables.
   */
  void repeatGuards(Connection connection, FenceTable table) throws SQLException {
    for (Map.Entry<FenceEntry, Caller> each : callerByEntry.entrySet()) {
      FenceEntry entry = each.getKey();
      try {
        if (entry.access(table, connection) == Access.FULL) {
          attemptedEntries.add(entry);
          entry.guardUntilReleased(table, connection);
        }
      } catch (StaleTokenException e) {
        throw refuse(entry, each.getValue(), e);
      } catch (SQLException e) {
        // Only MySQL can continue after an impossible guard. In PostgreSQL, the error has aborted
        // the transaction, which the application must learn.
        if (!table.canLoseGuard() || !table.isOutOfReach(e)) {
          throw e;
        }
      }
    }
  }

  private SQLException refuse(FenceEntry entry, Caller caller, Exception reason) {
    isRefused = true;
    return caller.refusal(entry, reason);
  }

  /**
   * Guards under one entry. Returns {@code FULL} if the guard is in place, {@code READ_ONLY} if the
   * database prevents writes instead, and {@code NONE} if the guard is impossible but optional.
   */
  private Access guardEntry(
      Connection connection,
      FenceEntry entry,
      Caller caller,
      @Nullable FenceTable table,
      boolean readOnly)
      throws SQLException, StaleTokenException {
    // The lease is checked only before the first guard. After that, the stored token decides.
    if (!attemptedEntries.contains(entry)) {
      entry.requireLease();
    }
    // PostgreSQL cannot guard a read-only transaction, so make the server reject its writes.
    if (isDeclaredReadOnly && table != null && table.forbidWrites(connection)) {
      return Access.READ_ONLY;
    }
    // An impossible guard fails a refused transaction, which must stay refused. It also fails a
    // transaction whose guard is required, unless that one is read-only or began unseen.
    boolean isRequiredHere =
        isGuardRequired && (!caller.ignoresOtherDatabases() || entry.hasAddressOf(connection));
    boolean failsWithoutGuard = isRefused || (isRequiredHere && !readOnly && !hasUnseenBeginning);
    SQLException cause = null;
    if (table != null) {
      try {
        // A failed guard can abort the transaction. That does harm if the transaction could have
        // continued without a guard, because the guard is optional or SQL may have made the
        // transaction read-only. In those cases, first ask whether a guard is possible. A repeated
        // guard in MySQL skips that round trip.
        boolean isRecheck = table.canLoseGuard() && attemptedEntries.contains(entry);
        boolean mustCheckAccess = !isRecheck && (isModeSetInSql || !failsWithoutGuard);
        Access access = mustCheckAccess ? entry.access(table, connection) : Access.FULL;
        if (access == Access.FULL) {
          // Add the entry first, because even a guard that fails must be released.
          attemptedEntries.add(entry);
          entry.guardUntilReleased(table, connection);
        }
        if (access != Access.NONE) {
          return access;
        }
      } catch (SQLException e) {
        if (!table.isOutOfReach(e)) {
          throw e;
        }
        cause = e;
      }
    }
    if (failsWithoutGuard) {
      isRefused = true;
      throw outOfReachException(entry, cause);
    }
    return Access.NONE;
  }

  private static SQLException outOfReachException(FenceEntry entry, @Nullable SQLException cause) {
    return new SQLException(
        ("Cannot guard a transaction of election %s, because its connection cannot lock the leader's"
                + " row in primacy_fence. A fence protects one database: write to others without"
                + " fencing. In that database, use the leader's login and a role with the"
                + " fence's permissions.")
            .formatted(entry.election()),
        "25000", // The SQL state "invalid transaction state".
        cause);
  }

  /** Removes the guards' {@link MysqlMark}s, if any, after the transaction has ended. */
  void release(FenceTable table, Connection connection) {
    attemptedEntries.forEach(entry -> entry.release(table, connection));
  }

  /**
   * Like {@link #release}, but for a transaction that may still be open. Keeps the mark by which a
   * new leader can find and kill the connection.
   */
  void abandon(FenceTable table, Connection connection) {
    attemptedEntries.forEach(entry -> entry.abandon(table, connection));
  }
}
