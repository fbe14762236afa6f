package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Postgres.prepare;
import static io.primacy.fence.jdbc.Postgres.run;
import static io.primacy.fence.jdbc.PostgresOutcome.SERVER_RUN;
import static io.primacy.fence.jdbc.PostgresRestore.AND_NOT_RESTORING;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The {@link FenceTable} for PostgreSQL. A new leader <em>enters</em> by writing its token to the
 * election's row. Each transaction share-locks that row and checks the token, which is called a
 * <em>guard</em>. If such transactions block a new leader for too long, it terminates their
 * sessions: a <em>forced entry</em>.
 *
 * <p>The {@link AdvisoryLock} is taken before the lock on the row, so that a stream of transactions
 * cannot starve a new leader. A transaction takes both locks either at its beginning, or at its end
 * in one round trip with its commit. If it can, it locks a {@linkplain PostgresSlots slot} instead
 * of the row. A slot is a row of a second table that stands in for the election's row. It has only
 * one holder, so PostgreSQL need not write a <em>MultiXact</em>, its list of the transactions that
 * share a row lock.
 *
 * <p>Statements named {@code TRY_} never wait for the advisory lock. Those named {@code IN_ORDER}
 * queue for it behind a new leader that is entering.
 */
final class PostgresTable implements FenceTable {

  static final FenceTable INSTANCE = new PostgresTable();

  /*
   * The lock timeout of a forced entry. An attempt can take four times as long, because it can wait
   * for three locks and must get a connection.
   */
  private static final Duration FORCED_LOCK_WAIT = Duration.ofMillis(250);

  private static final String UNDEFINED_TABLE = "42P01";
  // 3F000: no such schema. 42501: insufficient privilege.
  private static final Set<String> OUT_OF_REACH = Set.of(UNDEFINED_TABLE, "3F000", "42501");
  private static final String CANCELLED = "57014";

  private static final String SELECT_ROW =
      "select token, node, process from primacy_fence where election = ?" + AND_NOT_RESTORING;

  /* Selects the table's schema, and the user that has logged in. */
  private static final String SCHEMA =
      "select relnamespace::regnamespace::text, session_user from pg_class"
          + " where oid = 'primacy_fence'::regclass";

  /*
   * True if the leader's role may terminate this session. Otherwise, a guard in this session could
   * keep the next leader out.
   */
  private static final String CAN_BE_TERMINATED =
      "exists (select from pg_roles leader, pg_roles own where leader.rolname = ?::name"
          + " and own.rolname = session_user and (leader.rolsuper or not own.rolsuper"
          + " and (pg_has_role(leader.oid, own.oid, 'usage')"
          + " or pg_has_role(leader.oid, 'pg_signal_backend', 'usage'))))";

  /*
   * Selects whether the transaction is read-only, and whether it may be guarded: the leader can
   * terminate this session, and the current role can read and lock the fence's tables. Reads only
   * the catalog, so that it cannot fail.
   */
  private static final String ACCESS =
      "select current_setting('transaction_read_only') = 'on', "
          + CAN_BE_TERMINATED
          + " and count(*) = ? from pg_class c,"
          + " pg_namespace n where n.oid = relnamespace and quote_ident(nspname) = ?"
          + " and relname in ('primacy_fence', ?::name) and has_schema_privilege(n.oid, 'usage')"
          + " and has_table_privilege(c.oid, 'select') and has_table_privilege(c.oid, 'update')";

  /*
   * The fast path of a guard: true if the row holds this leader's entry and a slot is locked. The
   * unused WITH query only takes the table lock that PostgresSlots.TAKE requires.
   */
  private static final String TRY_SLOT =
      "with participant as (select from primacy_fence for share) select "
          + PostgresSlots.TAKE
          + " = 1 from primacy_fence f where election = ? and token = ? and process = ?"
          + AND_NOT_RESTORING;

