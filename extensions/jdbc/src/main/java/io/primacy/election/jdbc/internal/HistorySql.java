package io.primacy.election.jdbc.internal;

import io.primacy.election.spi.BackendException;
import java.sql.SQLException;
import java.util.Optional;

/**
 * The SQL that shows, on one connection, whether a server still has every earlier commit. It only
 * queries and executes; {@link ServerHistory} makes the decisions. The tables' <em>owner</em> is
 * the server or cluster on which they were last used. {@link RaiseSql} explains a <em>raise</em>.
 */
public interface HistorySql {

  /**
   * Reads the state of the tables and the server without changing anything.
   *
   * @return empty if there are no tables
   * @throws BackendException if the tables, or the settings of the server, are unusable
   */
  Optional<ServerState> find() throws SQLException;

  /** Creates the missing tables, and then reads like {@link #find}. */
  ServerState create() throws SQLException;

  /**
   * Called when a read-only client finds no tables. Refuses the client unless the missing tables
   * simply mean that there are no elections yet.
   */
  default void requireCreator() throws SQLException {}

  /**
   * Returns whether the server, as it was last read, is a member that runs outside its cluster. Any
   * write would keep it from rejoining, so only an operator may begin its recovery. {@link
   * ServerState#difference} describes the situation.
   */
  default boolean isOutsideCluster() {
    return false;
  }

  /** Records the server, as it was last read, as the owner of the tables if the owner differs. */
  void claim() throws SQLException;

  /** Returns whether the state must be read again. Override this if a cheaper query can tell. */
  default boolean mayHaveChanged(boolean mayWrite) throws SQLException {
    return true;
  }

  /** Returns whether each write gets a higher version than all earlier writes of any record. */
  boolean hasOneSequence();

  /**
   * Blocks until a failover can no longer lose what was read. Called only if commits are
   * replicated.
   */
  default void awaitReplication() throws SQLException {}

  /** Describes, for an error message, that the server is behind a version that was already used. */
  String describeGap(long used, long reached);

  /**
   * Returns the owner that the tables will name once they are claimed for the server as it was last
   * read.
   */
  String claimedOwner();

  /** Returns the SQL for a recovery, on the same connection. */
  RecoverySql recovery();

  /**
   * Returns the SQL for a raise, on the same connection. It is empty if a server's name alone
   * proves which commits the server has.
   */
  default Optional<RaiseSql> raising() {
    return Optional.empty();
  }
}
