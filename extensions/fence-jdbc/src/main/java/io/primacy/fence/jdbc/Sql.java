package io.primacy.fence.jdbc;

/** Lets the fence's statements be laid out and commented for people to read. */
final class Sql {

  private Sql() {}

  /**
   * Removes the comments and the layout of a statement. That keeps the server's log short, and lets
   * {@link FenceLocation#qualify} find the table names wherever the lines were broken. Quotes are
   * not recognized, so a string literal must not contain two dashes or two spaces in a row.
   */
  static String oneLine(String statement) {
    return statement.replaceAll("--.*", "").replaceAll("\\s+", " ").strip();
  }

  /** Like {@link #oneLine(String)}, and fills each {@code %s} with a constant or an expression. */
  static String oneLine(String template, Object... parts) {
    return oneLine(template).formatted(parts);
  }
}
