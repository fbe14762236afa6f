package io.primacy.fence.jdbc;

import java.util.UUID;

/**
 * The MySQL named locks ({@code GET_LOCK}) by which a new leader finds earlier leaders'
 * connections. They are needed because only administrators can see who has locked a row. A named
 * lock survives commits and rollbacks. Marks are set by the <em>guard</em>, the query with which a
 * transaction locks its election's row and checks the token.
 *
 * <p>Each name ends with its connection id. Any user can take any name, so each name starts with
 * part of the {@code process} column of {@code primacy_fence}, a 36-character UUID, which only
 * readers of the table know.
 */
enum MysqlMark {

  /**
   * The connection may hold the lock on the row. Even a refused guard locks the row, so the name
   * uses the stored {@code process}, which a new leader searches for, and not the guard's own.
   * Earlier versions of Primacy know only this mark and, unlike this version, never release it, so
   * it does not prove that any work is under way.
   */
  ROW(36, "."),

  /**
   * The connection has been guarded at least once. That is all {@link FenceEntry#commit} requires,
   * because applications may guard once and commit in batches. This mark is never released, and is
   * no reason to kill the connection.
   */
  EVER_GUARDED(36, "g."),

  /** The connection is between {@link FenceEntry#guard} and {@link FenceEntry#commit}. */
  UNTIL_COMMIT(MysqlMark.INHERITED_LENGTH, "c."),

  /** The connection is between {@link FenceEntry#guardUntilReleased} and {@code release}. */
  UNTIL_RELEASE(MysqlMark.INHERITED_LENGTH, "r.");

  /**
   * How many characters of the {@code process} column each leader inherits from its predecessor:
   * the first half of the UUID, with its hyphens. Only the second half identifies the process. The
   * shared prefix lets a leader find the work of all earlier leaders, even if one of them died
   * after writing its token, before it had ended its predecessor's work.
   */
  static final int INHERITED_LENGTH = 19;

  private final int prefixLength;
  private final String separator;

  MysqlMark(int prefixLength, String separator) {
    this.prefixLength = prefixLength;
    this.separator = separator;
  }

  /**
   * Returns the name of another lock, which a new leader holds from killing connections until it
   * has written the row. It is the same for all leaders of an election.
   */
  static String forcedEntryLockName(UUID process) {
    return process.toString().substring(0, INHERITED_LENGTH) + "f";
  }

  /** Returns the name of the lock without the id of the connection. */
  String prefix(UUID process) {
    return process.toString().substring(0, prefixLength) + separator;
  }

  /**
   * Returns an SQL expression on {@code primacy_fence} that takes the lock. It yields 2 if the
   * connection holds the lock already, 1 if it has taken it, and 0 if it could not. Named locks are
   * reentrant, so this avoids taking one twice.
   */
  String takeSql(int seconds) {
    return "if(%s, 2, get_lock(%s, %s))".formatted(isHeldSql(), nameInRow(), seconds);
  }

  /** Returns an SQL expression that is 1 if the connection holds the lock, and otherwise 0. */
  String isHeldSql() {
    return "is_used_lock(" + nameInRow() + ") <=> connection_id()";
  }

  /** Returns an SQL expression that releases the lock if it is held. */
  String releaseSql() {
    return "release_lock(" + nameInRow() + ")";
  }

  private String nameInRow() {
    return "concat(left(process, %s), '%s', connection_id())".formatted(prefixLength, separator);
  }
}
