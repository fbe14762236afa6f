package io.primacy.election;

import io.primacy.election.internal.text.Excerpt;
import java.util.regex.Pattern;

/** The naming rule for nodes, elections and namespaces. */
public final class Names {

  /** The rule in words, for messages. */
  public static final String FORM =
      "1 to 120 ASCII letters, digits, '.', '_' or '-', beginning with a letter or digit";

  private static final Pattern VALID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,119}");

  private Names() {}

  public static boolean isValid(String name) {
    return VALID.matcher(name).matches();
  }

  /**
   * Returns the name if it is valid.
   *
   * @param what what is being named, for the message: for example {@code node}
   * @throws IllegalArgumentException if the name is not valid
   */
  public static String requireValid(String what, String name) {
    if (!isValid(name)) {
      throw new IllegalArgumentException(
          "'"
              + Excerpt.of(name)
              + "' cannot name "
              + article(what)
              + what
              + ": write "
              + FORM
              + ".");
    }
    return name;
  }

  /** Guesses the indefinite article. A leading "u" gets "a", as in "a user". */
  private static String article(String noun) {
    return "aeio".indexOf(noun.charAt(0)) >= 0 ? "an " : "a ";
  }
}
