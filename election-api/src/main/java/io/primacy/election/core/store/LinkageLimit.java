package io.primacy.election.core.store;

import org.jspecify.annotations.Nullable;

/**
 * Stops the retries of a store operation that keeps throwing {@link LinkageError}, as it does with
 * a wrong version of a library. A few such errors are tolerated, because a retry may take a
 * different code path.
 */
final class LinkageLimit {

  private static final int MAX_CONSECUTIVE_ERRORS = 20;
  private static final int MAX_CAUSES = 20; // Causes can form a cycle.

  private int consecutiveErrors;

  /**
   * Records the result of a call, and rethrows its linkage error once the limit is reached. This
   * runs on the event loop, so the error fails the node.
   *
   * @param failure why the call failed, or null if it succeeded
   */
  void recordResult(@Nullable Throwable failure) {
    if (failure == null) {
      consecutiveErrors = 0;
    }
    Throwable cause = failure;
    for (int i = 0; cause != null && i < MAX_CAUSES; i++, cause = cause.getCause()) {
      if (cause instanceof LinkageError error) {
        if (++consecutiveErrors >= MAX_CONSECUTIVE_ERRORS) {
          throw error;
        }
        return;
      }
    }
  }
}
