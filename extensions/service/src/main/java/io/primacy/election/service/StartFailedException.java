package io.primacy.election.service;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if a component did not start, so that this node cannot lead at present. The message names
 * the component and the reason.
 */
final class StartFailedException extends Exception {

  @Serial private static final long serialVersionUID = 1;

  StartFailedException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
