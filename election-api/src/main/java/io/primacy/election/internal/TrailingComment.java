package io.primacy.election.internal;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Java properties have comments only at the start of a line, so a later one becomes part of the
 * value. That is only worth a warning, because a password may look the same.
 */
public final class TrailingComment {

  private static final Pattern COMMENT = Pattern.compile("^#\\s|\\s(#|//|!(?![=~]))");

  /** Scripts use {@code !} and {@code //} as operators. */
  private static final Pattern COMMENT_IN_COMMAND = Pattern.compile("\\s#");

  private TrailingComment() {}

  /** The warning never contains the value, which may be a secret. */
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
