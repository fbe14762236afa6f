package io.primacy.election.service;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/** A component did not start, so this node cannot lead now. The message names it and the reason. */
final class StartFailedException extends Exception {

  @Serial private static final long serialVersionUID = 1;

  StartFailedException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
