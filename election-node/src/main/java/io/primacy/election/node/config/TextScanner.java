package io.primacy.election.node.config;

import io.primacy.election.node.config.WrittenText.Include;
import io.primacy.election.node.config.WrittenText.Shape;
import io.primacy.election.node.config.WrittenText.SyntaxError;
import io.primacy.election.node.config.WrittenText.Value;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Scans the text of a HOCON file, even if it has syntax errors, so that warnings and errors can
 * name the line and the likely mistake. The HOCON library decides what is valid; this class only
 * records what was written where.
 *
 * <p>The library drops quotes and comments, and its errors describe the grammar rather than the
 * mistake. For example:
 *
 * <pre>
 * primacy.election.timing {
 *   lease = 1,5s
 * }
 * </pre>
 *
 * <p>In HOCON, the comma ends the value, and {@code 5s} is a key without a value. The scanner
 * records the value {@code 1} for {@code primacy.election.timing.lease} in line 2. It then sees a
 * number with a unit after a number and a comma, and records a syntax error for line 2 that
 * suggests {@code 1500ms}. When the library rejects the file, the user gets that message.
 *
 * <p>The scanner makes one pass, with a stack of the brackets that are open. A <em>member</em> is a
 * key with its value, and an <em>element</em> is a value in a list. Scanning continues after a
 * syntax error, but only the first error is kept.
 */
final class TextScanner {

  /* Characters that unquoted strings must not contain, apart from those that end them. */
  private static final String RESERVED = "$\":=+`^?!@*&\\";
  private static final Pattern SUBSTITUTIONS = Pattern.compile("(?:\\$\\{[^}]*}\\s*)*");
  // Matches a text that begins with a key and one of =, :, { and +=.
  private static final Pattern ASSIGNMENT =
      Pattern.compile(
          "(?:\"[^\"\\n]*\"|[^\\s\"=:{}\\[\\],#]+)[ \\t]*(?:[=:{]|\\+=).*", Pattern.DOTALL);
  private static final Pattern INCLUDE =
      Pattern.compile(
          "include\\s*(?:required\\(\\s*)?(?:(\"|file\\()|url\\(|classpath\\().*", Pattern.DOTALL);

  /** Lines that are valid in other formats, with advice on what to write in HOCON. */
  private static final Map<Pattern, String> FOREIGN_SYNTAX =
      Map.of(
          Pattern.compile("include\\s"),
          "the name of an included file needs double quotes. Write: include \"name.conf\".",
          Pattern.compile(";|--|/\\*|<!--|REM\\s"),
          "if this is a comment, begin it with #.",
          Pattern.compile("<{7}|={7}|>{7}"),
          "this is a merge conflict marker. Keep one version, and remove the markers.",
          Pattern.compile("\\[[\\w.-]+]"),
          "a section is written as name { ... }, not as [name].");

  private static final Pattern COMMENT_AFTER_SEPARATOR = Pattern.compile("[=:]\\s*(?:#|//)");
  private static final Pattern DIGITS = Pattern.compile("\\d+");
  private static final Pattern NUMBER_WITH_UNIT = Pattern.compile("\\d+\\s*\\p{Alpha}*");
  private static final int LOOK_AHEAD_CHARS = 200;

  /** An object or list whose closing bracket has not been reached yet. */
  private record Frame(String fullKey, boolean isList, int line, int indentation) {}

  private final String text;
  private final List<Value> values = new ArrayList<>();
  private final List<Include> includes = new ArrayList<>();
  private final Deque<Frame> openBrackets = new ArrayDeque<>();
  private int position;
  private int line = 1;
  private int lineStart;
  private int nextIndentation; // Set by peekNextLine().
  private @Nullable SyntaxError syntaxError;
  // The first bracket that is never closed, judging by indentation.
  private @Nullable Frame unclosed;

  private TextScanner(String text) {
    this.text = text;
  }

  static WrittenText scan(String text) {
    TextScanner scanner = new TextScanner(text);
    scanner.scanMembers();
    return new WrittenText(
        scanner.values, scanner.includes, Optional.ofNullable(scanner.syntaxError));
  }

  private void scanMembers() {
    while (skipBlanks(/* acrossLines= */ true)) {
      char next = text.charAt(position);
      Frame frame = openBrackets.peek();
      if (next == '}' || next == ']') {
        closeBracket(next);
      } else if (frame != null && frame.isList()) {
        scanValue(frame.fullKey(), /* isElement= */ true, /* isAppended= */ false);
      } else if (next == '{') {
        openBracket(fullKey(""), /* isList= */ false);
      } else if (!scanInclude()) {
        scanMember();
      }
    }
    Frame open = unclosed != null ? unclosed : openBrackets.peek();
    if (!openBrackets.isEmpty() && open != null) {
      recordSyntaxError(
          open.line(), "a bracket that opens in this line is never closed. Close it.");
    }
  }

