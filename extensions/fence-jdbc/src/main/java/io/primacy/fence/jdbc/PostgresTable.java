package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Postgres.prepare;
import static io.primacy.fence.jdbc.Sql.oneLine;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The {@link FenceTable} for PostgreSQL.
 *
 * <p>Safety rests on two other classes. With {@link PostgresTakeover}, a new leader stores its
 * token in the election's row of {@code primacy_fence}. With {@link PostgresGuard}, each
 * transaction checks that token, and keeps the row from changing until it ends. The queries in this
 * class only read.
 */
final class PostgresTable implements FenceTable {

  static final FenceTable INSTANCE = new PostgresTable();

  private static final String UNDEFINED_TABLE = "42P01";
  private static final String UNDEFINED_SCHEMA = "3F000";
  private static final String INSUFFICIENT_PRIVILEGE = "42501";
  private static final Set<String> OUT_OF_REACH =
      Set.of(UNDEFINED_TABLE, UNDEFINED_SCHEMA, INSUFFICIENT_PRIVILEGE);

  private static final String SELECT_ROW =
      oneLine(
          """
          select token, node, process from primacy_fence
          where election = ?
            and pg_indexes_size(tableoid) > 0 -- False while a dump is being restored.
          """);

  private static final String SELECT_SCHEMA_AND_USER =
      oneLine(
          """
          select relnamespace::regnamespace::text, session_user
          from pg_class where oid = 'primacy_fence'::regclass
          """);

  /*
   * Asks whether this session could guard its transaction. Simply trying is no option, because an
   * error would abort the transaction. This reads only the catalog, so it cannot fail.
   */
  private static final String SELECT_ACCESS =
      oneLine(
          """
          select current_setting('transaction_read_only') = 'on' as is_read_only,
            -- The next leader must be able to terminate this session, or it could be kept out.
            exists (
              select from pg_roles leader, pg_roles own
              where leader.rolname = ?::name and own.rolname = session_user
                and (leader.rolsuper
                  or not own.rolsuper and (pg_has_role(leader.oid, own.oid, 'usage')
                    or pg_has_role(leader.oid, 'pg_signal_backend', 'usage'))))
            -- And the current role must be able to read and lock each of the fence's tables.
            and count(*) = ? as can_guard
          from pg_class c, pg_namespace n
          where n.oid = relnamespace and quote_ident(nspname) = ?
            and relname in ('primacy_fence', ?::name)
            and has_schema_privilege(n.oid, 'usage')
            and has_table_privilege(c.oid, 'select') and has_table_privilege(c.oid, 'update')
          """);

  private static final String SEES_COMMITS =
      oneLine(
          """
          select
            -- Each statement gets a new snapshot,
            current_setting('transaction_isolation') like 'read %'
            -- or the transaction is younger than the commits.
            or clock_timestamp() - now() < ? * interval '1 millisecond'
          """);

  private static final String HAS_IDLE_TIMEOUT =
      "select current_setting('idle_in_transaction_session_timeout') <> '0'";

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

  static Row readRow(ResultSet rows) throws SQLException {
    return new Row(
        rows.getLong("token"), rows.getString("node"), rows.getObject("process", UUID.class));
  }

