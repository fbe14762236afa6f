package io.primacy.election.spi;

/**
 * Why a node writes a record. A backend can use this to give renewals priority, or to save work on
 * them, but every write has the same guarantees. Treat unknown constants like {@link #OTHER}.
 */
public enum WritePurpose {

  /** Creates or opens this node's session. The node can do nothing else until it succeeds. */
  OPEN_SESSION,

  /** Renews this node's session. If it is late, the node loses its leaderships and locks. */
  RENEW_SESSION,

  /** Closes this node's session, or an expired one, so that another node can take over. */
  CLOSE_SESSION,

  /**
   * Closes an expired session for which no node is waiting. A store with a {@link StoreRecovery}
   * must first check that it needs no recovery.
   */
  SWEEP_SESSION,

  /** Any other write. */
  OTHER
}
