package io.primacy.election.internal;

import io.primacy.election.Candidacy;
import io.primacy.election.FencingToken;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** What Primacy's own modules need to run an application's work in an election. Thread-safe. */
public interface ManagedElection {

  /**
   * Sets what applies on top of every candidacy that the application chooses, such as the veto of a
   * health check.
   *
   * @param adjustment a quick function that never throws, because it runs on the event loop
   */
  void adjust(UnaryOperator<Candidacy> adjustment);

  /** Ends a leadership in the same way as a failed start. Ignored if a later one has begun. */
  void fail(FencingToken token, String error);

  /** Only records a failure, for a caller that ends the leadership in another way. */
  void noteFailure(FencingToken token, String error);

  /**
   * Reports the end of an outage that can explain this node's failures, so that they do not suspend
   * failback. Ignored if the node keeps failing when it takes over.
   */
  void excuseFailures();

  Optional<WorkFailure> failure();
}
