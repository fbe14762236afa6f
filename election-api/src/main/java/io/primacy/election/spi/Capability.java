package io.primacy.election.spi;

/**
 * An optional guarantee that a store can give beyond those required of every store. The
 * compatibility kit tests each capability that a provider declares.
 */
public enum Capability {

  /** Acknowledged writes survive a restart of all servers. */
  SURVIVES_FULL_RESTART,

  /**
   * Versions continue to increase after an operator has deleted a record with the store's own
   * tools.
   */
  SURVIVES_OPERATOR_DELETION,

  /** Processes that are not voters of the store can use all its functions. */
  REMOTE_CLIENTS
}
