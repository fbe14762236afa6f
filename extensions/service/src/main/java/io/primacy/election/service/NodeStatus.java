package io.primacy.election.service;

import io.primacy.election.ElectionException;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.ElectionView.Holder;
import io.primacy.election.Elections;
import io.primacy.election.LeaderElection;
import io.primacy.election.NodeView;
import io.primacy.election.SessionView;
import io.primacy.election.internal.admin.Administration;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.internal.text.Advice;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.internal.Succession;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The current state of this node: its session, its elections and its health checks. All methods
 * answer from memory, without waiting, and may be called from any thread.
 */
public final class NodeStatus {

  private final Elections elections;
  private final List<String> names;
  private final Set<String> nameSet; // Every gauge of every election looks up its name.
  private final Function<String, LifecycleState> lifecycles;
  private final Supplier<List<HealthCheck.Status>> checks;
  private final CompletableFuture<ElectionException> failed;

  /**
   * Combines the parts of a node.
   *
   * @param names the elections in which this node is a candidate
   * @param lifecycles the state of the work for each of these elections
   */
  public NodeStatus(
      Elections elections,
      List<String> names,
      Function<String, LifecycleState> lifecycles,
      Supplier<List<HealthCheck.Status>> checks) {
    this.elections = elections;
    this.names = List.copyOf(names);
    this.nameSet = new HashSet<>(names);
    this.lifecycles = lifecycles;
    this.checks = checks;
    this.failed = elections.failed().toCompletableFuture();
  }

  /** Returns the elections that the application opened. */
  public Elections elections() {
    return elections;
  }

  /** Returns the elections in which this node is a candidate, in the order of its configuration. */
  public List<String> names() {
    return names;
  }

  /** Returns the session of this node. */
  public SessionView session() {
    return elections.session();
  }

  /**
   * Returns the wall clock of this node, for comparison with the times in {@link #watchedSessions}.
   */
  public Clock clock() {
    InstantSource time = () -> Instant.ofEpochMilli(elections.wallMillis());
    return time.withZone(ZoneOffset.UTC);
  }

  /** Returns why this node can never lead again, or empty if it has not failed permanently. */
  public Optional<String> failure() {
    return Optional.ofNullable(failed.getNow(null))
        .map(reason -> String.valueOf(reason.getMessage()));
  }

  /**
   * Returns what an operator must correct before this node can lead: it has failed, another process
   * runs as the same node, the store has refused this process since its start, or a copy of the
   * application with another schema keeps it from its first campaign. Report the application as
   * unhealthy if there is such a problem. A store that needs a recovery is only a {@link #warning},
   * because a load balancer would otherwise reject every instance that starts before the recovery
   * is complete.
   */
  public Optional<String> problem() {
    return failure()
        .or(() -> problem(session()))
        .or(() -> Internals.find(elections).flatMap(Administration::campaignObstacle));
  }

  static Optional<String> problem(SessionView session) {
    // The incarnation is 0 until this process has opened its first session.
    boolean neverWorked =
        session.state() == SessionView.State.OPENING && session.incarnation() == 0;
    return session.state() == SessionView.State.REFUSED
        ? Optional.of(session.detail())
        : session.refusal().filter(reason -> neverWorked && !session.awaitsRecovery());
  }

  /**
   * Returns what an operator should look at, although this node works or has worked: another
   * application takes part in one of its elections, a directive keeps it from leading, its embedded
   * voter has given up, or the store does not answer or refuses this process. Do not report the
   * application as unhealthy: a changed password affects all instances at the same moment, and a
   * load balancer would remove them all.
   */
  public Optional<String> warning() {
    return problem().isPresent() ? Optional.empty() : warning(session()).or(this::restriction);
  }

  private Optional<String> restriction() {
    return names.stream()
        .flatMap(name -> elections.election(name).view().stream())
        .flatMap(
            view -> Restriction.describe(view, elections.node(), elections.wallMillis()).stream())
        .map(Advice.forNamespace(elections.config().namespace())::complete)
        .findFirst();
  }

  static Optional<String> warning(SessionView session) {
    boolean hasWorked =
        session.state() == SessionView.State.OPEN
            || (session.state() == SessionView.State.OPENING && session.incarnation() > 0);
    return session
        .refusal()
        .or(() -> Optional.of(session.detail()).filter(reason -> hasWorked && !reason.isEmpty()));
  }

  /**
   * Returns the sessions that this node watches in an election, by node: the leader's and, if this
   * node leads, those of the other candidates.
   */
  public Map<String, NodeView> watchedSessions(ElectionStatus election) {
    Map<String, NodeView> watched = new HashMap<>();
    Stream<String> nodes =
        election.view().stream()
            .flatMap(view ->
                Stream.concat(
                    view.leader().stream().map(Holder::node),
                    view.candidates().stream().map(Candidate::node)));
    nodes
        .distinct()
        .forEach(node -> elections.watched(node).ifPresent(view -> watched.put(node, view)));
    return watched;
  }

  /** Returns the health checks and the database, with their last results. */
  public List<HealthCheck.Status> checks() {
    return checks.get();
  }

  /** Returns the status of all elections in which this node is a candidate. */
  public List<ElectionStatus> all() {
    return names.stream().map(this::election).toList();
  }

  /**
   * Returns the status of one election in which this node is a candidate.
   *
   * @throws IllegalArgumentException if it is not one of {@link #names}
   */
  public ElectionStatus election(String name) {
    if (!nameSet.contains(name)) {
      throw new IllegalArgumentException("This node is not a candidate in '" + name + "'.");
    }
    LeaderElection election = elections.election(name);
    // Read the lifecycle before the leadership, so that ElectionStatus.isActive() is false if the
    // leadership ends between the two reads.
    LifecycleState lifecycle = lifecycles.apply(name);
    OptionalLong heldToken =
        election.leadership().stream()
            .mapToLong(leadership -> leadership.token().value())
            .findFirst();
    ElectionStatus status = new ElectionStatus(name, lifecycle, heldToken, election.view());
    return status
        .view()
        .map(view -> new Succession(view, watchedSessions(status), elections.wallMillis()))
        .map(succession -> status.withLeaderState(succession.leader()))
        .orElse(status);
  }
}
