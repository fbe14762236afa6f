package io.primacy.fence.jdbc;

import java.util.UUID;

/**
 * The names of the MySQL named locks ({@code GET_LOCK}) with which a leader marks its connections,
 * so that the next leader can find them. Row locks would not do: only administrators can see who
 * holds one, and it ends with each commit, whereas a named lock lasts until it is released.
 *
 * <p>A name has three parts. The first comes from the UUID in the column {@code process} of {@code
 * primacy_fence}. Any user can take any name, so it must be hard to guess. The second says which
 * mark it is, and the third is the connection's id. For connection 17, the names look like this:
 *
 * <pre>
 * ROW            3f2a9c1e-7b4d-4e8a-9c05-d1e2f3a4b5c6.17
 * EVER_GUARDED   3f2a9c1e-7b4d-4e8a-9c05-d1e2f3a4b5c6g.17
 * UNTIL_COMMIT   3f2a9c1e-7b4d-4e8a-c.17
 * UNTIL_RELEASE  3f2a9c1e-7b4d-4e8a-r.17
 * </pre>
 */
enum MysqlMark {

  /**
   * The connection may hold the lock on the election's row. Even a former leader locks the row when
   * it checks its token, so the name comes from the stored {@code process}, and not from its own.
   * The mark therefore does not prove that any work is under way.
   */
  ROW(MysqlMark.UUID_LENGTH, "."),

  /**
   * The connection has been guarded at least once. That is all {@link FenceEntry#commit} requires,
   * because applications may guard once and commit in batches. This mark is never released, and is
   * no reason to kill the connection.
   */
  EVER_GUARDED(MysqlMark.UUID_LENGTH, "g."),

  /** Work of a preview 14 leader is in progress. Later versions only search for this mark. */
  UNTIL_COMMIT(MysqlMark.INHERITED_LENGTH, "c."),

  /** The connection is between {@link FenceEntry#guardUntilReleased} and {@code release}. */
  UNTIL_RELEASE(MysqlMark.INHERITED_LENGTH, "r.");

  private static final int UUID_LENGTH = 36;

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
   * Replaces placeholders such as <code>{ROW}</code>, in a query of {@code primacy_fence}, with SQL
   * that computes the name of that mark for the current connection.
   */
  static String fillInNames(String query) {
    String filled = query;
    for (MysqlMark mark : values()) {
      String name =
          "concat(left(process, %s), '%s', connection_id())"
              .formatted(mark.prefixLength, mark.separator);
      filled = filled.replace("{" + mark + "}", name);
    }
    return filled;
  }
}
