package io.primacy.election.mysql;

import java.sql.SQLException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The counter from which each new record draws the origin of its versions. */
final class Origins {

  /** The distance between the first versions of two records, created one after the other. */
  static final long PER_ORIGIN = 1_000_000_000;

  /*
   * A new table's definition has no such clause.
   */
  private static final Pattern COUNTER = Pattern.compile(" AUTO_INCREMENT=(\\d+)");

  private Origins() {}

  /** Whether the counter has moved on since it was set to follow this origin. */
  static boolean hasDrawnAfter(long origin, MysqlConnection database) throws SQLException {
    long distance = counter(database) - origin;
    return distance > 1 && distance > database.number("SELECT @@auto_increment_increment");
  }

  /*
   * The origin of the next record. It is not read from information_schema, because after a MySQL
   * crash, that shows the last used origin until a statement opens the table, as this one does.
   */
  static long counter(MysqlConnection database) throws SQLException {
    String definition;
    try {
      definition = String.join("", database.pairs("SHOW CREATE TABLE primacy_record").values());
    } catch (SQLException e) {
      throw MysqlTables.explain(e, database);
    }
    Matcher counter = COUNTER.matcher(definition);
    return counter.find() ? Long.parseLong(counter.group(1)) : 1;
  }
}
