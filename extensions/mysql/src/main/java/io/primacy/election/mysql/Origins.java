package io.primacy.election.mysql;

import java.sql.SQLException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the auto-increment counter of the record table. Each new record draws a value from it, its
 * <em>origin</em>, which gives the record its own block of versions. A record's version is {@code
 * origin * VERSIONS_PER_ORIGIN + writes}, where the column {@code writes} counts its updates.
 */
final class Origins {

  /** The number of versions in the block of one origin. */
  static final long VERSIONS_PER_ORIGIN = 1_000_000_000;

  /*
   * Matches the counter in a table's definition. A new table has no such clause, and starts at 1.
   */
  private static final Pattern COUNTER = Pattern.compile(" AUTO_INCREMENT=(\\d+)");

  private Origins() {}

  /** Returns whether any record has drawn an origin higher than the given one. */
  static boolean hasDrawnAfter(long origin, MysqlConnection database) throws SQLException {
    long distance = nextOrigin(database) - origin;
    // If none has, the counter is at most one increment ahead. The first test only saves a query.
    return distance > 1 && distance > database.number("SELECT @@auto_increment_increment");
  }

  /*
   * Returns the origin of the next record. After a MySQL crash, information_schema shows a stale
   * value until a statement opens the table, so this uses SHOW CREATE TABLE, which opens it.
   */
  static long nextOrigin(MysqlConnection database) throws SQLException {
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
