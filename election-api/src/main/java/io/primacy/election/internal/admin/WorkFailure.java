package io.primacy.election.internal.admin;

import io.primacy.election.internal.text.FailureText;
import java.util.OptionalLong;

/**
 * A recent failure of a node's work as the leader. It is remembered until the work has run for a
 * minute without failing. The times are milliseconds on that node's wall clock, and only for
 * display.
 *
 * @param count the number of consecutive failures
 * @param at the time of the last failure
 * @param error the last error, as shortened by {@link FailureText}
 * @param lastStartFailed whether the node's latest attempt failed before it had worked for a minute
 * @param waitsUntil until when failback to the node is delayed; empty if it is not delayed
 */
public record WorkFailure(
    long count, long at, String error, boolean lastStartFailed, OptionalLong waitsUntil) {

  public boolean delaysFailback() {
    return waitsUntil.isPresent();
  }

  /** Returns whether an operator must expect the node to fail again if it takes over. */
  public boolean isLikelyToFailAgain() {
    return lastStartFailed && delaysFailback();
  }
}
