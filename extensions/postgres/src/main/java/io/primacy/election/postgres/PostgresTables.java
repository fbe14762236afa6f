package io.primacy.election.postgres;

import io.primacy.election.jdbc.internal.Dialect;
import io.primacy.election.spi.BackendException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Creates this store's tables, and knows the privileges that a role needs to use them. If a
 * privilege is missing, the error message contains the SQL for an administrator.
 */
final class PostgresTables {

  /** What a process does with the tables. */
  enum Use {
    /** Shows elections, and changes nothing. */
    READ(
        """
        GRANT USAGE ON SCHEMA %1$s TO %2$s;
        GRANT SELECT ON %1$s.record, %1$s.server TO %2$s;
        GRANT SELECT ON SEQUENCE %1$s.version TO %2$s;
        """),

    /** Takes part in elections, or changes them for an operator. */
    WRITE(
        """
        GRANT USAGE ON SCHEMA %1$s TO %2$s;
        GRANT SELECT, INSERT, UPDATE ON %1$s.record TO %2$s;
        GRANT SELECT, UPDATE ON %1$s.server TO %2$s;
        GRANT SELECT, USAGE, UPDATE ON SEQUENCE %1$s.version TO %2$s;
        """);

    private final String grants;

    Use(String grants) {
      this.grants = grants;
    }
  }

  private static final Logger LOG = System.getLogger(PostgresTables.class.getName());

  private static final String INSUFFICIENT_PRIVILEGE = "42501";

  /*
   * The only row of "server" holds the tables' format (1), and describes the server on which they
   * were last used (0, 0, false means none yet). The script runs as one transaction. It takes no
   * advisory lock, because any role could hold that lock and block all nodes. If nodes race, the
   * losers get an error, which create() ignores.
   */
  private static final String CREATE =
      """
      CREATE SEQUENCE IF NOT EXISTS %1$s.version CACHE 1;
      CREATE TABLE IF NOT EXISTS %1$s.record (
        path text PRIMARY KEY, version bigint NOT NULL, value bytea NOT NULL) WITH (fillfactor = 50);
      CREATE TABLE IF NOT EXISTS %1$s.server (
        format int PRIMARY KEY, system bigint NOT NULL, timeline bigint NOT NULL,
        replicated boolean NOT NULL);
      INSERT INTO %1$s.server SELECT 1, 0, 0, false WHERE NOT EXISTS (SELECT FROM %1$s.server);
      """;

  /*
   * A dump without data, or a test that truncates all tables, leaves the table "server" empty. If
   * the tables were never used, they are a new store. Otherwise, a leader may still be at work, so
   * the new row marks them as needing a recovery.
   */
  private static final String ADD_ROW =
      "INSERT INTO %1$s.server SELECT 1, CASE WHEN is_called OR EXISTS (SELECT FROM %1$s.record)"
          + (" THEN "
              + PostgresRecoverySql.RECOVERY_MARK
              + " ELSE 0 END, 0, false FROM %1$s.version")
          + " WHERE NOT EXISTS (SELECT FROM %1$s.server);";

  /*
   * Keeps two nodes from each adding a row to a table that preview 1 created without a
   * primary key. This lock does not block readers.
   */
  private static final String LOCK = "LOCK TABLE %1$s.server IN SHARE ROW EXCLUSIVE MODE; ";

  private static final String CREATE_SCHEMA = "CREATE SCHEMA IF NOT EXISTS %1$s;\n";

  /*
   * These queries work even without the USAGE privilege on the schema.
   */
  private static final String FROM_SCHEMA =
      " FROM pg_namespace n WHERE nspname = btrim('%1$s', '\"')";
  private static final String TABLES_EXIST =
      "SELECT (SELECT (count(*) = 3)::int FROM pg_class WHERE relnamespace = n.oid AND relname IN"
          + " ('server', 'record', 'version'))"
          + FROM_SCHEMA;
  private static final String SCHEMA_OWNER =
      "SELECT quote_ident(pg_get_userbyid(nspowner))" + FROM_SCHEMA;
  private static final String MAY_CREATE =
      "SELECT coalesce((SELECT has_schema_privilege(oid, 'CREATE')"
          + FROM_SCHEMA
          + "), has_database_privilege(current_database(), 'CREATE'))::int";

  private PostgresTables() {}

