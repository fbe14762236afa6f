package io.primacy.election.internal.admin;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.FencingToken;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The internal controls with which Primacy's modules run an application's work in an election.
 * Thread-safe.
 */
public interface ManagedElection {

  /**
   * Sets the reports for later campaigns with this very contender. Only the latest call counts, but
   * a campaign that has begun keeps its reports.
   */
  void describe(Contender contender, WorkReports reports);

  /** Returns the reports that a campaign with this contender would have. */
  WorkReports reportsOf(Contender contender);

  /**
   * Sets a function that modifies every candidacy that the application chooses, for example to make
   * the node ineligible while a health check fails.
   *
   * @param adjustment a quick function that never throws, because it runs on the event loop
   */
  void adjust(UnaryOperator<Candidacy> adjustment);

  /**
   * Ends a leadership as if its work had failed to start. Does nothing if a later leadership has
   * begun.
   */
  void fail(FencingToken token, String error);

  /**
   * Reports that work has died after it was asked to stop. If it holds up a handover, the next
   * leader stops waiting for it, unless the stop itself has caused the failure.
   */
  void failWhileStopping(FencingToken token, Throwable cause);

  /**
   * Reports whether all health checks pass. If one fails while the work is stopping, the next
   * leader waits for that work no longer than the drain limit.
   */
  void reportHealth(boolean healthy);

  /**
   * Returns whether this leadership is over, but no other node can lead because its work has yet to
   * stop. Does not block.
   */
  boolean holdsUpHandover(FencingToken token);

  /** Records a failure without ending the leadership, for a caller that ends it in another way. */
  void noteFailure(FencingToken token, String error);

  /**
   * Reports the end of an outage that can explain this node's failures, which would otherwise delay
   * a failback to this node. Ignored if the node keeps failing when it takes over.
   */
  void excuseFailures();

  /** Returns the recent failure of this node's work, if there is one. */
  Optional<WorkFailure> failure();
}
