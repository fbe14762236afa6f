package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Postgres.prepare;
import static io.primacy.fence.jdbc.Postgres.run;
import static io.primacy.fence.jdbc.Sql.oneLine;

import io.primacy.fence.jdbc.FenceTable.Row;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One attempt of a new leader to store its token in PostgreSQL.
 *
 * <p>The old leader's open transactions {@linkplain PostgresGuard hold locks} that keep the
 * election's row from changing. So once the update of that row has committed, none of them is left,
 * and later ones see the new token. {@link #enter} waits for those transactions. If that times out,
 * as when the old leader is frozen, the caller continues with {@link #enterByForce}.
 */
final class PostgresTakeover {

  /** The lock timeout of {@link #enterByForce}. Terminated sessions release their locks at once. */
  static final Duration FORCED_LOCK_WAIT = Duration.ofMillis(250);

  private static final String CANCELLED = "57014";

  private static final String CREATE_ROW =
      oneLine(
          """
          insert into primacy_fence (election, token, node, process, since)
          values (?, 0, '', ?, now())
          on conflict do nothing
          """);

  private static final String STORE_TOKEN =
      oneLine(
          """
          update primacy_fence set token = ?, node = ?, process = ?, since = clock_timestamp()
          where election = ?
            -- A later leader may have entered since we read the row, and must not be overwritten.
            -- Only the same process may store the same token again.
            and (token < ? or token = ? and process = ?)
          """);

  /*
   * PostgreSQL lists row locks not in pg_locks, but in the row's hidden column xmax. With one
   * holder, xmax is a transaction id. With several, it is the id of a list of them, a MultiXact.
   * SQL cannot tell the two apart, so we first lock the row ourselves: after that, xmax is either
   * our own id or a MultiXact.
   *
   * Both statements must go in one request. The driver's autosave option wraps each request in a
   * savepoint with its own transaction id, which is gone from pg_locks by the next request.
   */
  private static final String TERMINATE_HOLDERS =
      oneLine(
          """
          -- This is the weakest lock, so it does not wait for the old leader's transactions.
          select 1 from primacy_fence where election = ? and token < ? for key share;

          select pid,
            -- After SET ROLE, the login may be able to end a session that the current role cannot.
            case when current_user = session_user or pg_has_role('pg_signal_backend', 'usage')
                or (select pg_has_role(a.usesysid, 'usage') from pg_stat_get_activity(holders.pid) a)
              then pg_terminate_backend(pid)
            end is null as needs_login
          from (
            -- The sessions that have locked the row.
            select l.pid
            from primacy_fence f,
              pg_get_multixact_members(
                case when not exists ( -- If xmax is our own id, nobody else holds the row.
                  select from pg_locks own
                  where own.pid = pg_backend_pid() and own.transactionid = f.xmax)
                then f.xmax end) m,
              pg_locks l
            where f.election = ? and f.token < ?
              and m.mode <> 'keysh' -- A key-share lock does not block the update.
              and l.locktype = 'transactionid' and l.transactionid = m.xid and l.granted
              and l.pid <> pg_backend_pid()

            union

            -- The sessions that hold the advisory lock, as every holder of a slot does.
            select l.pid
            from primacy_fence f, lateral (
              select l.pid from pg_locks l
              where l.locktype = 'advisory' and l.objsubid = 2
                and l.classid = f.tableoid and l.objid = f.lock_id::oid
                and l.database = (select oid from pg_database where datname = current_database())
                and l.pid <> pg_backend_pid()
                and l.granted
                and exists ( -- The session belongs to the fence: see AdvisoryLock.
                  select from pg_locks t
                  where t.pid = l.pid and t.locktype = 'relation' and t.relation = f.tableoid
                    and t.granted and t.mode <> 'AccessShareLock')) l
            where f.election = ? and f.token < ?
          ) holders
          """);

  /*
   * The old leader loses its connections before the new token is committed. To learn why, it must
   * wait for that commit. So the new leader holds a second advisory lock, with the negated id.
   */
  private static final String ANNOUNCE_FORCE =
      oneLine(
          """
          select pg_try_advisory_xact_lock(f.tableoid::int4, -f.lock_id)
          from primacy_fence f where election = ?
          """);

  private static final String AWAIT_FORCE =
      oneLine(
          """
          select pg_advisory_xact_lock_shared(f.tableoid::int4, -f.lock_id)
          from primacy_fence f where election = ?
          """);

  private static final String TERMINATE =
      "select pg_terminate_backend(pid::int) from unnest(?::int8[]) pid";

  private static final String SET_ROLE = "select set_config('role', ?, true)";

  private static final String SET_LOCK_TIMEOUT = "select set_config('lock_timeout', ?, true)";

  private static final String SET_STATEMENT_TIMEOUT =
      "select set_config('statement_timeout', ?, true)";

  private final FenceTable table;
  private final Connection connection;
  private final String election;
  private final Row ownRow;

  /**
   * @param ownRow the token, node name and process id to store
   */
  PostgresTakeover(FenceTable table, Connection connection, String election, Row ownRow) {
    this.table = table;
    this.connection = connection;
    this.election = election;
    this.ownRow = ownRow;
  }

  /** Stores the token, after waiting about this long for the old leader's transactions. */
  Row enter(Duration wait) throws SQLException, StaleTokenException {
    return commitEntry(
        wait,
        () -> {
          requireEligible();
          return write(wait);
        });
  }

  /**
   * Terminates the old leader's sessions and stores the token. Both happen in one transaction,
   * before new sessions can take their place.
   *
   * @param terminatedIds receives the process ids of those sessions, even if the attempt fails
   */
  Row enterByForce(Set<Long> terminatedIds) throws SQLException, StaleTokenException {
    return commitEntry(
        FORCED_LOCK_WAIT,
        () -> {
          requireEligible();
          run(connection, ANNOUNCE_FORCE, election);
          terminatedIds.addAll(terminateHolders());
          return write(FORCED_LOCK_WAIT);
        });
  }

  /** Lets an old leader wait, in its open transaction, until {@link #enterByForce} has finished. */
  static void awaitForcedEntry(
      Connection connection, String election, FenceLocation location, Duration wait)
      throws SQLException {
    run(connection, SET_LOCK_TIMEOUT, Long.toString(wait.toMillis()));
    run(connection, SET_STATEMENT_TIMEOUT, "0");
    run(connection, location.qualify(AWAIT_FORCE), election);
  }

  private Row commitEntry(Duration lockWait, Postgres.Query<Row, StaleTokenException> steps)
      throws SQLException, StaleTokenException {
    Row entered = Postgres.queryInTransaction(connection, lockWait, steps);
    if (!entered.hasSlots()) {
      PostgresSlots.warnOfAbsence(election);
    }
    return entered;
  }

  /* This comes first, so that a stale leader neither delays nor terminates other transactions. */
  private void requireEligible() throws SQLException, StaleTokenException {
    Optional<Row> stored = table.row(connection, election);
    PostgresRestore.requireFinished(connection);
    if (stored.isPresent() && stored.get().token() >= ownRow.token()) {
      ownRow.requireSameEntry(election, stored.get());
    }
  }

  private List<Long> terminateHolders() throws SQLException {
    long token = ownRow.token();
    List<Long> terminatedIds = new ArrayList<>();
    List<Long> leftForLogin = new ArrayList<>();
    try (PreparedStatement statement =
        prepare(connection, TERMINATE_HOLDERS, election, token, election, token, election, token)) {
      statement.setQueryTimeout(0);
      statement.execute();
      statement.getMoreResults(); // Skips the result of the first statement.
      try (ResultSet rows = statement.getResultSet()) {
        while (rows.next()) {
          terminatedIds.add(rows.getLong("pid"));
          if (rows.getBoolean("needs_login")) {
            leftForLogin.add(rows.getLong("pid"));
          }
        }
      }
    }
    if (!leftForLogin.isEmpty()) {
      terminateAsLogin(leftForLogin);
    }
    return terminatedIds;
  }

  /* The login may have no permission on the fence's tables, so the role is restored afterwards. */
  private void terminateAsLogin(List<Long> ids) throws SQLException {
    String role = Jdbc.queryString(connection, "select current_setting('role')");
    run(connection, SET_ROLE, "none");
    run(connection, TERMINATE, connection.createArrayOf("int8", ids.toArray()));
    run(connection, SET_ROLE, role);
  }

  private Row write(Duration wait) throws SQLException, StaleTokenException {
    long deadline = System.nanoTime() + wait.toNanos();
    run(connection, CREATE_ROW, election, ownRow.process());
    waitForTurn(deadline);
    // The margin lets the lock timeout expire first, if a single lock is the obstacle.
    storeToken(deadline + FORCED_LOCK_WAIT.multipliedBy(2).toNanos());
    // If a later leader was faster, the update has changed nothing.
    ownRow.requireSameEntry(election, table.row(connection, election).orElseThrow());
    boolean hasSlots = PostgresSlots.create(connection, election);
    return new Row(
        ownRow.token(), ownRow.node(), ownRow.process(), hasSlots, table.locate(connection));
  }

  /*
   * The advisory lock holds back the old leader's new transactions. If an unrelated session has
   * it, we go on without it, which is just as safe.
   */
  private void waitForTurn(long deadline) throws SQLException {
    AdvisoryLock.Attempt attempt = AdvisoryLock.tryExclusive(connection, election);
    if (attempt == AdvisoryLock.Attempt.HELD_BY_FENCE) {
      AdvisoryLock.waitForExclusive(connection, election);
      // Later locks get only the time that is left. A timeout of 0 would mean no limit.
      run(connection, SET_LOCK_TIMEOUT, Long.toString(Math.max(1, millisUntil(deadline))));
    }
  }

  /*
   * Without the advisory lock, the update waits for one transaction after another, and lock_timeout
   * restarts for each. So the whole statement needs a timeout, too.
   */
  private void storeToken(long deadline) throws SQLException {
    long timeoutMillis = Math.max(FORCED_LOCK_WAIT.toMillis(), millisUntil(deadline));
    run(connection, SET_STATEMENT_TIMEOUT, Long.toString(timeoutMillis));
    try {
      run(
          connection,
          STORE_TOKEN,
          ownRow.token(),
          ownRow.node(),
          ownRow.process(),
          election,
          ownRow.token(),
          ownRow.token(),
          ownRow.process());
    } catch (SQLException e) {
      // Report our own timeout as a lock timeout, so that the caller tries again by force. An
      // administrator's cancellation has the same SQL state, but comes before the deadline.
      boolean isNearDeadline = System.nanoTime() + FORCED_LOCK_WAIT.toNanos() - deadline > 0;
      if (CANCELLED.equals(e.getSQLState()) && isNearDeadline) {
        throw new SQLException(e.getMessage(), Postgres.LOCK_NOT_AVAILABLE, e);
      }
      throw e;
    }
    run(connection, SET_STATEMENT_TIMEOUT, "0");
  }

  private static long millisUntil(long deadline) {
    return (deadline - System.nanoTime()) / 1_000_000;
  }
}
