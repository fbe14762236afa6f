package io.primacy.election.tck.internal.history;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses a single-line JSON object that contains only strings and integers, and quotes strings for
 * one.
 */
public final class JsonLine {

  private static final Pattern TEXT = Pattern.compile("\"((?:[^\"\\\\]|\\\\.)*+)\"");
  private static final Pattern NUMBER = Pattern.compile("-?\\d+");
  private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u([0-9a-fA-F]{4})|(.))");

  private final String line;
  private int position;

  private JsonLine(String line) {
    this.line = line;
  }

  /** Returns the text as a JSON string literal in ASCII. */
  public static String quote(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' || c == '\\') {
        quoted.append('\\').append(c);
      } else if (c < ' ' || c > '~') {
        quoted.append(String.format("\\u%04x", (int) c));
      } else {
        quoted.append(c);
      }
    }
    return quoted.append('"').toString();
  }

  /**
   * Returns the fields of an object, in their order.
   *
   * @throws IllegalArgumentException if the line is not such an object
   */
  static Map<String, String> parse(String line) {
    return new JsonLine(line.strip()).parseObject();
  }

  private Map<String, String> parseObject() {
    Map<String, String> fields = new LinkedHashMap<>();
    expect('{');
    do {
      String name = unescape(consume(TEXT).group(1));
      expect(':');
      boolean isText = position < line.length() && line.charAt(position) == '"';
      String value = isText ? unescape(consume(TEXT).group(1)) : consume(NUMBER).group();
      fields.put(name, value);
    } while (accept(','));
    expect('}');
    if (position != line.length()) {
      throw unexpected();
    }
    return fields;
  }

  private void expect(char c) {
    if (!accept(c)) {
      throw unexpected();
    }
  }

  private boolean accept(char c) {
    boolean matches = position < line.length() && line.charAt(position) == c;
    position += matches ? 1 : 0;
    return matches;
  }

  private Matcher consume(Pattern pattern) {
    Matcher found = pattern.matcher(line).region(position, line.length());
    if (!found.lookingAt()) {
      throw unexpected();
    }
    position = found.end();
    return found;
  }

  private IllegalArgumentException unexpected() {
    return new IllegalArgumentException(
        "Not a flat JSON object: unexpected character at " + position + " of '" + line + "'");
  }

  private static String unescape(String text) {
    return ESCAPE
        .matcher(text)
        .replaceAll(escape -> {
          String code = escape.group(1);
          String plain =
              code != null
                  ? Character.toString((char) Integer.parseInt(code, 16))
                  : unescapeLetter(escape.group(2));
          return Matcher.quoteReplacement(plain);
        });
  }

  private static String unescapeLetter(String letter) {
    return switch (letter) {
      case "n" -> "\n";
      case "r" -> "\r";
      case "t" -> "\t";
      case "b" -> "\b";
      case "f" -> "\f";
      default -> letter;
    };
  }
}
