package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.BorrowedConnection.MIN_WAIT;
import static io.primacy.fence.jdbc.Sql.oneLine;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.primacy.election.spi.jdbc.MysqlDurability;
import io.primacy.fence.jdbc.MysqlHolders.Holder;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The {@link FenceTable} for MySQL and MariaDB. A new leader <em>enters</em> by writing its token
 * to the election's row. Each transaction runs a <em>guard</em>, a query that share-locks the row
 * and checks the token.
 *
 * <p>A stored procedure or DDL can commit in the middle of the guarded work, which releases the
 * lock on the row. The work could then commit again without a check. Therefore, each guard also
 * {@linkplain MysqlMark marks} its connection with a named lock, which survives commits, and a new
 * leader has entered only when it has written the row and no marked work of a former leader is
 * left.
 *
 * <p>InnoDB grants the lock on the row in order, so that a stream of transactions cannot block a
 * new leader.
 */
final class MysqlTable implements FenceTable {

  private static final int DUPLICATE = 1062;
  private static final int NO_SUCH_TABLE = 1146;
  private static final int PERMISSION_DENIED = 1142;
  private static final int LOCK_TIMEOUT = 1205;
  private static final int DEADLOCK = 1213;
  private static final int NOT_IN_LOCK_TABLES = 1100;

  /* 1044: no access to the database. 1049: no such database. */
  private static final Set<Integer> OUT_OF_REACH =
      Set.of(NO_SUCH_TABLE, PERMISSION_DENIED, 1044, 1049, NOT_IN_LOCK_TABLES);

  private static final String USER = "substring_index(user(), '@', 1)";
  /* Selects the quoted name of the current database, and the user that has logged in. */
  private static final String SCHEMA =
      "select concat('`', replace(database(), '`', '``'), '`'), " + USER;

  private static final Duration MIGRATION_WAIT = Duration.ofSeconds(5);

  private static final String SELECT_ROW =
      "select token, node, process from primacy_fence where election = ?";

  /*
   * An empty string. With sql_mode = EMPTY_STRING_IS_NULL, MariaDB turns empty literals and
   * parameters into NULL.
   */
  private static final String EMPTY = "left('-', 0)";

  private static final String CREATE_ROW =
      oneLine(
          "insert into primacy_fence (election, token, node, process) values (?, 0, %s, ?)", EMPTY);

  private static final String STORE_TOKEN =
      oneLine(
          """
          update primacy_fence set token = ?, node = coalesce(?, %1$s),
            -- The prefix stays, because the new leader finds the marks of former leaders by it.
            process = concat(left(process, %2$s), ?),
            since = current_timestamp(6)
          where election = ?
            -- A later leader may have entered since we read the row, and must not be overwritten.
            -- Only the same process may store the same token again.
            and (token < ? or token = ? and substring(process, %2$s + 1) = ?)
          """,
          EMPTY, MysqlMark.INHERITED_LENGTH);

  private final MysqlDurability durability;

  MysqlTable(MysqlDurability durability) {
    this.durability = durability;
  }

  @Override
  public int migrate(Connection connection) throws SQLException {
    try (BorrowedConnection borrowed =
        BorrowedConnection.open(connection, durability, MIGRATION_WAIT)) {
      if (!tableExists(borrowed)) {
        borrowed.run(script());
      }
      // MySQL's schema has only one version.
      return 1;
    } catch (SQLException e) {
      throw e.getErrorCode() == PERMISSION_DENIED ? permissionDenied(e) : e;
    }
  }

  private static SQLException permissionDenied(SQLException e) {
    return new SQLException(
        "The database user cannot create or read the table of the fence: "
            + e.getMessage()
            + ". Grant it CREATE, SELECT, INSERT and UPDATE on primacy_fence, or let an administrator"
            + " apply mysql/V1__primacy_fence.sql and grant the others.",
        e.getSQLState(),
        e.getErrorCode(),
        e);
  }