  @Override
  public String serverRunId(Connection connection) throws SQLException {
    return Jdbc.queryString(connection, "select " + PostgresOutcome.SERVER_RUN);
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
      Jdbc.restore(
          connection, /* autoCommit= */ false); // Ends the transaction that the query began.
    }
    return found;
  }

  @Override
  public boolean seesCommitsOlderThan(Connection connection, Duration age) throws SQLException {
    return Postgres.isTrue(connection, SEES_COMMITS, age.toMillis());
  }

  @Override
  public FenceLocation locate(Connection connection) throws SQLException {
    return FenceLocation.of(connection, SELECT_SCHEMA_AND_USER);
  }

  @Override
  public Access access(Connection connection, String election, Row ownRow) throws SQLException {
    FenceLocation location = ownRow.location();
    if (isElsewhere(connection, ownRow)) {
      return Access.NONE;
    }
    int tableCount = ownRow.hasSlots() ? 2 : 1;
    String secondTable = ownRow.hasSlots() ? "primacy_fence_slot" : "";
    try (PreparedStatement statement =
            prepare(
                connection,
                SELECT_ACCESS,
                location.user(),
                tableCount,
                location.schema(),
                secondTable);
        ResultSet rows = statement.executeQuery()) {
      rows.next();
      if (rows.getBoolean("is_read_only")) {
        return Access.READ_ONLY;
      }
      if (!rows.getBoolean("can_guard")) {
        return Access.NONE;
      }
    }
    // Another URL may still lead to the leader's database, so look for the token there.
    return location.hasUrlOf(connection)
        ? Access.FULL
        : Access.fromLastEntry(row(connection, election, location), ownRow);
  }

  @Override
  public boolean isElsewhere(Connection connection, Row ownRow) throws SQLException {
    return ownRow.location().isInMysql() || !ownRow.location().hasCatalogOf(connection);
  }

  @Override
  public boolean isOutOfReach(SQLException e) {
    return OUT_OF_REACH.contains(String.valueOf(e.getSQLState()));
  }

  @Override
  public boolean forbidWrites(Connection connection) throws SQLException {
    Postgres.run(connection, "set transaction read only");
    return true;
  }

  @Override
  public void guardUntilReleased(Connection connection, String election, Row ownRow)
      throws SQLException, StaleTokenException {
    new PostgresGuard(connection, election, ownRow).guard();
  }

  @Override
  public Transaction guard(Connection connection, String election, Row ownRow)
      throws SQLException, StaleTokenException {
    return new PostgresGuard(connection, election, ownRow).guardAndIdentify();
  }

  /* PostgreSQL refuses all statements after an error, and DDL does not end a transaction. */
  @Override
  public boolean canLoseGuard() {
    return false;
  }

  @Override
  public boolean commit(
      Connection connection, String election, Row ownRow, boolean queueBehindNewLeader)
      throws SQLException {
    return new PostgresGuard(connection, election, ownRow).commit(queueBehindNewLeader);
  }

  @Override
  public void requireIdleTimeout(Connection connection) throws SQLException {
    if (!Postgres.isTrue(connection, HAS_IDLE_TIMEOUT)) {
      throw new IllegalStateException(
          "idle_in_transaction_session_timeout is 0: a leader that is suspended inside a transaction"
              + " would keep its rows locked forever. Set it for the role or in the URL, for example"
              + " to 10s, or guard transactions at their beginning.");
    }
  }

  @Override
  public Row enter(Connection connection, String election, Row ownRow, Duration wait)
      throws SQLException, StaleTokenException {
    return new PostgresTakeover(this, connection, election, ownRow).enter(wait);
  }

  @Override
  public Row enterByForce(
      Connection connection, String election, Row ownRow, Set<Long> terminatedIds)
      throws SQLException, StaleTokenException {
    return new PostgresTakeover(this, connection, election, ownRow).enterByForce(terminatedIds);
  }

  @Override
  public void awaitForcedEntry(Connection connection, String election, Row ownRow, Duration wait)
      throws SQLException {
    boolean autoCommit = connection.getAutoCommit();
    connection.setAutoCommit(false);
    try {
      PostgresTakeover.awaitForcedEntry(connection, election, ownRow.location(), wait);
    } catch (SQLException e) {
      if (!isBlocked(e)) {
        throw withAdvice(e);
      }
    } finally {
      Jdbc.restore(connection, autoCommit); // The next query needs a new snapshot.
    }
  }

  /* An attempt must get a connection, and can wait for three locks. */
  @Override
  public Duration maxForcedEntryTime() {
    return PostgresTakeover.FORCED_LOCK_WAIT.multipliedBy(4);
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
