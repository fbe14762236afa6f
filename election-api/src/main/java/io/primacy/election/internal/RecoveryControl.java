package io.primacy.election.internal;

import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** How Primacy's own short-lived and small processes deal with a recovery of the store. */
public interface RecoveryControl {

  /**
   * Like {@code Elections.closeAsync}. But if the store has a recovery, which would wait for an
   * open session, the node keeps trying to close its session, and takes part in recoveries
   * meanwhile.
   *
   * @param limit for closing the session
   * @param whenDelayed called once, on a callback thread, if an ordinary close would have given up
   * @return completes when the node is closed; with false if the limit was reached
   */
  CompletionStage<Boolean> closePatiently(Duration limit, Runnable whenDelayed);

  /**
   * Keeps a process without a session from describing recoveries in its errors, for which it would
   * load all records.
   */
  void skipInspections();
}