  /**
   * Creates the tables, or the row that the table {@code server} lacks.
   *
   * @throws BackendException if the role may not do so
   */
  static void create(PostgresConnection database) throws SQLException {
    if (database.number(TABLES_EXIST) > 0) {
      addRow(database);
      return;
    }
    String schema = database.schema();
    // A new schema with the role's name could hide the application's tables.
    Optional<String> searchPathFix = SearchPath.read(database).reorderingSql();
    // A role that owns its schema may still lack the privilege to create schemas, and then even
    // CREATE SCHEMA IF NOT EXISTS fails.
    String sql = (database.text(SCHEMA_OWNER).isEmpty() ? CREATE_SCHEMA : "") + CREATE;
    try {
      database.execute(sql.formatted(schema) + searchPathFix.orElse(""));
    } catch (SQLException e) {
      if (database.number(TABLES_EXIST) > 0) {
        return; // Another node was faster.
      }
      if (!INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
        throw e;
      }
      throw BackendException.refused(
          "The role cannot create Primacy's tables in PostgreSQL. Ask an administrator to"
              + " run this in the database:\n"
              + setupSql(database, Use.WRITE),
          e);
    }
    searchPathFix.ifPresent(statement ->
        LOG.log(
            Level.WARNING,
            "The schema {0} has the name of the role, so new tables there would hide those of"
                + " the application. To prevent that, Primacy has run: {1} Connections that"
                + " are already open keep their search_path, so do not create tables on them.",
            schema,
            statement));
  }

  private static void addRow(PostgresConnection database) throws SQLException {
    if (hasRows(database, "server")) {
      return; // Another node was faster.
    }
    try {
      database.execute((LOCK + ADD_ROW).formatted(database.schema()));
    } catch (SQLException e) {
      if (!INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
        throw e;
      }
      throw BackendException.refused(missingRowMessage(database), e);
    }
  }

  private static boolean hasRows(PostgresConnection database, String table) throws SQLException {
    return database.number("SELECT 1 FROM %s." + table + " LIMIT 1") > 0;
  }

  private static String missingRowMessage(PostgresConnection database) {
    return ("The table %1$s.server in PostgreSQL is empty, as after a dump without data. Start a"
            + " node whose role may insert its row, or ask an administrator to run this in the"
            + " database:\n"
            + ADD_ROW
            + Dialect.END_OF_SQL)
        .formatted(database.schema());
  }

  /** Returns the refusal for a table {@code server} that does not have exactly one row. */
  static BackendException wrongRowCount(PostgresConnection database) {
    return BackendException.refused(
        ("The table %1$s.server in PostgreSQL must have one row. Was a dump loaded into existing"
                + " tables? Ask an administrator to run this in the database:\n"
                + "TRUNCATE %1$s.server; "
                + ADD_ROW
                + Dialect.END_OF_SQL)
            .formatted(database.schema()));
  }

  /**
   * Checks that a missing server row only means that there are no elections yet: either the tables
   * exist and are empty, or they do not exist and this role may create them.
   *
   * @throws BackendException otherwise
   */
  static void requireCreatableOrEmpty(PostgresConnection database) throws SQLException {
    if (database.number(TABLES_EXIST) > 0) {
      if (hasRows(database, "record") && !hasRows(database, "server")) {
        throw BackendException.refused(missingRowMessage(database));
      }
    } else if (database.number(MAY_CREATE) == 0) {
      throw BackendException.refused(
          "PostgreSQL does not contain Primacy's tables yet. Start a node whose role may"
              + " create them, or ask an administrator to run this in the database:\n"
              + setupSql(database, Use.READ));
    }
  }

  /*
   * Returns the SQL that an administrator must run. It creates the tables as the schema's owner, so
   * that they belong to that role.
   */
  private static String setupSql(PostgresConnection database, Use use) throws SQLException {
    String owner = database.text(SCHEMA_OWNER);
    boolean tablesExist = database.number(TABLES_EXIST) > 0;
    String sql =
        ((owner.isEmpty() ? CREATE_SCHEMA : "") + (tablesExist ? "" : CREATE) + use.grants)
            .formatted(database.schema(), database.user());
    return (tablesExist || owner.isEmpty()
            ? sql.strip()
            : "SET ROLE " + owner + ";\n" + sql + "RESET ROLE;")
        + SearchPath.read(database).reorderingSql().map(remedy -> "\n" + remedy).orElse("")
        + Dialect.END_OF_SQL;
  }

  /** Explains an error and, if a privilege is missing, appends the SQL that grants it. */
  static BackendException explain(SQLException refusal, PostgresConnection database, Use use) {
    if (!INSUFFICIENT_PRIVILEGE.equals(refusal.getSQLState())
        || String.valueOf(refusal.getMessage()).contains("pg_")) {
      // Grants on the tables would not help: either no privilege is missing, or the missing one is
      // for a built-in function (pg_*).
      return PostgresProblems.toBackendException(refusal);
    }
    try {
      return BackendException.refused(
          PostgresProblems.explain(refusal)
              + " Ask an administrator to run this in the database:\n"
              + setupSql(database, use),
          refusal);
    } catch (SQLException _) {
      return PostgresProblems.toBackendException(refusal); // The connection is closed.
    }
  }
}
