package io.primacy.election.mysql;

import io.primacy.election.jdbc.internal.Dialect;
import io.primacy.election.spi.BackendException;
import java.sql.SQLException;

/**
 * Creates this store's tables. If a privilege is missing, the error message contains the SQL for an
 * administrator.
 */
final class MysqlTables {

  /** Adds the only row of the server table: id 1, format 1, and no server name yet. */
  private static final String ADD_ROW =
      "INSERT INTO primacy_server SELECT 1, 1, '' FROM DUAL WHERE NOT EXISTS (SELECT 1 FROM"
          + " primacy_server)";

  private static final String COUNT_TABLES =
      "SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = DATABASE()"
          + " AND table_name IN ('primacy_record', 'primacy_server')";

  /*
   * A record's path has at most 362 characters. Its origin and writes form its version (see
   * Origins), and writer identifies the statement that last wrote it. In the server table, history
   * names the server or cluster on which the tables were last used.
   */
  private static final String[] CREATE = {
    "CREATE TABLE IF NOT EXISTS primacy_record (path VARCHAR(362) CHARACTER SET ascii COLLATE"
        + " ascii_bin NOT NULL PRIMARY KEY, origin BIGINT NOT NULL AUTO_INCREMENT, writes BIGINT"
        + " NOT NULL DEFAULT 0, writer BIGINT NOT NULL DEFAULT 0, value MEDIUMBLOB NOT NULL, KEY"
        + " (origin)) ENGINE = InnoDB",
    "CREATE TABLE IF NOT EXISTS primacy_server (id INT NOT NULL PRIMARY KEY, format INT NOT NULL,"
        + " history VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin NOT NULL) ENGINE = InnoDB",
    ADD_ROW
  };

  private static final String GRANT =
      "GRANT SELECT, INSERT, UPDATE ON primacy_record TO %1$s; GRANT SELECT, UPDATE ON"
          + " primacy_server TO %1$s;";

  private MysqlTables() {}

  /**
   * Creates the missing tables.
   *
   * @throws BackendException if the user may not do so
   */
  static void create(MysqlConnection database) throws SQLException {
    // If both tables exist, as after restoring a dump without data, only add the row, because this
    // user may lack the CREATE privilege.
    for (String statement : database.number(COUNT_TABLES) == 2 ? new String[] {ADD_ROW} : CREATE) {
      try {
        database.execute(statement);
      } catch (SQLException e) {
        // A duplicate key only means that another node added the row first.
        if (e.getErrorCode() != MysqlErrors.DUPLICATE) {
          throw explain(e, database);
        }
      }
    }
  }

  /** Returns the SQL that creates the tables and lets the current user read and write them. */
  static String setupScript(MysqlConnection database) throws SQLException {
    String user = database.text("SELECT CURRENT_USER()");
    int atSign = user.lastIndexOf('@');
    String name = "'" + user.substring(0, atSign) + "'@'" + user.substring(atSign + 1) + "'";
    return "USE `"
        + database.text("SELECT DATABASE()")
        + "`; "
        + String.join("; ", CREATE)
        + "; "
        + GRANT.formatted(name)
        + Dialect.END_OF_SQL;
  }

  /** Explains an error, with the SQL for an administrator if a privilege is missing. */
  static BackendException explain(SQLException e, MysqlConnection database) {
    BackendException explained = MysqlErrors.explain(e);
    if (!MysqlErrors.isMissingPrivilege(e)) {
      return explained;
    }
    try {
      return BackendException.refused(
          explained.getMessage() + " Ask an administrator to run:\n" + setupScript(database), e);
    } catch (SQLException _) {
      return explained;
    }
  }
}