  /** Consumes an include statement, or returns false if none begins here. */
  private boolean scanInclude() {
    Matcher include = INCLUDE.matcher(lookAhead());
    if (!text.startsWith("include", position) || !include.matches()) {
      return false;
    }
    // Group 1 matches only for files, not for URLs and class path resources.
    if (include.group(1) != null) {
      includes.add(new Include(fullKey(""), line));
    }
    readUntil("\n,}");
    return true;
  }

  /* Consumes a key and its value. */
  private void scanMember() {
    int start = position;
    int startLine = line;
    String name = readUntil("=:{}[],#\n").strip();
    boolean isAppended = name.endsWith("+");
    String key = fullKey(isAppended ? name.substring(0, name.length() - 1).strip() : name);
    char next = position < text.length() ? text.charAt(position) : '\n';
    if (next == '{') {
      openBracket(key, /* isList= */ false);
      values.add(
          new Value(
              key,
              startLine,
              Shape.OBJECT,
              "",
              /* isElement= */ false,
              /* isAppended= */ false,
              /* isCutByComment= */ false));
    } else if (next == '=' || next == ':') {
      position++;
      scanValue(key, /* isElement= */ false, isAppended);
    } else {
      recordSyntaxError(startLine, missingValueMessage(name, start, startLine));
      if (position == start) {
        position++; // Otherwise the scanner would never get past this character.
      }
    }
  }

  /*
   * Returns the message for a key without a value. One cause is a comma in the previous value:
   * "10,5s" looks like the value 10 and the key 5s.
   */
  private String missingValueMessage(String name, int start, int startLine) {
    Value before = values.isEmpty() ? null : values.get(values.size() - 1);
    if (before != null && before.line() == startLine && isAfterComma(start)) {
      return DIGITS.matcher(before.text()).matches() && NUMBER_WITH_UNIT.matcher(name).matches()
          ? "a comma ends the value. Write a whole number with a smaller unit, for example 1500ms"
              + " instead of 1,5s."
          : "a comma ends the value. If it belongs to the value, write the value in double quotes"
              + " (\"...\").";
    }
    String rest = text.substring(start, Math.min(text.length(), start + LOOK_AHEAD_CHARS));
    return FOREIGN_SYNTAX.entrySet().stream()
        .filter(other -> other.getKey().matcher(rest).lookingAt())
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse("this line has no key and value. Write: key = value.");
  }

  private boolean isAfterComma(int start) {
    int last = start - 1;
    while (last > 0 && isSpace(text.charAt(last))) {
      last--;
    }
    return last >= 0 && text.charAt(last) == ',';
  }

  private void scanValue(String key, boolean isElement, boolean isAppended) {
    int startLine = line;
    boolean hasMoreText = skipBlanks(/* acrossLines= */ false);
    if (!hasMoreText || text.charAt(position) == '\n') {
      // The value may stand in a later line, unless a key or a closing bracket comes first.
      String next = peekNextLine();
      boolean hasNoValue =
          next.isEmpty()
              || "}],".indexOf(next.charAt(0)) >= 0
              || ASSIGNMENT.matcher(next).matches();
      if (hasNoValue) {
        if (syntaxError == null) {
          boolean isYaml = text.charAt(position - 1) == ':' && nextIndentation > indentation();
          String remedy =
              isYaml ? YAML_ADVICE : (isValueCommentedOut() ? COMMENT_ADVICE : EMPTY_VALUE_ADVICE);
          recordSyntaxError(startLine, "this line has no value. " + remedy);
        }
        return;
      }
      if (next.startsWith("- ")) {
        recordSyntaxError(startLine, "this line has no value. " + YAML_ADVICE);
      }
      skipBlanks(/* acrossLines= */ true);
    }
    char next = text.charAt(position);
    if (text.startsWith("{{", position)) {
      recordSyntaxError(
          startLine,
          "a placeholder {{...}} is left from a template. Write the value, or run the"
              + " template engine first.");
    }
    if (next == '{' || next == '[') {
      values.add(
          new Value(
              key,
              line,
              next == '{' ? Shape.OBJECT : Shape.LIST,
              "",
              isElement,
              isAppended,
              /* isCutByComment= */ false));
      openBracket(key, /* isList= */ next == '[');
    } else if (next == ',' || next == '}' || next == ']') {
      recordSyntaxError(startLine, "a key in this line has no value. " + EMPTY_VALUE_ADVICE);
    } else {
      scanScalar(key, isElement, isAppended);
    }
  }

