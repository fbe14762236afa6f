package io.primacy.election.node.config;

import io.primacy.election.node.config.WrittenText.Shape;
import io.primacy.election.node.config.WrittenText.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds values that are valid HOCON, but probably do not mean what someone used to other formats
 * intended. The node still starts, and logs a warning. Warnings never contain the value, which may
 * be secret.
 */
final class SuspiciousValues {

  /**
   * A warning about one value.
   *
   * @param key the full key
   */
  record Warning(String key, int line, String message) {}

  private static final String TYPOGRAPHIC_QUOTES = "“”„‟‘’‚‛«»‹›＂＇";
  private static final Pattern HEALTH_COMMAND =
      Pattern.compile("primacy\\.(health\\.checks\\..*|exec\\.alive)\\.command");
  /* Non-breaking spaces and zero-width characters, which come from copying a web page or a chat. */
  private static final Pattern INVISIBLE =
      Pattern.compile("[\\u00A0\\u00AD\\u2007\\u200B\\u200E\\u200F\\u202A-\\u202F\\u2060\\uFEFF]");

  private static final Pattern COMMAND = Pattern.compile("primacy\\..*command");
  private static final Pattern VARIABLE = Pattern.compile("\"*(?:\\$[A-Z_]{2,}|%[A-Z_]{2,}%)\"*");
  private static final Pattern HOME = Pattern.compile("\"*~/.*", Pattern.DOTALL);
  private static final Pattern ARGUMENTS = Pattern.compile("[^\"].*\\s.*|\"\\S+\\s+-.*");
  private static final Pattern SHELL_OPERATOR =
      Pattern.compile("\"?(?:[|<>;]|&&|\\|\\||>>|2>&1)\"?");
  private static final String UNSPLIT_COMMAND_WARNING =
      "this is the name of one program with spaces in it. To give it arguments, write a list, for"
          + " example [df, /var].";
  private static final String ELECTIONS_KEY = "primacy.elections";

  private SuspiciousValues() {}

  static boolean isTypographic(char character) {
    return TYPOGRAPHIC_QUOTES.indexOf(character) >= 0;
  }

  /**
   * Returns the warnings for all values of a file.
   *
   * @param adaptQuotingAdvice may replace advice about quotes, which is wrong for a file meant as
   *     properties
   */
  static List<Warning> find(WrittenText written, UnaryOperator<String> adaptQuotingAdvice) {
    List<Warning> warnings = new ArrayList<>();
    Map<String, Integer> lists = new HashMap<>();
    Map<String, Value> earlierValues = new HashMap<>();
    @Nullable Value previous = null;
    for (int i = 0; i < written.values().size(); i++) {
      Value value = written.values().get(i);
      Value next = i + 1 < written.values().size() ? written.values().get(i + 1) : null;
      String name = value.key();
      Optional<String> replaced = checkReassignment(value, earlierValues);
      Optional<String> oneProgram =
          isUnsplitCommand(previous, value, next)
              ? Optional.of(UNSPLIT_COMMAND_WARNING)
              : Optional.empty();
      checkValue(value, adaptQuotingAdvice)
          .or(() -> replaced)
          .or(() -> oneProgram)
          .ifPresent(
              problem -> warnings.add(new Warning(name, value.line(), name + ": " + problem)));
      if (value.key().equals(ELECTIONS_KEY)
          && value.shape() == Shape.LIST
          && !value.isAppended()
          && !value.isElement()) {
        Integer other = lists.put(ELECTIONS_KEY, value.line());
        if (other != null) {
          warnings.add(
              new Warning(
                  name,
                  value.line(),
                  name
                      + ": this list replaces the one in line "
                      + other
                      + ", so this node is not a candidate in the elections listed there."
                      + " Write one list."));
        }
      }
      boolean isMerged = value.isElement() && value.isAppended() && value.shape() == Shape.OBJECT;
      if (isMerged && previous != null && !previous.key().equals(value.key())) {
        warnings.add(
            new Warning(
                name,
                value.line(),
                name
                    + ": two objects in a list are merged if there is no comma between them. Add"
                    + " the comma."));
      }
      previous = value;
    }
    return warnings;
  }

  /*
   * Warns if a key is assigned twice, except by a substitution, which is meant to override a
   * default. 'earlierValues' holds the values so far by key, without those of other objects in the
   * same list.
   */
  private static Optional<String> checkReassignment(Value value, Map<String, Value> earlierValues) {
    if (value.isElement() || value.isAppended()) {
      earlierValues.keySet().removeIf(key -> key.startsWith(value.key() + "."));
      return Optional.empty();
    }
    if (value.shape() != Shape.TEXT || value.text().contains("${")) {
      return Optional.empty();
    }
    return Optional.ofNullable(earlierValues.put(value.key(), value))
        .map(other ->
            "this value replaces the one in line " + other.line() + ". Remove one of them.");
  }

