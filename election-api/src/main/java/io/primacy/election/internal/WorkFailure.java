package io.primacy.election.internal;

import java.util.OptionalLong;

/**
 * The fact that a node's work has failed, and has not run for a minute since. The times are on that
 * node's wall clock, and only for display.
 *
 * @param count how often in a row
 * @param error the last {@link FailureText}
 * @param lastStartFailed whether the node's latest attempt failed before it had worked for a minute
 * @param waitsUntil present while failback to the node waits
 */
public record WorkFailure(
    long count, long at, String error, boolean lastStartFailed, OptionalLong waitsUntil) {

  public boolean delaysFailback() {
    return waitsUntil.isPresent();
  }

  /** Whether an operator must expect the node to fail again if it takes over. */
  public boolean rulesOutSuccession() {
    return lastStartFailed && delaysFailback();
  }
}
