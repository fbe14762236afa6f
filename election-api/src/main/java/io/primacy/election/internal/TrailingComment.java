package io.primacy.election.internal;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Detects a setting whose value seems to end in a comment. Java properties allow comments only at
 * the start of a line, so a trailing comment becomes part of the value. This causes a warning
 * rather than an error, because a password may look the same.
 */
public final class TrailingComment {

  private static final Pattern COMMENT = Pattern.compile("^#\\s|\\s(#|//|!(?![=~]))");

  /**
   * In a command, only {@code #} counts, because scripts use {@code !} and {@code //} as operators.
   */
  private static final Pattern COMMENT_IN_COMMAND = Pattern.compile("\\s#");

  private TrailingComment() {}

  /**
   * Returns a warning if the value seems to contain a comment. The warning never contains the
   * value, which may be a secret.
   */
  public static Optional<String> warning(String key, String value) {
    Pattern comment = key.contains("command[") ? COMMENT_IN_COMMAND : COMMENT;
    return !value.contains("\n") && comment.matcher(value).find()
        ? Optional.of(
            key
                + ": what looks like a comment is part of this value. In Java properties, give a comment a line of its own."
                + " If that changes the store, root or namespace that running nodes use, stop them first.")
        : Optional.empty();
  }
}
