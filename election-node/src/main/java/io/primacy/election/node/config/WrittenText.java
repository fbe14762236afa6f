package io.primacy.election.node.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The text of a HOCON file as written, with the quotes, comments and mistakes that the HOCON
 * library drops or cannot locate. {@link TextScanner} produces it.
 *
 * @param values all values, in the order of the file
 * @param includes the included files, except URLs and class path resources
 * @param syntaxError the first syntax error
 */
record WrittenText(List<Value> values, List<Include> includes, Optional<SyntaxError> syntaxError) {

  private static final Pattern PROPERTY = Pattern.compile("\\s*([^\\s#!=:][^\\s=:]*)");

  static final WrittenText NONE = new WrittenText(List.of(), List.of(), Optional.empty());

  WrittenText {
    values = List.copyOf(values);
    includes = List.copyOf(includes);
  }

  /**
   * Returns the keys of a properties file with their lines. The values are left out, because
   * HOCON's rules do not apply to them.
   */
  static WrittenText ofProperties(String text) {
    List<Value> keys = new ArrayList<>();
    int line = 0;
    for (String each : text.split("\n", -1)) {
      line++;
      Matcher key = PROPERTY.matcher(each);
      if (key.lookingAt()) {
        keys.add(Value.keyOnly(key.group(1), line));
      }
    }
    return new WrittenText(keys, List.of(), Optional.empty());
  }

  /**
   * A line that includes a file.
   *
   * @param parentKey the key of the object that contains the line; empty for the whole file
   */
  record Include(String parentKey, int line) {}

  /** What follows a key. */
  enum Shape {
    /** A text, number or substitution. */
    TEXT,
    OBJECT,
    LIST
  }

  /**
   * A value, or a part of it that the file writes separately: <code>${defaults} { ... }</code>.
   *
   * @param key the full key; for an element of a list, the key of the list
   * @param line where the value begins
   * @param text the text with its quotes; empty for an object or list
   * @param isElement whether it is a value in a list
   * @param isAppended whether it extends an earlier value, as with {@code +=}
   * @param isCutByComment whether a comment follows without a space, and so may have been meant as
   *     part of the value
   */
  record Value(
      String key,
      int line,
      Shape shape,
      String text,
      boolean isElement,
      boolean isAppended,
      boolean isCutByComment) {

    static Value keyOnly(String key, int line) {
      return new Value(
          key,
          line,
          Shape.TEXT,
          "",
          /* isElement= */ false,
          /* isAppended= */ false,
          /* isCutByComment= */ false);
    }
  }

  /**
   * A syntax error.
   *
   * @param message what is wrong and what to write, without values, which may be secret
   */
  record SyntaxError(int line, String message) {}
}
