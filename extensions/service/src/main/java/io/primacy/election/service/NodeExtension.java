package io.primacy.election.service;

import io.primacy.election.Contender;

/**
 * Observes an {@link ElectionService}, for example to provide metrics, an event log or an HTTP
 * port.
 *
 * <p>The methods that report a change must return quickly and must not throw: they run on the
 * threads that react to the change.
 */
public interface NodeExtension extends AutoCloseable {

  /**
   * Opens what the extension needs. Called before this node becomes a candidate. If it throws, the
   * service does not start.
   *
   * @param node a live view of the state of this node
   */
  default void open(NodeStatus node) {}

  /**
   * Called once for each election, immediately before this node becomes a candidate in it.
   *
   * @return the contender that the election calls: the given one, or one that delegates to it
   */
  default Contender wrap(String election, Contender contender) {
    return contender;
  }

  /**
   * Reports that the lifecycle of an election has reached another phase. Called in order for each
   * election.
   */
  default void phaseChanged(String election, LifecycleState before, LifecycleState now) {}

  /**
   * Reports that a health check or the database has changed whether this node may lead. Each is
   * first reported as unhealthy at startup, before it has a result.
   *
   * @param reason why the check failed; empty if it passed
   */
  default void healthChanged(String check, boolean healthy, String reason) {}

  /**
   * Reports that the writable database server became local to this node, or stopped being so.
   *
   * @param boost what is added to the priority of this node now
   */
  default void databaseMoved(boolean local, int boost) {}

  /**
   * Releases everything. Called after this node has left its elections, and also if {@code open}
   * failed. No callback follows.
   */
  @Override
  default void close() {}
}
