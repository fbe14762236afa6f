package io.primacy.election.mysql;

import java.sql.SQLException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The counter from which each new record draws the origin of its versions. */
final class Origins {

  /** The distance between the first versions of two records, created one after the other. */
  static final long PER_ORIGIN = 1_000_000_000;

  /* A new table does not have it. */
  private static final Pattern COUNTER = Pattern.compile(" AUTO_INCREMENT=(\\d+)");

  private Origins() {}

  /*
   * The origin of the next record. Not from information_schema: after a crash of MySQL, it returns
   * the last origin there, until a statement opens the table, as this one does.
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
