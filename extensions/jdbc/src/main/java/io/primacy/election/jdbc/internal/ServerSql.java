package io.primacy.election.jdbc.internal;

import io.primacy.election.spi.jdbc.JdbcLogin;
import java.sql.SQLException;
import java.util.List;

/**
 * Connects to and identifies the servers of one kind of database. {@link Primary} calls it on
 * several threads at once.
 *
 * @param <C> a connection to such a server
 */
public interface ServerSql<C extends SqlConnection> {

  /** Returns the name of the database for messages, such as "PostgreSQL". */
  String title();

  /** Returns what an administrator must do if several servers could be the primary. */
  String remedyForRivals();

  /**
   * Returns a login for each server that could be the primary, with the driver's options set. Never
   * empty.
   *
   * @param login may be modified by this method
   */
  List<JdbcLogin> servers(JdbcLogin login);

  /** Like {@link #servers}, but includes the servers that the URL marks as replicas. */
  default List<JdbcLogin> allServers(JdbcLogin login) {
    return servers(login);
  }

  /** Returns the host and the port of one of the {@link #servers}, without credentials. */
  String address(JdbcLogin server);

  /** Reads a server's identity. Works without a prior call of {@link #prepare}. */
  ServerIdentity identify(C connection) throws SQLException;

  /** Logs in to one of the {@link #servers}. */
  C connect(JdbcLogin server) throws SQLException;

  /**
   * Overrides the session defaults of the server and the user, such as timeouts that would cancel a
   * commit.
   *
   * @throws SQLException if a statement fails or the server is read-only
   */
  void prepare(C connection) throws SQLException;

  /** Reads the facts needed to choose among several writable servers, without changing anything. */
  WritableServer<C> inspect(C connection, JdbcLogin server) throws SQLException;
}
