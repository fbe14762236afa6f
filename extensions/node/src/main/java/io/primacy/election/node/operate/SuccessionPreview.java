package io.primacy.election.node.operate;

import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.ElectionView.Holder;
import io.primacy.election.NodeView;
import io.primacy.election.internal.admin.ElectionDetails;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.internal.ElectionSnapshot;
import io.primacy.election.service.internal.LeaderState;
import io.primacy.election.service.internal.Succession;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Explains which node leads an election, which one would take over, and why the others do not.
 * {@link Succession} determines the order; this class puts it into words for the commands.
 */
record SuccessionPreview(ElectionSnapshot election) {

  SuccessionPreview(ElectionView view, Map<String, NodeView> sessions, Instant readAt) {
    this(ElectionSnapshot.of(view, sessions, readAt));
  }

  ElectionView view() {
    return election.view();
  }

  Map<String, NodeView> sessions() {
    return election.sessions();
  }

  /** Returns a clock fixed at the moment of the snapshot. */
  Clock clock() {
    return Clock.fixed(election.readAt(), ZoneOffset.UTC);
  }

  Succession succession() {
    return election.succession();
  }

  boolean isLedBy(String node) {
    return election.idle().isEmpty()
        && view().leader().filter(leader -> leader.node().equals(node)).isPresent();
  }

  /** Returns whether the leader is known to be alive. */
  boolean hasLivingLeader() {
    return view().leader().filter(leader -> sessions().containsKey(leader.node())).isPresent()
        && succession().leader().leads();
  }

  /** Describes what happened to the recorded leader, if it no longer leads. */
  Optional<String> describeLeaderLoss() {
    String leader = view().leader().map(Holder::node).map(this::withProcess).orElse("");
    return switch (succession().leader()) {
      case SILENT -> Optional.of(leader + " does not renew its session");
      case ENDED -> Optional.of("the session of " + leader + " is over");
      case NONE, LEADS, TAKES_OVER -> Optional.empty();
    };
  }

  /** Returns whether a candidate has an open session that is renewed in time. */
  boolean isAlive(Candidate candidate) {
    return succession().isAlive(candidate);
  }

  /**
   * Returns the first candidate in the takeover order whose last start has not failed. Callers must
   * check separately whether a pause blocks any takeover from {@code node}.
   */
  Optional<Candidate> reliableSuccessorOf(String node) {
    return takeoverOrder(node).stream().filter(next -> !election.failedToStart(next)).findFirst();
  }

  /**
   * Returns the candidates that would try to take over from a node, best first. Unlike {@link
   * #reliableSuccessorOf}, it includes those whose start is expected to fail.
   */
  List<Candidate> takeoverOrder(String node) {
    return succession().successorsOf(node).stream().filter(this::continuesTheWork).toList();
  }

  FailedWork failedWork() {
    return new FailedWork(election);
  }

  /**
   * Returns whether a candidate would keep the work running. A node started by {@code primacy exec
   * --once} leaves after one run of its program, so it counts only in an on-demand election, which
   * exists for such runs.
   */
  boolean continuesTheWork(Candidate candidate) {
    return election.details().onDemand()
        || !candidate.attributes().containsKey(ElectionDetails.ONCE);
  }

  /**
   * Returns the operator's pause directive that blocks changes of leader to or from this node. A
   * pause covers either the whole election or a single node.
   */
  Optional<Directive> pauseAffecting(String node) {
    return succession().pause(node);
  }

  /** Formats a node's name with its process, if known, as in {@code n1 (4711@host-a)}. */
  String withProcess(String node) {
    return node
        + Optional.ofNullable(sessions().get(node))
            .filter(NodeView::open)
            .flatMap(NodeView::process)
            .map(process -> " (" + process + ")")
            .orElse("");
  }

