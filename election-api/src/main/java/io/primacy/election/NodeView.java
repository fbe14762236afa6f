package io.primacy.election;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The session of a node, as read from the store. All elections of a node use the same session.
 *
 * @param node the name of the node
 * @param exists whether the store has a session record of this node
 * @param version the version of the record, which changes with each renewal. If it stays the same
 *     for longer than the lease, the node is dead, suspended or disconnected
 * @param incarnation the number of the session, which rises with each session of the node
 * @param open whether the session is open; a node with a closed session cannot lead
 * @param lease how long the session lasts without a renewal
 * @param renewedAt when it was last renewed, on the wall clock of the node in milliseconds
 * @param application the application that the node belongs to, if it reports one
 * @param process the process that runs as this node, with its host, for example {@code
 *     4711@host-a}; in Kubernetes, the host is the pod. Empty if the node does not report it
 * @param refusedWrites how many writes of this process a resource has refused because their fencing
 *     token was too low, by election; see {@link LeaderElection#reportRefusedWrite}
 * @param interruptions the interruptions of the renewals of this node, across restarts of its
 *     process
 */
public record NodeView(
    String node,
    boolean exists,
    long version,
    long incarnation,
    boolean open,
    Duration lease,
    OptionalLong renewedAt,
    Optional<Application> application,
    Optional<String> process,
    Map<String, Long> refusedWrites,
    Interruptions interruptions) {

  public NodeView {
    requireNonNull(node, "node");
    requireNonNull(lease, "lease");
    requireNonNull(renewedAt, "renewedAt");
    requireNonNull(application, "application");
    requireNonNull(process, "process");
    refusedWrites = Map.copyOf(refusedWrites);
    requireNonNull(interruptions, "interruptions");
  }

  /** Returns a copy of this view with another renewal time. */
  public NodeView withRenewedAt(OptionalLong time) {
    return new NodeView(
        node,
        exists,
        version,
        incarnation,
        open,
        lease,
        time,
        application,
        process,
        refusedWrites,
        interruptions);
  }
}
