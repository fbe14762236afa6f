package io.primacy.election.service.internal.config;

import java.util.Comparator;

/**
 * Where a value is written.
 *
 * @param file the number of the file, in the order in which the files are read
 * @param name the file's name for messages
 * @param line below 1 if unknown
 */
public record Origin(Syntax syntax, int file, String name, int line) {

  /** The origin of all values that an application passes as a map. */
  public static final Origin APPLICATION = new Origin(Syntax.UNKNOWN, 0, "", 0);

  static final Comparator<Origin> FILE_ORDER =
      Comparator.comparingInt(Origin::file).thenComparingInt(Origin::line);

  /** The rules by which a value was read. */
  public enum Syntax {
    /** HOCON or JSON, whose parser removes quotes, comments and spaces. */
    HOCON,
    /** Java properties, which take all the rest of a line for the value. */
    PROPERTIES,
    /** The application's own parser, which does not keep the original text of a number. */
    UNKNOWN
  }

  public Origin atLine(int number) {
    return new Origin(syntax, file, name, number);
  }

  /** Returns a message that begins with this place. */
  public String describe(String message) {
    return name.isEmpty() ? message : name + (line > 0 ? ":" + line : "") + ": " + message;
  }
}
