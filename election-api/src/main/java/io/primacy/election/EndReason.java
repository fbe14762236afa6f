package io.primacy.election;

/** Why a leadership ended. */
public enum EndReason {

  /** The application or an operator withdrew this node from the election. */
  WITHDRAWN,

  /** This node is handing over. It leads again if the next node cannot take over. */
  HANDED_OVER,

  /** The elections of this process were closed. */
  CLOSED,

  /** This node is no longer eligible, or its {@link Contender.Task} has returned. */
  NOT_ELIGIBLE,

  /** An operator drained this node. */
  DRAINED,

  /**
   * {@link Contender#granted} or a {@link Contender.Task} threw, or a component reported its
   * failure.
   */
  CONTENDER_FAILED,

  /** No renewal was confirmed within the lease: the store, the network or this process stopped. */
  LEASE_EXPIRED,

  /**
   * The store shows that this node's session has ended: another process closed it or runs as the
   * same node, or the session record was deleted.
   */
  FENCED,

  /**
   * The store names another leader or a higher token, or {@link LeaderElection#raiseAbove} has
   * ruled out this token.
   */
  SUPERSEDED,

  /** The record of the election was deleted or damaged. */
  RECORD_LOST,

  /**
   * The event loop failed, for example because it ran out of memory; see {@link Elections#failed}.
   */
  FAILED;

  /**
   * Returns whether the leader was asked to finish its work first. It may not have finished in
   * time.
   */
  public boolean isOrderly() {
    return switch (this) {
      case WITHDRAWN, HANDED_OVER, CLOSED, NOT_ELIGIBLE, DRAINED, CONTENDER_FAILED -> true;
      case LEASE_EXPIRED, FENCED, SUPERSEDED, RECORD_LOST, FAILED -> false;
    };
  }
}
