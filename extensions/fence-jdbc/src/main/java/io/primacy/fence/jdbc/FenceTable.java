package io.primacy.fence.jdbc;

import io.primacy.election.FencingToken;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The database-specific operations on the table {@code primacy_fence}, which has one row per
 * election. A new leader <em>enters</em> by writing its token to that row, and what it wrote is its
 * <em>entry</em>. A transaction is <em>guarded</em> once it has locked the row and found its
 * leader's entry there. The parameter {@code ownRow} is always the caller's entry.
 *
 * <p>The share lock on the election's row provides safety: a transaction that holds it and has read
 * its own token prevents later leaders from entering until its commit, at each isolation level.
 */
interface FenceTable {

  /**
   * The last entry of an election. The random {@code process} id tells apart two processes that
   * were given the same token, as after the store was wiped.
   *
   * @param hasSlots whether this process has created {@link PostgresSlots} with the entry
   */
  record Row(long token, String node, UUID process, boolean hasSlots, FenceLocation location) {

    Row(long token, String node, UUID process) {
      this(token, node, process, /* hasSlots= */ false, FenceLocation.DEFAULT);
    }

    Row withLocation(FenceLocation found) {
      return new Row(token, node, process, hasSlots, found);
    }

    boolean isSameEntry(Row other) {
      return token == other.token && process.equals(other.process);
    }

    void requireSameEntry(String election, Row last) throws StaleTokenException {
      if (!last.isSameEntry(this)) {
        throw staleTokenException(election, last);
      }
    }

    StaleTokenException staleTokenException(String election, Row last) {
      FencingToken ownToken = new FencingToken(token);
      FencingToken found = new FencingToken(last.token);
      return last.token < token
          ? StaleTokenException.forLostWrites(election, ownToken, found)
          : new StaleTokenException(election, ownToken, found, last.node);
    }

    SQLException missingRowException(String election) {
      return new MissingRowException(
          ("The row of election %s is missing in primacy_fence, although token %d has entered. End this"
                  + " leadership, and find out why the row was deleted.")
              .formatted(election, token));
    }
  }

  /** Thrown if a transaction cannot see the row of an entry. */
  final class MissingRowException extends SQLException {
    private static final long serialVersionUID = 1;

    MissingRowException(String message) {
      super(message);
    }
  }

  /**
   * A guarded transaction: its id, and the server run (since the last restart or crash) in which
   * that id is unique. MySQL has only the ids of its connection and its server.
   */
  record Transaction(long id, String run) {}

  /** What became of a transaction whose commit failed. */
  enum Outcome {
    COMMITTED,
    ABORTED,
    UNKNOWN
  }

  /**
   * Whether the open transaction of a connection can be guarded. {@code NONE} means that the
   * connection cannot use the fence, for example because it leads to another database.
   */
  enum Access {
    FULL,
    /** The transaction cannot be guarded, but the database keeps it from writing. */
    READ_ONLY,
    NONE;

    /** Returns {@code NONE} if the table has never seen this entry, as in another database. */
    static Access fromLastEntry(Optional<Row> last, Row ownRow) {
      return last.isPresent() && last.get().token() >= ownRow.token() ? FULL : NONE;
    }
  }

  /** Creates or updates the table, and returns the version of the schema. */
  int migrate(Connection connection) throws SQLException;

  /** Returns the last entry of an election, if there was one. */
  default Optional<Row> row(Connection connection, String election) throws SQLException {
    return row(connection, election, FenceLocation.DEFAULT);
  }

  Optional<Row> row(Connection connection, String election, FenceLocation location)
      throws SQLException;

  /** Like {@link #row}, but inside a guarded transaction, whose snapshot it must not affect. */
  default Optional<Row> rowInGuardedTransaction(Connection connection, String election, Row ownRow)
      throws SQLException {
    return row(connection, election, ownRow.location());
  }

  /**
   * Returns an id that changes when another server takes over the database. In PostgreSQL, it also
   * changes with each restart or crash.
   */
  String serverRunId(Connection connection) throws SQLException;

  boolean isReadOnly(Connection connection) throws SQLException;

  /**
   * Reads PostgreSQL's timeline, which rises with each promotion of a standby, in a separate
   * transaction. Empty if this database has no timelines.
   */
  default Optional<PostgresTimeline> timeline(Connection connection) throws SQLException {
    return Optional.empty();
  }

  /**
   * Returns whether a guard in the open transaction sees the rows that were committed this long
   * ago.
   */
  boolean seesCommitsOlderThan(Connection connection, Duration age) throws SQLException;

  /** Returns the location of the table that this connection uses. */
  FenceLocation locate(Connection connection) throws SQLException;

  /**
   * Determines whether the open transaction can be guarded, without aborting it. In a database
   * whose transactions survive an error, this or the guard may instead fail as {@linkplain
   * #isOutOfReach out of reach}.
   */
  Access access(Connection connection, String election, Row ownRow) throws SQLException;