  private static boolean tableExists(BorrowedConnection borrowed) throws SQLException {
    // Check the catalog first to avoid a failing query, because MariaDB Connector/J logs each error
    // as a warning.
    String catalogQuery =
        "select 1 from information_schema.tables"
            + " where table_schema = database() and table_name = 'primacy_fence'";
    if (borrowed.queryLongs(catalogQuery).isEmpty()) {
      return false;
    }
    try {
      borrowed.run("select 1 from primacy_fence limit 0");
      return true;
    } catch (SQLException e) {
      if (e.getErrorCode() == NO_SUCH_TABLE) {
        return false;
      }
      throw e;
    }
  }

  private static String script() {
    String name = "mysql/V1__primacy_fence.sql";
    try (InputStream in = MysqlTable.class.getResourceAsStream(name)) {
      return new String(Objects.requireNonNull(in, name).readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Optional<Row> row(Connection connection, String election, FenceLocation location)
      throws SQLException {
    try (PreparedStatement statement =
            BorrowedConnection.prepare(connection, location.qualify(SELECT_ROW), election);
        ResultSet rows = statement.executeQuery()) {
      return rows.next() ? Optional.of(MysqlGuard.readRow(rows)) : Optional.empty();
    } catch (SQLException e) {
      throw e.getErrorCode() == NO_SUCH_TABLE
          ? new SQLException(
              "There is no table primacy_fence. Call JdbcFence.migrate once, or apply"
                  + " mysql/V1__primacy_fence.sql of this library.",
              e.getSQLState(),
              e.getErrorCode(),
              e)
          : e;
    }
  }

  /*
   * A LockFence keeps one row per node, and calls this with a former holder's row name as the
   * election. The read locks that row, so it also marks the connection, which that node can then
   * kill if it blocks a new token.
   */
  @Override
  public Optional<Row> rowInGuardedTransaction(Connection connection, String election, Row ownRow)
      throws SQLException {
    return MysqlGuard.readRowWithLock(connection, election, ownRow);
  }

  /*
   * Returns the server id, which changes in a failover, but not in a restart or a restore in place.
   */
  @Override
  public String serverRunId(Connection connection) throws SQLException {
    return Jdbc.queryString(connection, "select @@server_id");
  }

  /*
   * Some versions of MariaDB return OFF instead of 0. Aurora's replicas set only innodb_read_only.
   */
  @Override
  public boolean isReadOnly(Connection connection) throws SQLException {
    return !Jdbc.queryString(connection, "select concat(@@read_only, @@innodb_read_only)")
        .matches("(0|OFF)+");
  }

  /* Locking reads see the latest row at every isolation level. */
  @Override
  public boolean seesCommitsOlderThan(Connection connection, Duration age) {
    return true;
  }

  @Override
  public FenceLocation locate(Connection connection) throws SQLException {
    return FenceLocation.of(connection, SCHEMA);
  }

  @Override
  public Access access(Connection connection, String election, Row ownRow) throws SQLException {
    if (isElsewhere(connection, ownRow)) {
      return Access.NONE;
    }
    try (PreparedStatement statement = connection.prepareStatement("select " + USER);
        ResultSet rows = statement.executeQuery()) {
      if (!rows.next() || !ownRow.location().user().equals(rows.getString(1))) {
        return Access.NONE; // The next leader could not end this session, and so could not enter.
      }
    }
    // Another URL may still lead to the leader's database, so look for the token there.
    return ownRow.location().hasUrlOf(connection)
        ? Access.FULL
        : Access.fromLastEntry(MysqlGuard.readRowWithLock(connection, election, ownRow), ownRow);
  }

  /* A connection reaches all databases of its server, whichever one its URL names. */
  @Override
  public boolean isElsewhere(Connection connection, Row ownRow) {
    return !ownRow.location().isInMysql();
  }

  @Override
  public boolean isOutOfReach(SQLException e) {
    return OUT_OF_REACH.contains(e.getErrorCode());
  }

  @Override
  public void abandon(Connection connection, Row ownRow) {
    MysqlGuard.abandon(connection, ownRow);
  }

  /* MySQL cannot look up a past transaction, so the result holds the connection's id instead. */
  @Override
  public Transaction guard(Connection connection, String election, Row ownRow)
      throws SQLException, StaleTokenException {
    return MysqlGuard.guardUntilRelease(connection, election, ownRow);
  }

  @Override
  public void guardUntilReleased(Connection connection, String election, Row ownRow)
      throws SQLException, StaleTokenException {
    try {
      guard(connection, election, ownRow);
    } catch (SQLException e) {
      // LOCK TABLES hides the fence's table. But while an earlier guard's mark is there, no later
      // leader has finished entering.
      if (e.getErrorCode() != NOT_IN_LOCK_TABLES || !MysqlGuard.isMarked(connection, ownRow)) {
        throw e;
      }
    }
  }

  @Override
  public boolean isOver(Connection connection, Transaction transaction, Row ownRow)
      throws SQLException {
    // The caller has rolled back, which ended the transaction unless the driver had reconnected.
    return MysqlGuard.isSameSession(connection, transaction.id(), ownRow);
  }

  @Override
  public void release(Connection connection, Row ownRow) {
    MysqlGuard.release(connection, ownRow);
  }

  /* After a deadlock, the server has rolled back the transaction, and after DDL, it has committed
  it. If the application continues on the connection, the next statement begins another one. */
  @Override
  public boolean canLoseGuard() {
    return true;
  }

  /* MySQL has no timeout for idle transactions, so commit() requires an initial guard instead. */
  @Override
  public void requireIdleTimeout(Connection connection) {}

  @Override
  public boolean commit(
      Connection connection, String election, Row ownRow, boolean queueBehindNewLeader)
      throws SQLException, StaleTokenException {
    MysqlGuard.checkBeforeCommit(connection, election, ownRow);
    connection.commit();
    return true;
  }

  @Override
  public Row enter(Connection connection, String election, Row ownRow, Duration wait)
      throws SQLException, StaleTokenException {
    try (BorrowedConnection borrowed = BorrowedConnection.open(connection, durability, wait)) {
      requireNotStale(connection, election, ownRow);
      return write(borrowed, election, ownRow);
    }
  }

  @Override
  public Row enterByForce(
      Connection connection, String election, Row ownRow, Set<Long> terminatedIds)
      throws SQLException, StaleTokenException {
    try (BorrowedConnection borrowed = BorrowedConnection.open(connection, durability, MIN_WAIT)) {
      Optional<Row> last = row(connection, election);
      if (last.isEmpty() || last.get().token() >= ownRow.token()) {
        requireNotStale(connection, election, ownRow);
        return write(borrowed, election, ownRow);
      }
      String forcedEntryLock = MysqlMark.forcedEntryLockName(last.get().process());
      // This lock only makes awaitForcedEntry() wait, so continue even if it is not granted.
      borrowed.run("do get_lock(?, 0)", forcedEntryLock);
      try {
        return killHoldersAndWrite(borrowed, election, ownRow, last.get(), terminatedIds);
      } finally {
        borrowed.releaseLock(forcedEntryLock);
      }
    }
  }

  private Row killHoldersAndWrite(
      BorrowedConnection borrowed, String election, Row ownRow, Row last, Set<Long> terminatedIds)
      throws SQLException, StaleTokenException {
    Connection connection = borrowed.connection();
    MysqlHolders holders = new MysqlHolders(borrowed, last.process());
    List<Holder> working = holders.findWorking();
    // If nothing has been killed yet, try killing only the connections with guarded work in
    // progress. Those that are merely suspected of locking the row may be back in their pool, doing
    // unrelated work.
    if (terminatedIds.isEmpty() && !working.isEmpty()) {
      requireNotStale(connection, election, ownRow);
      holders.kill(working, terminatedIds);
      try {
        return write(borrowed, election, ownRow);
      } catch (SQLException e) {
        if (!isBlocked(e)) {
          throw e;
        }
      }
    }
    List<Holder> suspected = holders.findSuspected();
    requireNotStale(connection, election, ownRow);
    holders.kill(suspected, terminatedIds);
    return write(borrowed, election, ownRow);
  }

  @Override
  public void awaitForcedEntry(Connection connection, String election, Row ownRow, Duration wait)
      throws SQLException {
    BorrowedConnection.awaitLock(connection, MysqlMark.forcedEntryLockName(ownRow.process()), wait);
  }

  @Override
  public void endFormerWork(
      Connection connection, String election, Row entered, long graceDeadline, long deadline)
      throws SQLException, StaleTokenException {
    try (BorrowedConnection borrowed = BorrowedConnection.open(connection, durability, MIN_WAIT)) {
      MysqlHolders holders = new MysqlHolders(borrowed, entered.process());
      Set<Long> terminatedIds = new TreeSet<>();
      while (true) {
        List<Holder> working = holders.findWorking();
        // Check this after the search: if a later leader has entered, the work found may be that
        // leader's.
        entered.requireSameEntry(election, requireRow(connection, election, entered));
        if (working.isEmpty()) {
          return;
        }
        long now = System.nanoTime();
        // Kill once the grace period is over. After that, fail if another wait would end too late.
        if (!terminatedIds.isEmpty() && now + MIN_WAIT.toNanos() - deadline > 0) {
          throw connectionsStillOpenException(election, entered, working);
        }
        if (now - graceDeadline >= 0) {
          holders.kill(working, terminatedIds);
        }
        holders.await(working.getFirst(), Duration.ofNanos(graceDeadline - now));
      }
    }
  }

  private static SQLException connectionsStillOpenException(
      String election, Row entered, List<Holder> working) {
    return new SQLTimeoutException(
        ("Token %d of election %s could not enter in time: the server has not yet closed the"
                + " connections %s of a former leader. It may be rolling back a large transaction;"
                + " check SHOW PROCESSLIST.")
            .formatted(entered.token(), election, MysqlHolders.ids(working)));
  }

  /*
   * Checked before each step, so that a stale leader neither delays nor kills other transactions.
   */
  private void requireNotStale(Connection connection, String election, Row ownRow)
      throws SQLException, StaleTokenException {
    Optional<Row> last = row(connection, election);
    if (last.isPresent() && last.get().token() >= ownRow.token()) {
      requireOwnEntry(election, ownRow, last.get());
    }
  }

  private static void requireOwnEntry(String election, Row ownRow, Row last)
      throws StaleTokenException {
    if (last.token() != ownRow.token() || !processSuffix(last).equals(processSuffix(ownRow))) {
      throw ownRow.staleTokenException(election, last);
    }
  }

  /* Returns the part of the process id that is not inherited: 62 random bits per process. */
  private static String processSuffix(Row row) {
    return row.process().toString().substring(MysqlMark.INHERITED_LENGTH);
  }

  private Row write(BorrowedConnection borrowed, String election, Row ownRow)
      throws SQLException, StaleTokenException {
    if (row(borrowed.connection(), election).isEmpty()) {
      try {
        borrowed.run(CREATE_ROW, election, ownRow.process().toString());
      } catch (SQLException e) {
        if (e.getErrorCode() != DUPLICATE) {
          throw e;
        } // A duplicate means that another node has created the row.
      }
    }
    String suffix = processSuffix(ownRow);
    borrowed.run(
        STORE_TOKEN,
        ownRow.token(),
        ownRow.node(),
        suffix,
        election,
        ownRow.token(),
        ownRow.token(),
        suffix);
    Row written = requireRow(borrowed.connection(), election, ownRow);
    requireOwnEntry(election, ownRow, written);
    return written.withLocation(locate(borrowed.connection()));
  }

  private Row requireRow(Connection connection, String election, Row ownRow) throws SQLException {
    return row(connection, election).orElseThrow(() -> ownRow.missingRowException(election));
  }

  @Override
  public Duration maxForcedEntryTime() {
    return MIN_WAIT.multipliedBy(2);
  }

  @Override
  public boolean isBlocked(SQLException e) {
    return e.getErrorCode() == LOCK_TIMEOUT || e.getErrorCode() == DEADLOCK;
  }

  @Override
  public String blockedEntryAdvice() {
    return "an XA transaction, another user or a lock on the table primacy_fence blocks it: find it"
        + " in information_schema.innodb_trx or with SHOW PROCESSLIST, and end it.";
  }

  /* Only SQL state class 40 (transaction rollback) proves that the commit failed. */
  @Override
  public boolean isOutcomeUnknown(SQLException e) {
    return !String.valueOf(e.getSQLState()).startsWith("40");
  }

  @Override
  public Outcome outcomeOf(
      Connection connection,
      String election,
      Row ownRow,
      Transaction transaction,
      SQLException failure) {
    return isOutcomeUnknown(failure) ? Outcome.UNKNOWN : Outcome.ABORTED;
  }
}
