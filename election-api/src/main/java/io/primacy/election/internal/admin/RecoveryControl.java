package io.primacy.election.internal.admin;

import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * Controls how Primacy's own short-lived or low-memory processes behave during a recovery of the
 * store.
 */
public interface RecoveryControl {

  /**
   * Closes the node like {@code Elections.closeAsync}, but tries harder to close its session if the
   * store supports recovery, because a recovery waits for open sessions. The node keeps retrying,
   * and takes part in recoveries meanwhile.
   *
   * @param timeout how long to keep trying to close the session
   * @param onDelayed called once, on a callback thread, if an ordinary close would have given up
   * @return a stage that completes when the node is closed, with false if the timeout expired
   */
  CompletionStage<Boolean> closePatiently(Duration timeout, Runnable onDelayed);

  /**
   * Returns whether the node has closed, and knows that the store has no open session of it. A node
   * also closes if the store does not confirm that.
   */
  boolean hasClosedSession();

  /**
   * Stops a process that has no session from describing the state of a recovery in its error
   * messages, because that requires loading all records.
   */
  void skipInspections();
}
