package io.primacy.fence.jdbc;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Diagnoses and reports a failed check of a leader's token. A transaction passes that check only if
 * {@code primacy_fence} holds exactly the leader's <em>entry</em>: the token and process id that it
 * stored when it took over. A failure has one of three causes:
 *
 * <ul>
 *   <li>A later leader has stored its token. This is the ordinary rejection.
 *   <li>The database has lost the entry, in its own failover or a restore, so the token is lower or
 *       the row is missing. Transactions never write the token, so all will fail, and the
 *       leadership must end.
 *   <li>The entry only seems lost, because the transaction reads a lagging replica, a former
 *       primary, an old snapshot or another database. The leadership must continue.
 * </ul>
 */
final class Rejections {

  interface Listener {
    /** Called for each transaction that is rejected because a later leader has entered. */
    void transactionRejected();

    /** Called at most once, when the database turns out to have lost the entry. */
    default void entryLost() {}
  }

  /** A statement of the fence that looks for the entry. */
  interface Check<T> {
    T run() throws SQLException, StaleTokenException;
  }

  /** A {@link Check} without a result. */
  interface VoidCheck {
    void run() throws SQLException, StaleTokenException;
  }

  private static final Logger LOG = System.getLogger(FenceEntry.class.getName());

  private static final String READ_ONLY = "25006";

  private final String election;
  private final FenceTable.Row row;
  private final Optional<PostgresTimeline> timeline;
  private final long enteredAtNanos = System.nanoTime();
  private final AtomicBoolean hasWarnedOfFormerPrimary = new AtomicBoolean();
  private final AtomicBoolean isLost = new AtomicBoolean();
  private volatile Listener listener = () -> {};

  /**
   * @param timeline the timeline of the PostgreSQL server that stored the entry, which rises with
   *     each promotion of a standby; empty if unknown
   */
  Rejections(String election, FenceTable.Row row, Optional<PostgresTimeline> timeline) {
    this.election = election;
    this.row = row;
    this.timeline = timeline;
  }

  void setListener(Listener newListener) {
    listener = newListener;
  }

  boolean isEntryLost() {
    return isLost.get();
  }

  /** Runs a check, and examines its connection if the check fails. */
  <T> T runCheck(Connection connection, Check<T> check) throws SQLException, StaleTokenException {
    try {
      return check.run();
    } catch (StaleTokenException e) {
      reportStaleToken(connection, e);
      throw e;
    } catch (FenceTable.MissingRowException e) {
      requirePrimary(connection);
      // Also rule out another database, and a snapshot that is older than the entry.
      Duration entryAge = Duration.ofNanos(System.nanoTime() - enteredAtNanos);
      if (row.location().hasAddressOf(connection)
          && FenceTables.of(connection).seesCommitsOlderThan(connection, entryAge)) {
        markEntryLost("its row in primacy_fence is gone");
      }
      throw e;
    } catch (SQLException e) {
      if (Jdbc.reportsMissingTable(e) && row.location().hasAddressOf(connection)) {
        markEntryLost("a table of the fence is gone");
      }
      throw e;
    }
  }

  /** Like {@link #runCheck}, for a check without a result. */
  void runVoidCheck(Connection connection, VoidCheck check)
      throws SQLException, StaleTokenException {
    runCheck(
        connection,
        () -> {
          check.run();
          return true;
        });
  }

  /**
   * Reports a rejected token.
   *
   * @throws SQLException if a replica or a former primary has rejected it, because the caller
   *     should then retry
   */
  void reportStaleToken(Connection connection, StaleTokenException stale) throws SQLException {
    if (stale.isCausedByLostWrites()) {
      requirePrimary(connection);
      markEntryLost("primacy_fence is back at token " + stale.highest().value());
    } else {
      listener.transactionRejected();
    }
  }

  /* Fails on a replica, and on a former primary, whose timeline is older than the entry's. */
  private void requirePrimary(Connection connection) throws SQLException {
    requireWritable(connection);
    // Accept the server unless both timelines are known and the server's is the older one.
    if (timeline
        .flatMap(entryTimeline ->
            PostgresTimeline.of(connection).filter(found -> found.precedes(entryTimeline)))
        .isEmpty()) {
      return;
    }
    String problem =
        ("A transaction of %s has reached a former primary that still accepts writes. Stop that server at once."
                + " If you have gone back to it on purpose, or restored it, restart this node.")
            .formatted(election);
    if (!hasWarnedOfFormerPrimary.getAndSet(true)) {
      LOG.log(Level.WARNING, problem);
    }
    throw new SQLException(problem, READ_ONLY);
  }

  /** Fails on a read-only server, where a missing write may be replication lag, not a loss. */
  static void requireWritable(Connection connection) throws SQLException {
    if (FenceTables.of(connection).isReadOnly(connection)) {
      throw new SQLException(
          "This connection has reached a read-only server, whose primacy_fence is out of date. Try again on the primary.",
          READ_ONLY);
    }
  }

  private void markEntryLost(String evidence) {
    if (!isLost.getAndSet(true)) {
      listener.entryLost();
      warnOfLoss(
          "%s has entered the fence with token %d, but %s"
              .formatted(election, row.token(), evidence));
    }
  }

  static void warnOfLoss(String evidence) {
    LOG.log(
        Level.WARNING,
        "The database has lost commits, probably in a failover or a restore: {0}. The work needs a new token to continue. Check your data for lost writes, and make sure that only one server accepts writes.",
        evidence);
  }
}