  /*
   * Selects the stored entry, the transaction's id, and the server run (the period between two
   * restarts or crashes) in which that id is unique. %s takes an optional extra column.
   */
  private static final String GUARD =
      "select token, node, process, txid_current(), "
          + SERVER_RUN
          + "%s from primacy_fence f where election = ?"
          + AND_NOT_RESTORING;

  /* Takes the advisory lock and locks the row. Finds no row if the advisory lock is not free. */
  private static final String TRY_GUARD =
      GUARD.formatted("") + " and " + AdvisoryLock.TRY_SHARE + " for share";

  /*
   * Like TRY_GUARD, but locks a slot if it can, and otherwise the row. Finds no row if it has
   * locked neither. The offset keeps PostgreSQL from evaluating the outer filter, and so from
   * taking locks, for the rows of other elections.
   */
  private static final String TRY_GUARD_WITH_SLOT =
      "select token, node, process, txid_current(), "
          + SERVER_RUN
          + " from (select tableoid, * from primacy_fence where election = ?"
          + AND_NOT_RESTORING
          + " offset 0) f"
          + " where coalesce("
          + PostgresSlots.TAKE
          + ", (select 1 from primacy_fence r where r.election = f.election and r.token = f.token"
          + " and r.process = f.process and "
          + AdvisoryLock.TRY_SHARE
          + " for share)) = 1";

  /* PostgreSQL locks a row after it evaluates the select list, so the advisory lock comes first. */
  private static final String GUARD_IN_ORDER =
      GUARD.formatted(", " + AdvisoryLock.SHARE) + " for share";

  /*
   * Checks the token and commits, in the form "select 1 / n; commit". If no row holds this leader's
   * entry, n is 0, and the division by zero aborts the transaction. Otherwise n is 1 with the
   * advisory lock and 2 without it, so the integer division yields 1 or 0. The first %s is
   * SLOT_FIRST or empty, and the second takes the advisory lock. PostgreSQL evaluates the filter
   * before it locks the row, and again if the row changed while it waited for the lock.
   */
  private static final String COMMIT =
      "select 1 / coalesce(%s(select case when %s then 1 else 2 end from primacy_fence f"
          + " where election = ? and token = ? and process = ?"
          + AND_NOT_RESTORING
          + " for share), 0); commit";

  /* A first argument for the coalesce in COMMIT, so that the row is locked only if no slot is. */
  private static final String SLOT_FIRST =
      "(select "
          + PostgresSlots.TAKE
          + " from primacy_fence f where election = ? and token = ? and process = ?"
          + AND_NOT_RESTORING
          + "), ";

  private static final String TRY_COMMIT = COMMIT.formatted("", AdvisoryLock.TRY_SHARE);
  private static final String COMMIT_IN_ORDER = COMMIT.formatted("", AdvisoryLock.SHARE);
  private static final String TRY_COMMIT_WITH_SLOT =
      COMMIT.formatted(SLOT_FIRST, AdvisoryLock.TRY_SHARE);
  private static final String COMMIT_IN_ORDER_WITH_SLOT =
      COMMIT.formatted(SLOT_FIRST, AdvisoryLock.SHARE);

  private static final String ENDS_IDLE_TRANSACTIONS =
      "select current_setting('idle_in_transaction_session_timeout') <> '0'";

  private static final String CREATE_ROW =
      "insert into primacy_fence (election, token, node, process, since)"
          + " values (?, 0, '', ?, now()) on conflict do nothing";

  private static final String TRY_LOCK =
      "select " + AdvisoryLock.TRY_EXCLUSIVE + " from primacy_fence f where election = ?";

  private static final String LOCK =
      "select " + AdvisoryLock.TAKE_EXCLUSIVE + " from primacy_fence f where election = ?";

  /* Takes a second advisory lock during a forced entry. AWAIT_FORCE waits for its release. */
  private static final String ANNOUNCE_FORCE =
      "select " + AdvisoryLock.ANNOUNCE_FORCE + " from primacy_fence f where election = ?";