  private static final String EMPTY_VALUE_ADVICE =
      "Write one, \"\" for an empty text, or remove the key.";
  private static final String YAML_ADVICE =
      "Indentation and - have no meaning in HOCON, unlike in YAML: write { ... } around the keys"
          + " that belong to this one, or [ ... ] around a list.";
  private static final String COMMENT_ADVICE =
      "A # or // begins a comment: if it belongs to the value, write the value in double quotes"
          + " (\"...\").";

  private boolean isValueCommentedOut() {
    return COMMENT_AFTER_SEPARATOR.matcher(text.substring(lineStart, position)).find();
  }

  /* Consumes a string, number or substitution, up to the end of the value. */
  private void scanScalar(String key, boolean isElement, boolean isAppended) {
    int start = position;
    int startLine = line;
    boolean isCutByComment = false;
    while (position < text.length()) {
      char next = text.charAt(position);
      if (next == '"') {
        skipQuoted();
      } else if (text.startsWith("${", position)) {
        if (readUntil("}\n").indexOf(':') >= 0) {
          recordSyntaxError(
              startLine,
              "a substitution cannot contain a default. Write key = default, and in the next line"
                  + " key = ${?NAME}.");
        }
        // Without its closing brace, the substitution ends at a line break, which must be counted.
        if (text.startsWith("}", position)) {
          position++;
        }
      } else if (next == '\n' || next == ',' || next == '}' || next == ']') {
        break;
      } else if (next == '#' || text.startsWith("//", position)) {
        isCutByComment =
            position > start
                && !isSpace(text.charAt(position - 1))
                && text.charAt(position - 1) != '"';
        break;
      } else if (next == '{' || next == '[') {
        // A bracket may follow substitutions, as in ${defaults} { ... }.
        if (SUBSTITUTIONS.matcher(text.substring(start, position)).matches()) {
          break;
        }
        recordSyntaxError(
            startLine, specialCharacterMessage(next, text.substring(start, position)));
        readUntil("\n");
      } else if (RESERVED.indexOf(next) >= 0) {
        boolean isKeyInList = isElement && next == '=';
        recordSyntaxError(
            startLine,
            isKeyInList
                ? KEY_IN_LIST
                : specialCharacterMessage(next, text.substring(start, position)));
        readUntil("\n");
      } else {
        position++;
      }
    }
    String written = text.substring(start, position).strip();
    values.add(
        new Value(key, startLine, Shape.TEXT, written, isElement, isAppended, isCutByComment));
    // The object or list extends the substitutions before it.
    if (position < text.length()
        && (text.charAt(position) == '{' || text.charAt(position) == '[')) {
      boolean isList = text.charAt(position) == '[';
      values.add(
          new Value(
              key,
              line,
              isList ? Shape.LIST : Shape.OBJECT,
              "",
              isElement,
              /* isAppended= */ true,
              /* isCutByComment= */ false));
      openBracket(key, isList);
    }
  }

  private static final String KEY_IN_LIST =
      "a list contains values without keys. Write an object as { key = value }, and a value that"
          + " contains = in double quotes (\"...\").";

  private static String specialCharacterMessage(char found, String before) {
    String quotes = "Write the value in double quotes (\"...\").";
    if (!before.isEmpty() && SuspiciousValues.isTypographic(before.charAt(0))) {
      return "typographic quotes do not enclose a value. Write straight double quotes (\"...\").";
    }
    if (found == '=' && before.isBlank()) {
      return "there are two separators between the key and the value. Write: key = value.";
    }
    if (found == '=') {
      return "a second = in one value. "
          + quotes
          + " If another key begins there, write a comma or a"
          + " new line before it.";
    }
    if (found == '$') {
      return "a value without quotes cannot contain $. "
          + quotes
          + " For an environment variable, write ${NAME}.";
    }
    return found == '\\'
        ? "a value with a backslash needs quotes. Write three double quotes on each side"
            + " (\"\"\"...\"\"\"), or two backslashes for each one between double quotes."
        : "a value without quotes cannot contain " + found + ". " + quotes;
  }

