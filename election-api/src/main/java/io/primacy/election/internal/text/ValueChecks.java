package io.primacy.election.internal.text;

import io.primacy.election.spi.Setting;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds configured text that is not what its author sees or expects, such as {@code /primacy}
 * followed by a non-breaking space. A node that used it would look for its election in another
 * place than the other nodes, and would lead there.
 *
 * <p>Each method returns the cure, which never quotes the value, because that may be a secret.
 */
public final class ValueChecks {

  private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\xA0\\u2007\\u202F]");
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[^${}]++}");
  private static final Pattern SHELL_SYNTAX = Pattern.compile("~/|\\$[A-Z_]{2}|%[A-Z_]{2,}+%");
  private static final Pattern QUOTE = Pattern.compile("[\"'\\p{Pi}\\p{Pf}\\u201A\\u201E]");
  private static final Pattern COMMENT = Pattern.compile("^#\\s|\\s(#|//|!(?![=~]))");
  private static final Pattern PASSWORD =
      Pattern.compile("(?i)pass|pwd|phrase|secret|token|credential");

  private static final String UNRESOLVED =
      "${...} in this value was not replaced. Set its variable, or write the value itself";

  private ValueChecks() {}

  /** Checks a name that comes from a properties file or a framework. */
  public static Optional<String> problem(String value) {
    return inName(value).or(() -> commentIn(value));
  }

  /** Checks the value of a setting. Commands and queries may contain anything. */
  public static Optional<String> problem(Setting<?> setting, String value) {
    if (setting.isSecret() || setting.isPassThrough()) {
      return cure(PLACEHOLDER.matcher(value.strip()).matches(), UNRESOLVED);
    }
    return isName(setting) ? inName(value) : Optional.empty();
  }

  /**
   * Checks for a comment after the value, which Java properties take for a part of it. Do not call
   * this for HOCON, whose parser has removed the real comments.
   */
  public static Optional<String> comment(Setting<?> setting, String value) {
    return isName(setting) ? commentIn(value) : Optional.empty();
  }

  public static Optional<String> placeholder(String value) {
    return cure(PLACEHOLDER.matcher(value).find(), UNRESOLVED);
  }

  /**
   * Returns whether the spaces around a value belong to it.
   *
   * @param key for a pass-through setting, the name of the library's option
   */
  public static boolean keepsSpaces(Setting<?> setting, String key) {
    return setting.isPassThrough() ? PASSWORD.matcher(key).find() : !isName(setting);
  }

  /* A user is verbatim only so that it keeps all its digits. */
  private static boolean isName(Setting<?> setting) {
    return !setting.isSecret() && (!setting.isVerbatim() || setting.name().equals("user"));
  }

  private static Optional<String> inName(String value) {
    // A list may have line breaks and tabs around its commas.
    String text =
        Arrays.stream(value.split(",", -1)).map(String::strip).collect(Collectors.joining(","));
    return INVISIBLE
        .matcher(text)
        .results()
        .findFirst()
        .map(found -> invisible(found.group().codePointAt(0)))
        // A part of the password in a URL may look like a placeholder.
        .or(() -> placeholder(text).flatMap(_ -> placeholder(Secrets.redactValue(text))))
        .or(() ->
            cure(
                SHELL_SYNTAX.matcher(text).lookingAt(),
                "no shell reads this value, so ~, $NAME and %NAME% are not replaced. Write it in"
                    + " full"))
        .or(() ->
            cure(
                QUOTE.matcher(text).lookingAt(),
                "the quotes would be part of this value. Remove them. Only HOCON has quotes, and"
                    + " only straight double ones"));
  }

  private static String invisible(int character) {
    return "remove the invisible character U+%04X".formatted(character)
        + (character < ' ' ? ". For a backslash, write two" : "");
  }

  private static Optional<String> commentIn(String value) {
    return cure(
        COMMENT.matcher(value).find(),
        "what looks like a comment would be part of this value. Give it a line of its own");
  }

  private static Optional<String> cure(boolean isNeeded, String cure) {
    return isNeeded ? Optional.of(cure) : Optional.empty();
  }
}
