package io.primacy.election.postgres;

import io.primacy.election.jdbc.Dialect;
import io.primacy.election.spi.BackendException;
import java.sql.SQLException;

/**
 * The tables of this store, and the rights that a role needs to use them. If a right is missing,
 * the message contains the SQL for an administrator.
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

  private static final String INSUFFICIENT_PRIVILEGE = "42501";

  /*
   * One message, so one transaction. Without a lock: every role of the database can hold every
   * advisory lock. If nodes start together, one of them creates the tables and the others fail.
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

  private static final String CREATE_SCHEMA = "CREATE SCHEMA IF NOT EXISTS %1$s;\n";

  /* These also work without a right to use the schema. */
  private static final String SCHEMA = " FROM pg_namespace n WHERE nspname = btrim('%1$s', '\"')";
  private static final String EXIST =
      "SELECT (SELECT count(*) FROM pg_class WHERE relnamespace = n.oid AND relname = 'server')"
          + SCHEMA;
  private static final String OWNER = "SELECT quote_ident(pg_get_userbyid(nspowner))" + SCHEMA;
  private static final String MAY_CREATE =
      "SELECT coalesce((SELECT has_schema_privilege(oid, 'CREATE')"
          + SCHEMA
          + "), has_database_privilege(current_database(), 'CREATE'))::int";

  private PostgresTables() {}

  /**
   * Creates the tables.
   *
   * @throws BackendException if the role may not do so
   */
  static void create(PostgresConnection database) throws SQLException {
    String schema = database.schema();
    // A role that owns its schema must not create any, not even with IF NOT EXISTS.
    String sql = (database.text(OWNER).isEmpty() ? CREATE_SCHEMA : "") + CREATE;
    try {
      database.execute(sql.formatted(schema));
    } catch (SQLException e) {
      if (database.number(EXIST) > 0) {
        return; // Another node was faster.
      }
      if (!INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
        throw e;
      }
      throw BackendException.refused(
          "The role cannot create the tables of Primacy in PostgreSQL. Let an administrator execute"
              + " in this database:\n"
              + forAdministrator(database, Use.WRITE),
          e);
    }
  }

  /**
   * Returns if this role may create the missing tables, as that of a node usually may. Then there
   * are no elections yet.
   *
   * @throws BackendException otherwise
   */
  static void requireOwner(PostgresConnection database) throws SQLException {
    if (database.number(MAY_CREATE) == 0) {
      throw BackendException.refused(
          "PostgreSQL does not contain the tables of Primacy yet. Start a node whose role may"
              + " create them, or let an administrator execute in this database:\n"
              + forAdministrator(database, Use.READ));
    }
  }

  /* The owner of the schema also owns the tables, as if it had created them. */
  private static String forAdministrator(PostgresConnection database, Use use) throws SQLException {
    String owner = database.text(OWNER);
    boolean exist = database.number(EXIST) > 0;
    String sql =
        ((owner.isEmpty() ? CREATE_SCHEMA : "") + (exist ? "" : CREATE) + use.grants)
            .formatted(database.schema(), database.user());
    return (exist || owner.isEmpty()
            ? sql.strip()
            : "SET ROLE " + owner + ";\n" + sql + "RESET ROLE;")
        + Dialect.END_OF_SQL;
  }

  /** Adds to a refusal of PostgreSQL how an administrator permits what was refused. */
  static BackendException explain(SQLException refusal, PostgresConnection database, Use use) {
    if (!INSUFFICIENT_PRIVILEGE.equals(refusal.getSQLState())
        || String.valueOf(refusal.getMessage()).contains("pg_")) { // A function of the server.
      return PostgresProblems.failure(refusal);
    }
    try {
      return BackendException.refused(
          PostgresProblems.explain(refusal)
              + " Let an administrator execute in this database:\n"
              + forAdministrator(database, use),
          refusal);
    } catch (SQLException e) {
      return PostgresProblems.failure(refusal); // The connection has ended.
    }
  }
}