  private static final String AWAIT_FORCE =
      "select " + AdvisoryLock.AWAIT_FORCE + " from primacy_fence f where election = ?";

  private static final String LOCK_TIMEOUT = "select set_config('lock_timeout', ?, true)";

  private static final String STATEMENT_TIMEOUT = "select set_config('statement_timeout', ?, true)";

  /* Stores a higher token, or the same token again for the same process. */
  private static final String ENTER =
      "update primacy_fence set token = ?, node = ?, process = ?, since = clock_timestamp()"
          + " where election = ? and (token < ? or token = ? and process = ?)";

  /*
   * Takes a key-share lock, which never waits for a leader's transaction. If others have locked the
   * row too, its system column xmax then names a MultiXact that lists all holders.
   */
  private static final String JOIN_HOLDERS =
      "select 1 from primacy_fence where election = ? and token < ? for key share";

  /*
   * Terminates the sessions that hold the row lock (the members of the MultiXact in xmax) or the
   * advisory lock. If nobody else holds the row, xmax is this transaction's own id, which the case
   * expression finds in pg_locks and skips. JOIN_HOLDERS must be sent in the same request for that
   * to work: the driver's autosave option wraps each request in a savepoint with its own id, which
   * disappears from pg_locks when the savepoint is released.
   */
  private static final String TERMINATE_HOLDERS =
      JOIN_HOLDERS
          + "; select pid, pg_terminate_backend(pid) from (select l.pid from primacy_fence f,"
          + " pg_get_multixact_members(case when not exists (select from pg_locks own"
          + " where own.pid = pg_backend_pid() and own.transactionid = f.xmax)"
          + " then f.xmax end) m, pg_locks l where f.election = ? and f.token < ? and m.mode <> 'keysh'"
          + " and l.locktype = 'transactionid' and l.transactionid = m.xid and l.granted"
          + " and l.pid <> pg_backend_pid()"
          + " union select l.pid from primacy_fence f, lateral "
          + AdvisoryLock.HOLDERS
          + " l where f.election = ? and f.token < ?) holders";

  /*
   * True if each statement gets a new snapshot, or the transaction is younger than the given age.
   */
  private static final String SEES_COMMITS =
      "select current_setting('transaction_isolation') like 'read %' or clock_timestamp() - now() < ? * interval '1 millisecond'";

  private PostgresTable() {}

  @Override
  public int migrate(Connection connection) throws SQLException {
    return PostgresSchema.migrate(connection);
  }

