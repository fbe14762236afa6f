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
 */
final class TextScanner {

  /* Characters that unquoted strings must not contain, apart from those that end them. */
  private static final String SPECIAL = "$\":=+`^?!@*&\\";
  private static final Pattern SUBSTITUTIONS = Pattern.compile("(?:\\$\\{[^}]*}\\s*)*");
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

  private static final Pattern COMMENTED = Pattern.compile("[=:]\\s*(?:#|//)");
  private static final Pattern DIGITS = Pattern.compile("\\d+");
  private static final Pattern DIGITS_FIRST = Pattern.compile("\\d+\\s*\\p{Alpha}*");
  private static final int LOOK_AHEAD = 200;

  /** An object or list whose closing bracket has not been reached yet. */
  private record Frame(String key, boolean isList, int line, int indentation) {}

  private final String text;
  private final List<Value> values = new ArrayList<>();
  private final List<Include> includes = new ArrayList<>();
  private final Deque<Frame> frames = new ArrayDeque<>();
  private int at;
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
    scanner.members();
    return new WrittenText(
        scanner.values, scanner.includes, Optional.ofNullable(scanner.syntaxError));
  }

  private void members() {
    while (skip(true)) {
      char next = text.charAt(at);
      Frame frame = frames.peek();
      if (next == '}' || next == ']') {
        close(next);
      } else if (frame != null && frame.isList()) {
        value(frame.key(), true, false);
      } else if (next == '{') {
        open(key(""), false);
      } else if (!include()) {
        member();
      }
    }
    Frame open = unclosed != null ? unclosed : frames.peek();
    if (!frames.isEmpty() && open != null) {
      syntaxError(open.line(), "a bracket that opens in this line is never closed. Close it.");
    }
  }

  /** Consumes an include statement, or returns false if none begins here. */
  private boolean include() {
    Matcher include = INCLUDE.matcher(ahead());
    if (!text.startsWith("include", at) || !include.matches()) {
      return false;
    }
    // Group 1 matches only for files, not for URLs and class path resources.
    if (include.group(1) != null) {
      includes.add(new Include(key(""), line));
    }
    upTo("\n,}");
    return true;
  }

  /* Consumes a key and its value. */
  private void member() {
    int start = at;
    int startLine = line;
    String name = upTo("=:{}[],#\n").strip();
    boolean isAdded = name.endsWith("+");
    String key = key(isAdded ? name.substring(0, name.length() - 1).strip() : name);
    char next = at < text.length() ? text.charAt(at) : '\n';
    if (next == '{') {
      open(key, false);
      values.add(new Value(key, startLine, Shape.OBJECT, "", false, false, false));
    } else if (next == '=' || next == ':') {
      at++;
      value(key, false, isAdded);
    } else {
      syntaxError(startLine, withoutValue(name, start, startLine));
      if (at == start) {
        at++;
      }
    }
  }

  /*
   * Returns the message for a key without a value. One cause is a comma in the previous value:
   * "10,5s" looks like the value 10 and the key 5s.
   */
  private String withoutValue(String name, int start, int startLine) {
    Value before = values.isEmpty() ? null : values.get(values.size() - 1);
    if (before != null && before.line() == startLine && isAfterComma(start)) {
      return DIGITS.matcher(before.text()).matches() && DIGITS_FIRST.matcher(name).matches()
          ? "a comma ends the value. Write a whole number with a smaller unit, for example 1500ms"
              + " instead of 1,5s."
          : "a comma ends the value. If it belongs to the value, write the value in double quotes"
              + " (\"...\").";
    }
    String rest = text.substring(start, Math.min(text.length(), start + LOOK_AHEAD));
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

  private void value(String key, boolean isElement, boolean isAdded) {
    int startLine = line;
    boolean separated = skip(false);
    if (!separated || text.charAt(at) == '\n') {
      String next = nextLine();
      boolean isEmpty =
          next.isEmpty()
              || "}],".indexOf(next.charAt(0)) >= 0
              || ASSIGNMENT.matcher(next).matches();
      if (isEmpty) {
        if (syntaxError == null) {
          boolean isYaml = text.charAt(at - 1) == ':' && nextIndentation > indentation();
          String remedy = isYaml ? BLOCK : isComment() ? COMMENT : EMPTY;
          syntaxError(startLine, "this line has no value. " + remedy);
        }
        return;
      }
      if (next.startsWith("- ")) {
        syntaxError(startLine, "this line has no value. " + BLOCK);
      }
      skip(true);
    }
    char next = text.charAt(at);
    if (text.startsWith("{{", at)) {
      syntaxError(
          startLine,
          "a placeholder {{...}} is left from a template. Write the value, or run the"
              + " template engine first.");
    }
    if (next == '{' || next == '[') {
      values.add(
          new Value(
              key, line, next == '{' ? Shape.OBJECT : Shape.LIST, "", isElement, isAdded, false));
      open(key, next == '[');
    } else if (next == ',' || next == '}' || next == ']') {
      syntaxError(startLine, "a key in this line has no value. " + EMPTY);
    } else {
      text(key, isElement, isAdded);
    }
  }

  private static final String EMPTY = "Write one, \"\" for an empty text, or remove the key.";
  private static final String BLOCK =
      "Indentation and - have no meaning in HOCON, unlike in YAML: write { ... } around the keys"
          + " that belong to this one, or [ ... ] around a list.";
  private static final String COMMENT =
      "A # or // begins a comment: if it belongs to the value, write the value in double quotes"
          + " (\"...\").";

  private boolean isComment() {
    return COMMENTED.matcher(text.substring(lineStart, at)).find();
  }

  /* Consumes a string, number or substitution, up to the end of the value. */
  private void text(String key, boolean isElement, boolean isAdded) {
    int start = at;
    int startLine = line;
    boolean isCut = false;
    while (at < text.length()) {
      char next = text.charAt(at);
      if (next == '"') {
        quoted();
      } else if (text.startsWith("${", at)) {
        if (upTo("}\n").indexOf(':') >= 0) {
          syntaxError(
              startLine,
              "a substitution cannot contain a default. Write key = default, and in the next line"
                  + " key = ${?NAME}.");
        }
        at = Math.min(at + 1, text.length());
      } else if (next == '\n' || next == ',' || next == '}' || next == ']') {
        break;
      } else if (next == '#' || text.startsWith("//", at)) {
        isCut = at > start && !isSpace(text.charAt(at - 1)) && text.charAt(at - 1) != '"';
        break;
      } else if (next == '{' || next == '[') {
        if (SUBSTITUTIONS.matcher(text.substring(start, at)).matches()) {
          break;
        }
        syntaxError(startLine, special(next, text.substring(start, at)));
        upTo("\n");
      } else if (SPECIAL.indexOf(next) >= 0) {
        boolean isKey = isElement && next == '=';
        syntaxError(startLine, isKey ? KEY_IN_LIST : special(next, text.substring(start, at)));
        upTo("\n");
      } else {
        at++;
      }
    }
    String written = text.substring(start, at).strip();
    values.add(new Value(key, startLine, Shape.TEXT, written, isElement, isAdded, isCut));
    if (at < text.length() && (text.charAt(at) == '{' || text.charAt(at) == '[')) {
      boolean isList = text.charAt(at) == '[';
      values.add(
          new Value(key, line, isList ? Shape.LIST : Shape.OBJECT, "", isElement, true, false));
      open(key, isList);
    }
  }

  private static final String KEY_IN_LIST =
      "a list contains values without keys. Write an object as { key = value }, and a value that"
          + " contains = in double quotes (\"...\").";

  private static String special(char found, String before) {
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

  private void quoted() {
    if (text.startsWith("\"\"\"", at)) {
      int end = text.indexOf("\"\"\"", at + 3);
      while (end >= 0 && text.startsWith("\"", end + 3)) {
        end++;
      }
      int next = end < 0 ? text.length() : end + 3;
      if (end < 0) {
        syntaxError(
            line, "three double quotes that open in this line are never closed. Close them.");
      }
      for (; at < next; at++) {
        if (text.charAt(at) == '\n') {
          line++;
          lineStart = at + 1;
        }
      }
      return;
    }
    at++;
    while (at < text.length() && text.charAt(at) != '"') {
      if (text.charAt(at) == '\n') {
        syntaxError(line, "the double quote in this line is never closed. Close it.");
        return;
      }
      if (text.charAt(at) == '\\') {
        if (at + 1 < text.length() && "\"\\/bfnrtu".indexOf(text.charAt(at + 1)) < 0) {
          syntaxError(line, "a backslash between double quotes must be written twice (\\\\).");
        }
        at++;
      }
      at++;
    }
    at = Math.min(at + 1, text.length());
  }

  private void open(String key, boolean isList) {
    frames.push(new Frame(key, isList, line, indentation()));
    at++;
  }

  private void close(char bracket) {
    Frame frame = frames.peek();
    if (frame == null || frame.isList() != (bracket == ']')) {
      String inner = frame == null ? "" : frame.isList() ? " A [ is open." : " A { is open.";
      syntaxError(
          line, "this " + bracket + " closes nothing." + inner + " Close or open the right one.");
    }
    if (frame != null) {
      boolean isFirst = at == lineStart + indentation();
      if (unclosed == null && isFirst && indentation() < frame.indentation()) {
        unclosed = frame;
      }
      frames.pop();
    }
    at++;
    // The value continues, as in [a] ${others}.
    if (frame != null && skip(false) && "${[\"".indexOf(text.charAt(at)) >= 0) {
      Frame outer = frames.peek();
      value(frame.key(), outer != null && outer.isList(), true);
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
  private boolean skip(boolean lines) {
    boolean hasComma = false;
    while (at < text.length()) {
      char next = text.charAt(at);
      if (next == '#' || text.startsWith("//", at)) {
        upTo("\n");
      } else if (next == '\n' && lines) {
        line++;
        at++;
        lineStart = at;
      } else if (next == ',' && lines) {
        if (hasComma) {
          syntaxError(line, "there are two commas in a row. Remove one.");
        }
        hasComma = true;
        at++;
      } else if (next != '\n' && isSpace(next)) {
        at++;
      } else {
        return true;
      }
    }
    return false;
  }

  private static boolean isSpace(char letter) {
    return Character.isWhitespace(letter) || Character.isSpaceChar(letter) || letter == '\uFEFF';
  }

  /*
   * Returns the upcoming text from the next line that is neither empty nor a comment, without
   * consuming it.
   */
  private String nextLine() {
    int before = at;
    int lineBefore = line;
    int startBefore = lineStart;
    boolean found = skip(true);
    String next = found ? ahead() : "";
    nextIndentation = indentation();
    at = before;
    line = lineBefore;
    lineStart = startBefore;
    return next;
  }

  private String ahead() {
    return text.substring(at, Math.min(text.length(), at + LOOK_AHEAD));
  }

  /* Reads up to one of these characters outside of quotes. */
  private String upTo(String ends) {
    int start = at;
    while (at < text.length() && ends.indexOf(text.charAt(at)) < 0) {
      if (text.charAt(at) == '"' && !ends.equals("\n")) {
        quoted();
      } else {
        at++;
      }
    }
    return text.substring(start, at);
  }

  private String key(String name) {
    Frame frame = frames.peek();
    String outer = frame == null ? "" : frame.key();
    String bare = name.replace("\"", "");
    return outer.isEmpty() || bare.isEmpty() ? outer + bare : outer + "." + bare;
  }

  /** Records a syntax error, unless an earlier one has been recorded. */
  private void syntaxError(int where, String sentence) {
    if (syntaxError == null) {
      syntaxError = new SyntaxError(where, sentence);
    }
  }
}
