package io.primacy.fence.jdbc;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the words of SQL statements in lower case, skipping comments, quotes and punctuation. */
final class SqlWords {

  private static final Pattern DOLLAR_QUOTE = Pattern.compile("\\$(?:[\\p{L}_][\\p{L}\\w]*+)?\\$");

  private static final Pattern LINE_COMMENT = Pattern.compile("--[^\r\n]*+");

  /* In MySQL, 1--1 is a subtraction. */
  private static final Pattern MYSQL_LINE_COMMENT = Pattern.compile("(?:#|--(?![!-~]))[^\n]*+");

  /* MySQL and MariaDB execute what such a comment contains. */
  private static final Pattern CODE_COMMENT = Pattern.compile("/\\*M?!\\d*");

  private final String sql;
  private final boolean isMysql;
  private int position;

  SqlWords(String sql, boolean isMysql) {
    this.sql = sql;
    this.isMysql = isMysql;
  }

  /** Returns the next word of the current statement; empty at its end. */
  String next() {
    while (position < sql.length() && sql.charAt(position) != ';') {
      int start = position;
      if (isInWord(start)) {
        while (isInWord(position) || sql.startsWith("$", position)) {
          position++;
        }
        return sql.substring(start, position).toLowerCase(Locale.ROOT);
      }
      position = afterNonWord();
    }
    return "";
  }

  /** Returns the remaining words of the current statement. */
  List<String> rest() {
    List<String> words = new ArrayList<>();
    for (String word = next(); !word.isEmpty(); word = next()) {
      words.add(word);
    }
    return words;
  }

  /** Moves to the next statement, and returns whether there is one. */
  boolean nextStatement() {
    if (sql.indexOf(';', position) < 0) {
      return false;
    }
    while (!next().isEmpty()) {
      // Skip word by word, because the next semicolon may be inside quotes or a comment.
    }
    return ++position < sql.length();
  }

  private boolean isInWord(int index) {
    char c = index < sql.length() ? sql.charAt(index) : ' ';
    return Character.isLetterOrDigit(c) || c == '_' || c == '@';
  }

  private int afterNonWord() {
    char c = sql.charAt(position);
    if (c == '\'' || c == '"' || (isMysql && c == '`')) {
      return afterQuote(c);
    }
    if (c == '-' || c == '#') {
      Matcher comment = matcherAtPosition(isMysql ? MYSQL_LINE_COMMENT : LINE_COMMENT);
      return comment.lookingAt() ? comment.end() : position + 1;
    }
    if (sql.startsWith("/*", position)) {
      Matcher code = matcherAtPosition(CODE_COMMENT);
      return isMysql && code.lookingAt() ? code.end() : afterComment();
    }
    if (c == '$' && !isMysql) {
      Matcher tag = matcherAtPosition(DOLLAR_QUOTE);
      if (tag.lookingAt()) {
        return after(tag.group(), tag.end());
      }
    }
    return position + 1;
  }

  private int afterQuote(char quote) {
    // PostgreSQL has backslash escapes only in E'...' strings.
    boolean hasEscapes =
        isMysql
            ? quote != '`'
            : sql.regionMatches(/* ignoreCase= */ true, position - 1, "e'", 0, 2)
                && (position < 2 || !isInWord(position - 2));
    for (int i = position + 1; i < sql.length(); i++) {
      char c = sql.charAt(i);
      boolean isDoubled = c == quote && i + 1 < sql.length() && sql.charAt(i + 1) == quote;
      if (isDoubled || (hasEscapes && c == '\\')) {
        i++;
      } else if (c == quote) {
        return i + 1;
      }
    }
    return sql.length();
  }

  /* Comments nest only in PostgreSQL. */
  private int afterComment() {
    int depth = 1;
    int i = position + 2;
    while (depth > 0 && i < sql.length()) {
      int change = sql.startsWith("*/", i) ? -1 : !isMysql && sql.startsWith("/*", i) ? 1 : 0;
      depth += change;
      i += change == 0 ? 1 : 2;
    }
    return i;
  }

  private Matcher matcherAtPosition(Pattern pattern) {
    return pattern.matcher(sql).region(position, sql.length());
  }

  private int after(String end, int from) {
    int found = sql.indexOf(end, from);
    return found < 0 ? sql.length() : found + end.length();
  }
}