  @Override
  public Optional<Row> row(Connection connection, String election, FenceLocation location)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(location.qualify(SELECT_ROW))) {
      statement.setString(1, election);
      try (ResultSet rows = statement.executeQuery()) {
        return rows.next() ? Optional.of(readRow(rows)) : Optional.empty();
      }
    } catch (SQLException e) {
      throw withAdvice(e);
    }
  }

  @Override
  public String serverRunId(Connection connection) throws SQLException {
    return Jdbc.queryString(connection, "select " + SERVER_RUN);
  }

  @Override
  public boolean isReadOnly(Connection connection) throws SQLException {
    return Postgres.isTrue(connection, "select current_setting('transaction_read_only') = 'on'");
  }

  @Override
  public Optional<PostgresTimeline> timeline(Connection connection) throws SQLException {
    boolean autoCommit = connection.getAutoCommit();
    Optional<PostgresTimeline> found = PostgresTimeline.of(connection);
    if (!autoCommit) {
      Jdbc.restore(connection, false);
    }
    return found;
  }

  @Override
  public boolean seesCommitsOlderThan(Connection connection, Duration age) throws SQLException {
    return Postgres.isTrue(connection, SEES_COMMITS, age.toMillis());
  }

  @Override
  public FenceLocation locate(Connection connection) throws SQLException {
    return FenceLocation.of(connection, SCHEMA);
  }

  @Override
  public Access access(Connection connection, String election, Row ownRow) throws SQLException {
    FenceLocation location = ownRow.location();
    if (!location.hasCatalogOf(connection)) {
      return Access.NONE;
    }
    int tables = ownRow.hasSlots() ? 2 : 1;
    String slots = ownRow.hasSlots() ? "primacy_fence_slot" : "";
    try (PreparedStatement statement =
            prepare(connection, ACCESS, location.user(), tables, location.schema(), slots);
        ResultSet rows = statement.executeQuery()) {
      rows.next();
      if (rows.getBoolean(1)) {
        return Access.READ_ONLY;
      }
      if (!rows.getBoolean(2)) {
        return Access.NONE;
      }
    }
    // Another URL may still lead to the leader's database, so look for the token there.
    return location.hasUrlOf(connection)
        ? Access.FULL
        : Access.fromLastEntry(row(connection, election, location), ownRow);
  }

  @Override
  public boolean isOutOfReach(SQLException e) {
    return OUT_OF_REACH.contains(String.valueOf(e.getSQLState()));
  }

  @Override
  public boolean forbidWrites(Connection connection) throws SQLException {
    run(connection, "set transaction read only");
    return true;
  }

  @Override
  public void guardUntilReleased(Connection connection, String election, Row ownRow)
      throws SQLException, StaleTokenException {
    String trySlot = ownRow.location().qualify(TRY_SLOT);
    if (!ownRow.hasSlots()) {
      guard(connection, election, ownRow);
    } else if (!Postgres.isTrue(connection, trySlot, election, ownRow.token(), ownRow.process())) {
      guardInOrder(connection, election, ownRow);
    }
  }

  private static Transaction guardInOrder(Connection connection, String election, Row ownRow)
      throws SQLException, StaleTokenException {
    return guard(connection, GUARD_IN_ORDER, election, ownRow)
        .orElseThrow(() -> ownRow.missingRowException(election));
  }

  @Override
  public Transaction guard(Connection connection, String election, Row ownRow)
      throws SQLException, StaleTokenException {
    String withoutWaiting = ownRow.hasSlots() ? TRY_GUARD_WITH_SLOT : TRY_GUARD;
    Optional<Transaction> uncontended = guard(connection, withoutWaiting, election, ownRow);
    return uncontended.isPresent() ? uncontended.get() : guardInOrder(connection, election, ownRow);
  }

  private static Optional<Transaction> guard(
      Connection connection, String sql, String election, Row ownRow)
      throws SQLException, StaleTokenException {
    try (PreparedStatement statement =
            prepare(connection, ownRow.location().qualify(sql), election);
        ResultSet rows = statement.executeQuery()) {
      if (!rows.next()) {
        return Optional.empty();
      }
      ownRow.requireSameEntry(election, readRow(rows));
      return Optional.of(new Transaction(rows.getLong(4), String.valueOf(rows.getString(5))));
    }
  }

  /* PostgreSQL refuses all statements after an error, and DDL does not end a transaction. */
  @Override
  public boolean canLoseGuard() {
    return false;
  }

  /* Checks and commits in one round trip, or throws. Returns whether it got the advisory lock. */
  @Override
  public boolean commit(
      Connection connection, String election, Row ownRow, boolean queueBehindNewLeader)
      throws SQLException {
    try (PreparedStatement statement =
        commitStatement(connection, election, ownRow, queueBehindNewLeader)) {
      statement.execute();
      try (ResultSet rows = statement.getResultSet()) {
        return rows.next() && rows.getInt(1) == 1;
      }
    }
  }

  private static PreparedStatement commitStatement(
      Connection connection, String election, Row ownRow, boolean queueBehindNewLeader)
      throws SQLException {
    long token = ownRow.token();
    UUID process = ownRow.process();
    if (!ownRow.hasSlots()) {
      return prepare(
          connection,
          ownRow.location().qualify(queueBehindNewLeader ? COMMIT_IN_ORDER : TRY_COMMIT),
          election,
          token,
          process);
    }
    String sql =
        ownRow
            .location()
            .qualify(queueBehindNewLeader ? COMMIT_IN_ORDER_WITH_SLOT : TRY_COMMIT_WITH_SLOT);
    return prepare(connection, sql, election, token, process, election, token, process);
  }

  @Override
  public void requireIdleTimeout(Connection connection) throws SQLException {
    if (Postgres.isTrue(connection, ENDS_IDLE_TRANSACTIONS)) {
      return;
    }
    throw new IllegalStateException(
        "idle_in_transaction_session_timeout is 0: a leader that is suspended inside a transaction"
            + " would keep its rows locked forever. Set it for the role or in the URL, for example"
            + " to 10s, or guard transactions at their beginning.");
  }

  @Override
  public Row enter(Connection connection, String election, Row ownRow, Duration wait)
      throws SQLException, StaleTokenException {
    return enter(connection, election, ownRow, wait, () -> {});
  }

  /*
   * Terminates the holders and enters in the same transaction, before new ones can take their
   * place.
   */
  @Override
  public Row enterByForce(
      Connection connection, String election, Row ownRow, Set<Long> terminatedIds)
      throws SQLException, StaleTokenException {
    return enter(
        connection,
        election,
        ownRow,
        FORCED_LOCK_WAIT,
        () -> {
          run(connection, ANNOUNCE_FORCE, election);
          terminatedIds.addAll(terminateHolders(connection, election, ownRow.token()));
        });
  }

  @Override
  public void awaitForcedEntry(Connection connection, String election, Row ownRow, Duration wait)
      throws SQLException {
    boolean autoCommit = connection.getAutoCommit();
    connection.setAutoCommit(false);
    try {
      run(connection, LOCK_TIMEOUT, Long.toString(wait.toMillis()));
      run(connection, STATEMENT_TIMEOUT, "0");
      run(connection, ownRow.location().qualify(AWAIT_FORCE), election);
    } catch (SQLException e) {
      if (!isBlocked(e)) {
        throw withAdvice(e);
      }
    } finally {
      Jdbc.restore(connection, autoCommit); // The next query needs a new snapshot.
    }
  }

  private Row enter(
      Connection connection,
      String election,
      Row ownRow,
      Duration wait,
      Postgres.Task<StaleTokenException> beforeWriting)
      throws SQLException, StaleTokenException {
    Row entered =
        Postgres.queryInTransaction(
            connection,
            wait,
            () -> {
              Optional<Row> last = row(connection, election);
              PostgresRestore.requireFinished(connection);
              requireNotStale(election, ownRow, last);
              beforeWriting.run();
              write(connection, election, ownRow, wait);
              boolean hasSlots = PostgresSlots.create(connection, election);
              return new Row(
                  ownRow.token(), ownRow.node(), ownRow.process(), hasSlots, locate(connection));
            });
    if (!entered.hasSlots()) {
      PostgresSlots.warnOfAbsence(election);
    }
    return entered;
  }

  @Override
  public Duration maxForcedEntryTime() {
    return FORCED_LOCK_WAIT.multipliedBy(4);
  }

  @Override
  public boolean isBlocked(SQLException e) {
    return Postgres.LOCK_NOT_AVAILABLE.equals(e.getSQLState());
  }

  @Override
  public String blockedEntryAdvice() {
    return "a prepared transaction or a lock on the table primacy_fence blocks it: find it in"
        + " pg_locks or pg_prepared_xacts, and end it.";
  }

  @Override
  public boolean isOutcomeUnknown(SQLException e) {
    return Postgres.isOutcomeUnknown(e);
  }

  /* Checked first, so that a stale leader neither delays nor terminates other transactions. */
  private static void requireNotStale(String election, Row ownRow, Optional<Row> last)
      throws StaleTokenException {
    if (last.isPresent() && last.get().token() >= ownRow.token()) {
      ownRow.requireSameEntry(election, last.get());
    }
  }

  private void write(Connection connection, String election, Row ownRow, Duration wait)
      throws SQLException, StaleTokenException {
    long deadline = System.nanoTime() + wait.toNanos();
    run(connection, CREATE_ROW, election, ownRow.process());
    if (isLockWorthWaiting(connection, election)) {
      run(connection, LOCK, election);
      long remainingMillis = Math.max(1, (deadline - System.nanoTime()) / 1_000_000);
      run(connection, LOCK_TIMEOUT, Long.toString(remainingMillis));
    }
    update(connection, election, ownRow, deadline + FORCED_LOCK_WAIT.multipliedBy(2).toNanos());
    ownRow.requireSameEntry(election, row(connection, election).orElseThrow());
  }

  /*
   * Without the advisory lock, the update waits for one transaction after another, and lock_timeout
   * restarts for each. So the whole statement needs a timeout, too.
   */
  private static void update(Connection connection, String election, Row ownRow, long deadline)
      throws SQLException {
    long remainingMillis =
        Math.max(FORCED_LOCK_WAIT.toMillis(), (deadline - System.nanoTime()) / 1_000_000);
    run(connection, STATEMENT_TIMEOUT, Long.toString(remainingMillis));
    try {
      run(
          connection,
          ENTER,
          ownRow.token(),
          ownRow.node(),
          ownRow.process(),
          election,
          ownRow.token(),
          ownRow.token(),
          ownRow.process());
    } catch (SQLException e) {
      // A cancellation before the timeout came from an administrator.
      boolean timedOut =
          CANCELLED.equals(e.getSQLState())
              && System.nanoTime() + FORCED_LOCK_WAIT.toNanos() - deadline > 0;
      throw timedOut ? new SQLException(e.getMessage(), Postgres.LOCK_NOT_AVAILABLE, e) : e;
    }
    run(connection, STATEMENT_TIMEOUT, "0");
  }

  /* Tries to take the advisory lock. Returns true if only the fence's transactions prevent that. */
  private static boolean isLockWorthWaiting(Connection connection, String election)
      throws SQLException {
    try (PreparedStatement statement = prepare(connection, TRY_LOCK, election);
        ResultSet rows = statement.executeQuery()) {
      return rows.next() && !rows.getBoolean(1);
    }
  }

  private static List<Long> terminateHolders(Connection connection, String election, long token)
      throws SQLException {
    List<Long> terminatedIds = new ArrayList<>();
    try (PreparedStatement statement =
        prepare(connection, TERMINATE_HOLDERS, election, token, election, token, election, token)) {
      statement.setQueryTimeout(0);
      statement.execute();
      statement.getMoreResults();
      try (ResultSet rows = statement.getResultSet()) {
        while (rows.next()) {
          terminatedIds.add(rows.getLong(1));
        }
      }
    }
    return terminatedIds;
  }

  @Override
  public void commitGuarded(Connection connection) throws SQLException {
    PostgresOutcome.commit(connection);
  }

  @Override
  public Outcome outcomeOf(
      Connection connection,
      String election,
      Row ownRow,
      Transaction transaction,
      SQLException failure)
      throws SQLException {
    return PostgresOutcome.of(connection, transaction, election, ownRow.location());
  }

  @Override
  public boolean isOver(Connection connection, Transaction transaction, Row ownRow)
      throws SQLException {
    return PostgresOutcome.isOver(connection, transaction);
  }

  private static Row readRow(ResultSet rows) throws SQLException {
    return new Row(rows.getLong(1), rows.getString(2), rows.getObject(3, UUID.class));
  }

  private static SQLException withAdvice(SQLException e) {
    return UNDEFINED_TABLE.equals(e.getSQLState())
        ? new SQLException(
            "There is no table primacy_fence. Call JdbcFence.migrate once, or apply"
                + " V1__primacy_fence.sql of this library.",
            e.getSQLState(),
            e)
        : e;
  }
}
