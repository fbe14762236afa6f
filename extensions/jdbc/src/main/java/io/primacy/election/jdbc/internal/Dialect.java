package io.primacy.election.jdbc.internal;

import io.primacy.election.spi.BackendException;
import java.sql.SQLException;

/**
 * The SQL and error codes of one kind of database. Each open store has its own instance.
 *
 * @param <C> a connection to such a database
 */
public interface Dialect<C extends SqlConnection> {

  /**
   * Appended to any SQL in a message. CLI commands print a message on one line and may append more
   * sentences; this marker turns them into an SQL comment if someone pastes the whole line.
   */
  String END_OF_SQL = " -- End of the SQL.";

  /**
   * Prepares a new connection for reading and writing records.
   *
   * @throws BackendException if the server is still executing a statement from an earlier
   *     connection
   */
  RecordSql records(C connection) throws SQLException;

  /** Returns the SQL that checks whether the connected server still has every earlier commit. */
  HistorySql history(C connection);

  /** Returns whether the server rejected the user or the password. */
  boolean isWrongLogin(SQLException failure);

  /**
   * Describes the database's error and its remedy. The result is a {@linkplain
   * BackendException#isRefusal refusal} if an operator must act first. If a password could help,
   * its cause must be a {@link java.sql.SQLInvalidAuthorizationSpecException}, which makes commands
   * prompt for one.
   */
  BackendException explain(SQLException failure);
}
