package io.primacy.fence.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * Creates and updates the table {@code primacy_fence} and its {@linkplain PostgresSlots slots} in
 * PostgreSQL.
 */
final class PostgresSchema {

  private static final Logger LOG = System.getLogger(PostgresSchema.class.getName());

  private static final String INSUFFICIENT_PRIVILEGE = "42501";

  /** The scripts that create and update the table, in their order. */
  private static final List<String> SCRIPTS = List.of("V1__primacy_fence.sql");

  /*
   * Serializes migrations. Any database role can take this lock, so a node that cannot get it
   * continues without it. If another node then changes the schema at the same time, one of the two
   * fails.
   */
  private static final String TAKE_MIGRATION_LOCK =
      "select pg_advisory_xact_lock(8102094117470888448)";

  private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(5);

  /* This script is not in SCRIPTS, because every schema version works with and without slots. */
  private static final String SLOTS_SCRIPT = "primacy_fence_slots.sql";

  private static final String SHOULD_ADD_SLOTS =
      Sql.oneLine(
          """
          select pg_has_role(relowner, 'usage') and has_schema_privilege(relnamespace, 'create')
            -- A new table in a publication would stop every subscriber that lacks it.
            and not exists (
              select from pg_publication_tables
              where tablename = relname and quote_ident(schemaname) = relnamespace::regnamespace::text)
            and %s -- A dump that is loading would fail to create its own trigger.
            and not %s -- The slots are missing.
          from pg_class where oid = to_regclass('primacy_fence')
          """,
          PostgresRestore.HAS_KEY, PostgresSlots.INSTALLED);

  /*
   * No new leader can store its token while the script waits for its lock or holds it, even if this
   * process is suspended. Together, these limits are shorter than the time that a leader waits to
   * do so.
   */
  private static final Duration SLOTS_LOCK_TIMEOUT = Duration.ofSeconds(1);
  private static final String SET_IDLE_TIMEOUT =
      "set local idle_in_transaction_session_timeout = '2s'";

  private PostgresSchema() {}

  /**
   * Runs the scripts that the database does not have yet, and returns the version of the schema.
   */
  static int migrate(Connection connection) throws SQLException {
    try {
      if (!isUpToDate(connection)) {
        updateUnderLockIfPossible(connection);
      }
      addSlots(connection);
      return SCRIPTS.size();
    } catch (SQLException e) {
      throw withAdvice(e);
    }
  }

  /* The fence is safe without slots, so failing to add them does not prevent startup. */
  private static void addSlots(Connection connection) throws SQLException {
    try {
      Postgres.inTransaction(
          connection,
          SLOTS_LOCK_TIMEOUT,
          () -> {
            if (Postgres.isTrue(connection, SHOULD_ADD_SLOTS)) {
              try (Statement statement = connection.createStatement()) {
                statement.setQueryTimeout(0);
                statement.execute(SET_IDLE_TIMEOUT + "; " + script(SLOTS_SCRIPT));
              }
            }
          });
    } catch (SQLException e) {
      if (connection.isClosed()) {
        throw e;
      }
      LOG.log(
          Level.WARNING,
          "Cannot apply {0}; the next call of JdbcFence.migrate tries again: {1}",
          SLOTS_SCRIPT,
          firstLine(e));
    }
  }

  private static SQLException withAdvice(SQLException e) {
    return INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())
        ? new SQLException(
            "The database role cannot create or read the tables of the fence: "
                + firstLine(e)
                + ". Grant it CREATE on the schema, or let the owner apply V1__primacy_fence.sql and"
                + " grant SELECT, INSERT and UPDATE on primacy_fence and SELECT on"
                + " primacy_fence_version.",
            e.getSQLState(),
            e)
        : e;
  }

  private static String firstLine(SQLException e) {
    return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
  }

  private static void updateUnderLockIfPossible(Connection connection) throws SQLException {
    try {
      update(connection, TAKE_MIGRATION_LOCK);
    } catch (SQLException e) {
      if (!isUpToDate(connection)) {
        updateWithoutLock(connection, e);
      }
    }
  }

  private static void updateWithoutLock(Connection connection, SQLException firstFailure)
      throws SQLException {
    if (!Postgres.LOCK_NOT_AVAILABLE.equals(firstFailure.getSQLState())) {
      throw firstFailure;
    }
    try {
      update(connection, "");
    } catch (SQLException e) {
      if (!isUpToDate(connection)) {
        e.addSuppressed(firstFailure);
        throw e;
      }
    }
  }

  private static boolean isUpToDate(Connection connection) throws SQLException {
    return Postgres.queryInTransaction(
        connection,
        LOCK_TIMEOUT,
        () -> {
          try (Statement statement = connection.createStatement()) {
            return version(statement) >= SCRIPTS.size();
          }
        });
  }

  private static void update(Connection connection, String lockSql) throws SQLException {
    Postgres.inTransaction(
        connection,
        LOCK_TIMEOUT,
        () -> {
          try (Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(0);
            statement.execute(lockSql);
            for (int next = version(statement); next < SCRIPTS.size(); next++) {
              statement.execute(script(SCRIPTS.get(next)));
            }
          }
        });
  }

  private static int version(Statement statement) throws SQLException {
    try (ResultSet rows = statement.executeQuery("select to_regclass('primacy_fence_version')")) {
      if (!rows.next() || rows.getString(1) == null) {
        return 0;
      }
    }
    // The first script creates this table, but a schema-only dump leaves it empty.
    try (ResultSet rows =
        statement.executeQuery("select coalesce(max(version), 1) from primacy_fence_version")) {
      return rows.next() ? rows.getInt(1) : 0;
    }
  }

  private static String script(String name) {
    try (InputStream in = PostgresSchema.class.getResourceAsStream(name)) {
      return new String(Objects.requireNonNull(in, name).readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
