package io.primacy.election.internal.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.regex.Pattern;

/**
 * Reduces an application's error to one short line without secrets, so that it can be stored in a
 * shared record.
 */
public final class FailureText {

  private static final int MAX_BYTES = 240;

  /**
   * Truncating the input bounds the time that redaction takes. The limit exceeds the longest {@code
   * user:password} that redaction recognizes.
   */
  private static final int MAX_INPUT_CHARS = 8_192;

  /** A chain of causes can be circular. */
  private static final int MAX_CAUSES = 10;

  /*
   * Matches a labelled credential, and captures the label. Applications' errors contain more kinds
   * of credentials than Primacy's own settings do.
   */
  private static final Pattern CREDENTIAL =
      Pattern.compile(
          "(?i)((?:passw(?:or)?d|passphrase|pwd|secret|token|credentials?|signature"
              + "|(?:api|access|account|private|secret)[-_ ]?key)[\"']? ?[=:] ?"
              + "|authorization[\"']? ?[=:] ?(?:\\w+ )?|\\bbearer )(?:\"[^\"]*\"|'[^']*'|\\S)\\S*");

  /*
   * Matches USER/PASSWORD@ in an Oracle JDBC URL. Both parts may contain any character, and spaces
   * between quotes, so the match extends through the word with the last @. The second alternative
   * covers a message that was truncated before the @.
   */
  private static final Pattern ORACLE_LOGIN =
      Pattern.compile(
          "(?i)(jdbc:(?:[\\w-]++:)?oracle:\\w++:(?!@)(?:\"[^\"]*+\"|[^\\s/\"]++){0,8}+/)"
              + "(?:.*@\\S*|(?:\"[^\"]*+|'[^']*+)?\\S*)");

  private FailureText() {}

  /**
   * Initializes the classes that describe a failure. Call this early, because a class that runs out
   * of memory while it is initialized stays unusable.
   */
  public static void initialize() {
    of(new IllegalStateException("https://localhost/"));
  }

  /**
   * Describes an exception. This runs the exception's own code, so do not call it on an event loop.
   * Never throws.
   */
  public static String of(Throwable failure) {
    try {
      return of(failure.toString(), failure);
    } catch (RuntimeException | Error _) {
      return failure.getClass().getName();
    }
  }

  /** Adds the root cause to a summary, because frameworks wrap it in long, general messages. */
  public static String of(String summary, Throwable failure) {
    Throwable root = failure;
    for (int i = 0; i < MAX_CAUSES && root.getCause() != null; i++) {
      root = root.getCause();
    }
    String summaryLine = of(summary);
    String cause = redactedFirstLine(root.toString());
    if (root.equals(failure) || summaryLine.contains(cause)) {
      return summaryLine;
    }
    String end = "; caused by " + truncate(cause, MAX_BYTES * 2 / 3);
    return truncate(summaryLine, MAX_BYTES - end.getBytes(UTF_8).length) + end;
  }

  public static String of(String text) {
    return truncate(redactedFirstLine(text), MAX_BYTES);
  }

  public static String redact(String text) {
    String withoutLogins =
        UrlRedaction.withoutLogins(ORACLE_LOGIN.matcher(text).replaceAll("$1***"));
    // Credentials are hidden before URLs are reduced, because a quoted credential can extend past
    // the end of a URL.
    String hidden = CREDENTIAL.matcher(withoutLogins).replaceAll("$1***");
    return Secrets.redact(UrlRedaction.reduce(hidden));
  }

  /* Keeps only the first line, because later lines tend to quote SQL statements and rows. */
  private static String redactedFirstLine(String text) {
    String first =
        text.substring(0, Math.min(text.length(), MAX_INPUT_CHARS))
            .strip()
            .lines()
            .findFirst()
            .orElse("");
    // Control characters and other unprintable characters become spaces.
    return redact(first.replaceAll("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]", " "));
  }

  private static String truncate(String text, int maxBytes) {
    byte[] bytes = text.getBytes(UTF_8);
    if (bytes.length <= maxBytes) {
      return text;
    }
    int end = maxBytes - 3;
    while ((bytes[end] & 0xc0) == 0x80) { // Avoids splitting a UTF-8 sequence.
      end--;
    }
    return new String(bytes, 0, end, UTF_8) + "...";
  }
}
