package io.primacy.election;

import static java.util.Objects.requireNonNull;

/**
 * The operator or program that requests a change, and the reason. Stored with the change for the
 * history.
 *
 * @param name 1 to {@value #LONGEST_NAME} characters, for example {@code alice@db1}
 * @param reason 1 to {@value #LONGEST_REASON} characters
 */
public record Actor(String name, String reason) {

  /** The maximum length of a name, in characters. */
  public static final int LONGEST_NAME = 60;

  /** The maximum length of a reason, in characters. */
  public static final int LONGEST_REASON = 120;

  public Actor {
    requirePrintable("name", requireNonNull(name, "name"), LONGEST_NAME);
    requirePrintable("reason", requireNonNull(reason, "reason"), LONGEST_REASON);
  }

  private static void requirePrintable(String fieldName, String text, int maxLength) {
    String problem = "";
    if (text.isBlank()) {
      problem = "is blank";
    } else if (text.length() > maxLength) {
      problem = "has " + text.length() + " characters";
    } else if (text.codePoints().anyMatch(Actor::isUnprintable)) {
      problem = "has a character that cannot be printed";
    }
    if (!problem.isEmpty()) {
      throw new IllegalArgumentException(
          "The "
              + fieldName
              + " "
              + problem
              + ": write 1 to "
              + maxLength
              + " characters that can be printed on one line.");
    }
  }

  private static boolean isUnprintable(int character) {
    return switch (Character.getType(character)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.SURROGATE,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          true;
      default -> false;
    };
  }
}