  /** Returns whether it is certain, without a query, that the entry is in another database. */
  boolean isElsewhere(Connection connection, Row ownRow) throws SQLException;

  /** Returns whether a statement has failed because its connection cannot find or use the table. */
  boolean isOutOfReach(SQLException e);

  /**
   * Makes the open transaction read-only, if this database cannot guard read-only transactions.
   *
   * @return whether it did
   */
  default boolean forbidWrites(Connection connection) throws SQLException {
    return false;
  }

  /**
   * Prevents other leaders from entering until the transaction ends, if this entry is the last one.
   * The caller must {@link #release} the connection afterwards.
   */
  Transaction guard(Connection connection, String election, Row ownRow)
      throws SQLException, StaleTokenException;

  /** Like {@link #guard}, for a caller that will not ask for the transaction's outcome. */
  default void guardUntilReleased(Connection connection, String election, Row ownRow)
      throws SQLException, StaleTokenException {
    guard(connection, election, ownRow);
  }

  /** Like {@link #release}, for a transaction that may still be open. */
  default void abandon(Connection connection, Row ownRow) {}

  /**
   * Removes the {@link MysqlMark}s, by which a new leader finds guarded connections, after the
   * transaction has ended.
   */
  default void release(Connection connection, Row ownRow) {}

  /**
   * Returns whether a guarded transaction can end unnoticed, so that the next statement begins
   * another one. Then each transaction must be guarded again directly before its commit.
   */
  boolean canLoseGuard();

  /**
   * Fails if the database has no timeout for idle transactions. Without one, a frozen leader would
   * keep its row locks forever in a transaction that it did not guard at the start.
   *
   * @throws IllegalStateException if a setting is missing
   */
  void requireIdleTimeout(Connection connection) throws SQLException;

  /**
   * Commits if this entry is the last one. After a failure, the transaction is still open, unless
   * the connection was lost.
   *
   * @param queueBehindNewLeader whether to queue behind a new leader that is entering, which can be
   *     slower
   * @return whether no new leader was waiting, so that the next commit need not queue
   * @throws IllegalStateException if the transaction had to be guarded at its beginning
   */
  boolean commit(Connection connection, String election, Row ownRow, boolean queueBehindNewLeader)
      throws SQLException, StaleTokenException;

  /** Commits a guarded transaction, and fails unless the server has plainly confirmed that. */
  default void commitGuarded(Connection connection) throws SQLException {
    connection.commit();
  }

  /**
   * Enters in a separate transaction, which waits about this long for other transactions.
   *
   * @return the entry as the table has stored it
   */
  Row enter(Connection connection, String election, Row ownRow, Duration wait)
      throws SQLException, StaleTokenException;

  /**
   * Terminates the connections whose transactions prevent this leader from entering, then enters
   * like {@link #enter}, with a short wait.
   *
   * @param terminatedIds receives the ids that the server gives to these connections
   */
  Row enterByForce(Connection connection, String election, Row ownRow, Set<Long> terminatedIds)
      throws SQLException, StaleTokenException;

  /**
   * Waits at most about this long for an {@link #enterByForce} that is under way. It terminates
   * connections before it changes the row, so until it ends, the row does not show why they are
   * gone.
   */
  void awaitForcedEntry(Connection connection, String election, Row ownRow, Duration wait)
      throws SQLException;

  /**
   * After the row is written, waits for the work of former leaders that has {@linkplain
   * #canLoseGuard lost its guard}, and then terminates its connections.
   *
   * @param graceDeadline when to stop waiting and terminate the connections, as {@link
   *     System#nanoTime}
   * @param deadline when to fail if they are still open
   */
  default void endFormerWork(
      Connection connection, String election, Row entered, long graceDeadline, long deadline)
      throws SQLException, StaleTokenException {}

  /** Returns how long {@link #enterByForce} can take, including getting a connection. */
  Duration maxForcedEntryTime();

  /** Returns whether a leader could not enter because another transaction holds a lock. */
  boolean isBlocked(SQLException e);

  /**
   * Returns advice for an error message: what else can hold the lock after {@link #enterByForce},
   * and how to find it.
   */
  String blockedEntryAdvice();

  /**
   * Returns whether the outcome of a commit is unknown after this exception. If not, the
   * transaction is aborted.
   */
  boolean isOutcomeUnknown(SQLException e);

  /**
   * Returns whether a transaction has certainly ended, given that this connection has rolled back.
   */
  boolean isOver(Connection connection, Transaction transaction, Row ownRow) throws SQLException;

  /** Returns the outcome of a transaction whose commit failed, asking the database if possible. */
  Outcome outcomeOf(
      Connection connection,
      String election,
      Row ownRow,
      Transaction transaction,
      SQLException failure)
      throws SQLException;
}
