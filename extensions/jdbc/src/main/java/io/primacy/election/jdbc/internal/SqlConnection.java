package io.primacy.election.jdbc.internal;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** A connection to one server in auto-commit mode: each statement is its own transaction. */
public interface SqlConnection extends AutoCloseable {

  /** Receives the rows of a result, one at a time. */
  @FunctionalInterface
  interface RowReader {
    void read(ResultSet row) throws SQLException;
  }

  /** Executes a statement that returns rows, and returns the row count. */
  int query(String sql, RowReader reader, Object... parameters) throws SQLException;

  /** Executes a statement without a result. */
  void execute(String sql) throws SQLException;

  /** Executes a query and returns its result as a number, or 0 if there is no row. */
  default long number(String sql) throws SQLException {
    List<Long> found = new ArrayList<>();
    query(sql, row -> found.add(row.getLong(1)));
    return found.isEmpty() ? 0 : found.getFirst();
  }

  /** Executes a query and returns its result as text, or an empty string if there is no row. */
  default String text(String sql) throws SQLException {
    List<String> found = new ArrayList<>();
    query(sql, row -> found.add(String.valueOf(row.getString(1))));
    return found.isEmpty() ? "" : found.getFirst();
  }

  /** Closes the connection without waiting for the server. Any thread may call this. */
  @Override
  void close();
}
