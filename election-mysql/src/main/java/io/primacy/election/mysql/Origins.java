package io.primacy.election.mysql;

import java.sql.SQLException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the auto-increment counter from which each new record draws its <em>origin</em>, the number
 * of its own block of versions. A record's version is {@code origin * PER_ORIGIN + writes}.
 */
final class Origins {

  /** The number of versions in the block of one origin. */
  static final long PER_ORIGIN = 1_000_000_000;

  /*
   * Matches the counter in a table's definition. A new table has no such clause, and starts at 1.
   */
  private static final Pattern COUNTER = Pattern.compile(" AUTO_INCREMENT=(\\d+)");

  private Origins() {}

  /** Returns whether an origin was drawn since the counter was set to follow the given one. */
  static boolean hasDrawnAfter(long origin, MysqlConnection database) throws SQLException {
    long distance = counter(database) - origin;
    return distance > 1 && distance > database.number("SELECT @@auto_increment_increment");
  }

  /*
   * Returns the origin of the next record. After a MySQL crash, information_schema shows a stale
   * value until a statement opens the table, so this uses SHOW CREATE TABLE, which opens it.
   */
  static long counter(MysqlConnection database) throws SQLException {
    String definition;
    try {
      definition =
          String.join("", database.queryPairs("SHOW CREATE TABLE primacy_record").values());
    } catch (SQLException e) {
      throw MysqlTables.explain(e, database);
    }
    Matcher counter = COUNTER.matcher(definition);
    return counter.find() ? Long.parseLong(counter.group(1)) : 1;
  }
}
