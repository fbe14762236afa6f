package io.primacy.election.core.store;

import org.jspecify.annotations.Nullable;

/**
 * Ends the retries of an operation that fails to link, as it does with a wrong version of a
 * library. A single such error may come from a path that the retry avoids.
 */
final class LinkageLimit {

  private static final int MAX_IN_A_ROW = 20;
  private static final int MAX_CAUSES = 20; // Causes can form a cycle.

  private int inARow;

  /** Runs on the event loop, where the error that it throws fails the node. */
  void answered(@Nullable Throwable failure) {
    if (failure == null) {
      inARow = 0;
    }
    Throwable cause = failure;
    for (int i = 0; cause != null && i < MAX_CAUSES; i++, cause = cause.getCause()) {
      if (cause instanceof LinkageError error) {
        if (++inARow >= MAX_IN_A_ROW) {
          throw error;
        }
        return;
      }
    }
  }
}