  /** Explains why a candidate does not lead. Returns empty for the leader. */
  Optional<String> whyNotLeading(Candidate candidate) {
    String node = candidate.node();
    if (isLedBy(node)) {
      return Optional.empty();
    }
    Optional<Directive> drain = view().directives().of(Directive.Kind.DRAIN, node);
    if (drain.isPresent()) {
      return Optional.of(
          node
              + " may not lead: "
              + drain.get().by().name()
              + " drained it ("
              + drain.get().by().reason()
              + "). End the drain with 'primacy undrain "
              + node
              + " --reason maintenance-done'.");
    }
    Optional<String> coolDown = describeCoolDown(candidate);
    if (coolDown.isPresent()) {
      return coolDown.map(text ->
          text
              + failedHealthChecks(candidate)
                  .map(reason -> " A health check has also failed: " + reason + ".")
                  .orElse(""));
    }
    if (!candidate.eligible()) {
      return Optional.of(
          node
              + " is not eligible"
              + failedHealthChecks(candidate)
                  .map(reason -> ": health check failed: " + reason + ".")
                  .orElse(
                      ". Either it has declared that itself, or its work is still stopping, or it is cooling down after 'step-down' or a failure."));
    }
    if (!isAlive(candidate)) {
      return Optional.of(
          node
              + " does not renew its session ("
              + describeSession(node)
              + "): it is dead, suspended or has no connection to the store.");
    }
    return Optional.of(
        node
            + " can lead and is number "
            + (positionInLine(node) + 1)
            + " in line (priority "
            + view().directives().priority(node, candidate.priority())
            + (view().directives().isPreferred(node) ? ", preferred" : "")
            + "). Without a pause, it leads after the leader stops, or after 'primacy handover "
            + view().election()
            + " "
            + node
            + " --reason maintenance'.");
  }

  /** Explains why nobody may lead. Call this only if no live candidate may. */
  String whyNobodyMayLead() {
    return election.livingCandidates().isEmpty()
        ? "no candidate is alive"
        : "every live candidate is drained or ineligible";
  }

  /** Describes the cool-down of a candidate, and how to end it. */
  Optional<String> describeCoolDown(Candidate candidate) {
    return election
        .coolDown(candidate)
        .map(found ->
            candidate.node()
                + " is cooling down until "
                + Texts.timestamp(found.until())
                + (found.afterFailure() ? ", because its work failed." : ", after its 'step-down'.")
                + howToEndCoolDown(candidate));
  }

  /** Suggests the command that ends a cool-down, unless {@link FailedWork} already suggests it. */
  private String howToEndCoolDown(Candidate candidate) {
    return election.failure(candidate).isPresent()
        ? ""
        : " End the cool-down with 'primacy resume %s --node %s --reason needed-again'."
            .formatted(election.name(), candidate.node());
  }

  /**
   * If all nodes have stopped renewing their sessions, returns a warning not to restart them
   * blindly. They may have stopped because they suspect that the store has lost writes, and a
   * restart would erase that knowledge.
   */
  Optional<String> restartWarning() {
    return election.needsLeader()
            && succession().leader() == LeaderState.SILENT
            && election.livingCandidates().isEmpty()
        ? Optional.of("If these nodes are still running, read their logs before you restart them.")
        : Optional.empty();
  }

  /** Explains why the election needs no leader, if it is idle. */
  Optional<String> idleReason() {
    return election
        .idle()
        .map(idle ->
            switch (idle) {
              case NEVER_USED -> "unused: it has never had a candidate";
              case BETWEEN_RUNS ->
                  "idle between runs of 'exec --once'"
                      + describeLeaderLoss()
                          .map(loss -> "; the last run did not hand over, and " + loss)
                          .orElse("");
              case RETIRED ->
                  election
                      .details()
                      .retiredBy()
                      .map(by -> "retired by " + by.name() + " (" + by.reason() + ")")
                      .orElseThrow();
            });
  }

  /** Returns the failed health checks of a candidate. */
  static Optional<String> failedHealthChecks(Candidate candidate) {
    return Optional.ofNullable(candidate.attributes().get(ElectionService.HEALTH_ATTRIBUTE));
  }

  String describeSession(String node) {
    NodeView session = sessions().get(node);
    return session == null
        ? "missing"
        : Texts.session(
            session,
            view().candidate(node).map(Candidate::incarnation).orElse(session.incarnation()),
            clock());
  }

  /** Returns the node's zero-based position among the candidates that do not lead. */
  private int positionInLine(String node) {
    List<String> others =
        view().candidates().stream().map(Candidate::node).filter(name -> !isLedBy(name)).toList();
    return others.indexOf(node);
  }
}
