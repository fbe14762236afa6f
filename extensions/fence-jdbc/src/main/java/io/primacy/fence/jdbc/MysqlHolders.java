package io.primacy.fence.jdbc;

import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Lets a new leader find former leaders' connections by their {@link MysqlMark}s (named locks that
 * contain the connection id), wait for them, and kill them.
 */
final class MysqlHolders {

  private static final int NO_SUCH_CONNECTION = 1094;

  private static final String HOLDERS =
      "select id from information_schema.processlist"
          + " where is_used_lock(concat(?, id)) = id and id <> connection_id()";

  /** A connection, and the name of the lock by which it was found. */
  record Holder(long id, String lock) {}

  private final BorrowedConnection borrowed;
  private final UUID process;

  /**
   * @param process the {@code process} column of the election's row, which the marks' names contain
   */
  MysqlHolders(BorrowedConnection borrowed, UUID process) {
    this.borrowed = borrowed;
    this.process = process;
  }

  /** Returns the connections with guarded work, whether or not they still lock the row. */
  List<Holder> findWorking() throws SQLException {
    List<Holder> found = findMarked(MysqlMark.UNTIL_RELEASE);
    found.addAll(findMarked(MysqlMark.UNTIL_COMMIT));
    return found;
  }

  /**
   * Returns the connections that may hold the row lock. Some may be back in their pool, doing other
   * work.
   */
  List<Holder> findSuspected() throws SQLException {
    return findMarked(MysqlMark.ROW);
  }

  private List<Holder> findMarked(MysqlMark mark) throws SQLException {
    String prefix = mark.prefix(process);
    List<Holder> found = new ArrayList<>();
    for (long id : borrowed.queryLongs(HOLDERS, prefix)) {
      found.add(new Holder(id, prefix + id));
    }
    return found;
  }

  /** Waits until a connection has released its lock or is gone, at most about this long. */
  void await(Holder holder, Duration wait) throws SQLException {
    BorrowedConnection.awaitLock(borrowed.connection(), holder.lock, wait);
  }

  /**
   * Tells the server to kill connections, which takes effect a moment later.
   *
   * @param killedIds receives their ids
   */
  void kill(List<Holder> holders, Set<Long> killedIds) throws SQLException {
    if (!holders.isEmpty() && MysqlProxy.renumbersConnections(borrowed)) {
      throw new SQLTimeoutException(
          ("Cannot kill the connections of a former leader: this node reaches the database"
                  + " through a proxy that renumbers connections, where KILL could hit another"
                  + " client. Execute KILL for %s on the server itself, or give the fence a data"
                  + " source without the proxy.")
              .formatted(ids(holders)));
    }
    for (long id : ids(holders)) {
      try {
        borrowed.run("kill " + id);
      } catch (SQLException e) {
        if (e.getErrorCode() != NO_SUCH_CONNECTION) {
          throw e;
        } // Otherwise, the connection has already closed.
      }
      killedIds.add(id);
    }
  }

  static List<Long> ids(List<Holder> holders) {
    return holders.stream().map(Holder::id).distinct().sorted().toList();
  }
}