  /*
   * Returns whether a command is a list with a single element that looks like a program with
   * arguments.
   */
  private static boolean isUnsplitCommand(
      @Nullable Value previous, Value value, @Nullable Value next) {
    boolean isFirst = previous != null && previous.shape() == Shape.LIST;
    boolean isLast = next == null || !next.isElement() || !next.key().equals(value.key());
    return value.isElement()
        && isFirst
        && isLast
        && COMMAND.matcher(value.key()).matches()
        && ARGUMENTS.matcher(value.text()).matches();
  }

  /** Returns the first warning that applies to a value on its own. */
  private static Optional<String> checkValue(
      Value value, UnaryOperator<String> adaptQuotingAdvice) {
    String text = value.text();
    if (value.isCutByComment()) {
      return Optional.of(
          "a # or // begins a comment, so the value ends before it. "
              + adaptQuotingAdvice.apply(
                  "If it belongs to the value, write the value in double quotes (\"...\"); otherwise, put a space before it."));
    }
    if (text.isEmpty()) {
      return Optional.empty();
    }
    Matcher invisible = INVISIBLE.matcher(text);
    if (invisible.find()) {
      return Optional.of(
          "this value contains an invisible character (U+%04X). Retype the value."
              .formatted((int) invisible.group().charAt(0)));
    }
    char first = text.charAt(0);
    char last = text.charAt(text.length() - 1);
    if (first == '\'' || last == '\'') {
      return Optional.of(
          "single quotes belong to the value. "
              + adaptQuotingAdvice.apply("Write double quotes (\"...\") instead, or around them."));
    }
    if (isTypographic(first) || isTypographic(last)) {
      return Optional.of(
          "typographic quotes belong to the value. "
              + adaptQuotingAdvice.apply(
                  "Write straight double quotes (\"...\") instead, or around them."));
    }
    if (last == ';' && !value.isElement()) {
      return Optional.of(
          "the semicolon at the end belongs to the value. "
              + adaptQuotingAdvice.apply(
                  "Remove it, or write the value in double quotes (\"...\")."));
    }
    if (HOME.matcher(text).matches()) {
      return Optional.of("~ is not replaced. Write the path in full, or begin it with ${HOME}.");
    }
    if (VARIABLE.matcher(text).matches() && !COMMAND.matcher(value.key()).matches()) {
      return Optional.of(
          "this is not replaced by a variable. "
              + adaptQuotingAdvice.apply("Write ${NAME} without quotes if it is one."));
    }
    if (value.isElement()
        && COMMAND.matcher(value.key()).matches()
        && SHELL_OPERATOR.matcher(text).matches()) {
      return Optional.of(
          "no shell reads this command, so the program gets "
              + text.replace("\"", "")
              + " as an argument. "
              + adaptQuotingAdvice.apply("For a shell, write [sh, -c, \"...\"]."));
    }
    boolean isOneWord = text.indexOf(' ') < 0 || text.indexOf(',') >= 0;
    if (HEALTH_COMMAND.matcher(value.key()).matches() && !value.isElement() && !isOneWord) {
      return Optional.of(UNSPLIT_COMMAND_WARNING);
    }
    String quoted = value.isElement() ? "" : betweenQuotes(text);
    if (quoted.indexOf('}', Math.max(0, quoted.indexOf("${"))) > 0 && quoted.contains("${")) {
      return Optional.of(
          "between quotes, ${...} is not replaced. "
              + adaptQuotingAdvice.apply("Write it without quotes, or outside of them."));
    }
    if (quoted.contains("\\b") || quoted.contains("\\f") || quoted.contains("\\t")) {
      return Optional.of(
          "between quotes, \\b, \\f and \\t are control characters. Write two backslashes for each"
              + " backslash.");
    }
    return Optional.empty();
  }

  /* Returns the text between double quotes, without escaped backslashes. */
  private static String betweenQuotes(String text) {
    StringBuilder inner = new StringBuilder();
    boolean isQuoted = false;
    for (int i = 0; i < text.length() && !text.startsWith("\"\"\"", i); i++) {
      char next = text.charAt(i);
      if (next == '"') {
        isQuoted = !isQuoted;
      } else if (isQuoted && text.startsWith("\\\\", i)) {
        i++;
      } else if (isQuoted && next == '\\') {
        inner.append(next).append(text, i + 1, Math.min(text.length(), i + 2));
        i++;
      } else if (isQuoted) {
        inner.append(next);
      }
    }
    return inner.toString();
  }
}