  private void skipQuoted() {
    if (text.startsWith("\"\"\"", position)) {
      int end = text.indexOf("\"\"\"", position + 3);
      // If more than three quotes close the string, the first ones belong to its content.
      while (end >= 0 && text.startsWith("\"", end + 3)) {
        end++;
      }
      int next = end < 0 ? text.length() : end + 3;
      if (end < 0) {
        recordSyntaxError(
            line, "three double quotes that open in this line are never closed. Close them.");
      }
      for (; position < next; position++) {
        if (text.charAt(position) == '\n') {
          line++;
          lineStart = position + 1;
        }
      }
      return;
    }
    position++;
    while (position < text.length() && text.charAt(position) != '"') {
      if (text.charAt(position) == '\n') {
        recordSyntaxError(line, "the double quote in this line is never closed. Close it.");
        return;
      }
      if (text.charAt(position) == '\\') {
        if (position + 1 < text.length() && "\"\\/bfnrtu".indexOf(text.charAt(position + 1)) < 0) {
          recordSyntaxError(
              line, "a backslash between double quotes must be written twice (\\\\).");
        }
        position++;
      }
      position++;
    }
    position = Math.min(position + 1, text.length());
  }

  private void openBracket(String key, boolean isList) {
    openBrackets.push(new Frame(key, isList, line, indentation()));
    position++;
  }

  private void closeBracket(char bracket) {
    Frame frame = openBrackets.peek();
    if (frame == null || frame.isList() != (bracket == ']')) {
      String inner = frame == null ? "" : (frame.isList() ? " A [ is open." : " A { is open.");
      recordSyntaxError(
          line, "this " + bracket + " closes nothing." + inner + " Close or open the right one.");
    }
    if (frame != null) {
      // A closing bracket that is indented less than the line of its opening bracket probably
      // belongs to an outer one. If a bracket is open at the end, the error names this inner one.
      boolean startsLine = position == lineStart + indentation();
      if (unclosed == null && startsLine && indentation() < frame.indentation()) {
        unclosed = frame;
      }
      openBrackets.pop();
    }
    position++;
    // The value continues, as in [a] ${others}.
    if (frame != null
        && skipBlanks(/* acrossLines= */ false)
        && "${[\"".indexOf(text.charAt(position)) >= 0) {
      Frame outer = openBrackets.peek();
      scanValue(
          frame.fullKey(),
          /* isElement= */ outer != null && outer.isList(),
          /* isAppended= */ true);
    }
  }

  private int indentation() {
    int end = lineStart;
    while (end < text.length() && (text.charAt(end) == ' ' || text.charAt(end) == '\t')) {
      end++;
    }
    return end - lineStart;
  }

  /*
   * Skips whitespace and comments, and if 'acrossLines' is set, also line breaks and commas.
   * Returns false at the end of the text.
   */
  private boolean skipBlanks(boolean acrossLines) {
    boolean hasComma = false;
    while (position < text.length()) {
      char next = text.charAt(position);
      if (next == '#' || text.startsWith("//", position)) {
        readUntil("\n");
      } else if (next == '\n' && acrossLines) {
        line++;
        position++;
        lineStart = position;
      } else if (next == ',' && acrossLines) {
        if (hasComma) {
          recordSyntaxError(line, "there are two commas in a row. Remove one.");
        }
        hasComma = true;
        position++;
      } else if (next != '\n' && isSpace(next)) {
        position++;
      } else {
        return true;
      }
    }
    return false;
  }

  private static boolean isSpace(char character) {
    return Character.isWhitespace(character)
        || Character.isSpaceChar(character)
        || character == '\uFEFF';
  }

  /*
   * Returns the upcoming text from the next line that is neither empty nor a comment, without
   * consuming it.
   */
  private String peekNextLine() {
    int before = position;
    int lineBefore = line;
    int startBefore = lineStart;
    boolean found = skipBlanks(/* acrossLines= */ true);
    String next = found ? lookAhead() : "";
    nextIndentation = indentation();
    position = before;
    line = lineBefore;
    lineStart = startBefore;
    return next;
  }

  private String lookAhead() {
    return text.substring(position, Math.min(text.length(), position + LOOK_AHEAD_CHARS));
  }

  /* Reads up to one of these characters outside of quotes. */
  private String readUntil(String ends) {
    int start = position;
    while (position < text.length() && ends.indexOf(text.charAt(position)) < 0) {
      if (text.charAt(position) == '"' && !ends.equals("\n")) {
        skipQuoted();
      } else {
        position++;
      }
    }
    return text.substring(start, position);
  }

  private String fullKey(String name) {
    Frame frame = openBrackets.peek();
    String outer = frame == null ? "" : frame.fullKey();
    String bare = name.replace("\"", "");
    return outer.isEmpty() || bare.isEmpty() ? outer + bare : outer + "." + bare;
  }

  /** Records a syntax error, unless an earlier one has been recorded. */
  private void recordSyntaxError(int errorLine, String message) {
    if (syntaxError == null) {
      syntaxError = new SyntaxError(errorLine, message);
    }
  }
}
