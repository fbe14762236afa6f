package io.primacy.election.internal.text;

import java.net.URL;
import java.util.regex.Pattern;

/** Hides the passwords in URLs and settings. If in doubt, it hides too much. */
public final class Secrets {

  private static final String KEY = "((?:password\\d?|passwd|pwd|secret|\\bauth)=)";
  private static final String HIDDEN = "$1***";

  // The next two patterns find passwords inside a message. They accept ":/" because a URL that was
  // mistaken for a file path has only one slash. Bounded repetition keeps the search linear.
  private static final Pattern LOGIN_IN_TEXT =
      Pattern.compile("(:/{1,2}[^\\s:/]{0,256}+:)\\S{1,4096}(?=@)");
  private static final Pattern SETTING_IN_TEXT =
      Pattern.compile("(?i)" + KEY + "\\S+?(?=['\"]?[.,:]?(?:\\s|$))");

  // The next two patterns find the password in a single URL or argument.
  private static final Pattern LOGIN =
      Pattern.compile(
          "(?s)^(\\s*+(?:[\\w:+=\"'-]*://?)?+[^\\s:/\\[]*+:)"
              + "(?!\\d+(?:,[^/?@]*)?/[\\w.-]*\\?\\w+=)" // A port, so the @ is in a parameter.
              + "\\S.*(?=@)");
  private static final Pattern SETTING = Pattern.compile("(?is)" + KEY + "(?!&\\w+=).+");
  private static final Pattern URL = Pattern.compile("[\\w:+-]+:/");

  private Secrets() {}

  /** Redacts a message, in which a URL ends at the next space. */
  public static String redact(String message) {
    // This fast path matters when many calls fail at once, each with its own message.
    if (message.indexOf('=') < 0 && message.indexOf('@') < 0) {
      return message;
    }
    // Settings come first, because their values can contain an @.
    return LOGIN_IN_TEXT
        .matcher(SETTING_IN_TEXT.matcher(message).replaceAll(HIDDEN))
        .replaceAll(HIDDEN);
  }

  /** Redacts a single URL or argument, whose password can contain any unescaped character. */
  public static String redactValue(String value) {
    return LOGIN.matcher(SETTING.matcher(value).replaceFirst(HIDDEN)).replaceFirst(HIDDEN);
  }

  /** Redacts a text that may be either a single URL or a message. */
  public static String redactAny(String text) {
    return URL.matcher(text).lookingAt() ? redactValue(text) : redact(text);
  }
}
