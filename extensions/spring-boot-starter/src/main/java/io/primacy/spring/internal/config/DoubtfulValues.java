package io.primacy.spring.internal.config;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Warns about secrets and options of libraries that are probably mistakes, but could be right: a
 * password may contain anything. A failed login would not reveal the cause. Warnings never contain
 * the value.
 */
final class DoubtfulValues {

  /* Applications configure the startup warnings by this logger name. */
  private static final Logger LOG = System.getLogger("io.primacy.spring.PrimacyAutoConfiguration");

  private static final Pattern QUOTED = Pattern.compile("\"[^\"]*\"|'[^']*'");

  static final String MISDECODED =
      "this value comes from a file in UTF-8 that was read as ISO 8859-1, so a letter such as"
          + " \u00fc has become two characters. Use a YAML file, or write \\u00fc in the"
          + " properties file.";

  private DoubtfulValues() {}

  static void log(String warning) {
    LOG.log(Level.WARNING, "{0}", warning);
  }

  static void warn(String key, String value, boolean isSecret) {
    if (!asUtf8(value).equals(value)) {
      log(key + ": " + MISDECODED);
    } else if (QUOTED.matcher(value).matches()) {
      log(
          key
              + ": the quotes around this value belong to it, because a properties file needs none. Remove them if you did not mean them.");
    } else if (isSecret && !value.equals(value.strip())) {
      log(
          key
              + ": the spaces around this value belong to it. Remove them if you did not mean them.");
    }
  }

  /** Returns what the author sees if Spring has read a file in UTF-8 as ISO 8859-1. */
  static String asUtf8(String value) {
    String decoded =
        new String(value.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    // Text that really is ISO 8859-1 is not valid UTF-8.
    return value.chars().anyMatch(letter -> letter > 0xff) || decoded.contains("\uFFFD")
        ? value
        : decoded;
  }
}
