package io.primacy.election.node.operate;

import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.ElectionView.Holder;
import io.primacy.election.NodeView;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.Succession;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Explains which node leads an election, which one would take over, and why the others do not.
 * {@link Succession} decides this.
 *
 * @param sessions the sessions of its candidates, by node
 * @param readAt when the sessions were read. They are evaluated at this time, because with a
 *     running clock a slow command would conclude that a healthy leader has stopped renewing its
 *     session
 */
record SuccessionPreview(ElectionView view, Map<String, NodeView> sessions, Instant readAt) {

  /** A clock fixed at {@link #readAt}. */
  Clock clock() {
    return Clock.fixed(readAt, ZoneOffset.UTC);
  }

  Succession succession() {
    return new Succession(view, sessions, readAt.toEpochMilli());
  }

  boolean isLedBy(String node) {
    return view.leader().filter(leader -> leader.node().equals(node)).isPresent();
  }

  /** Whether the leader is known to be alive. */
  boolean hasLivingLeader() {
    return view.leader().filter(leader -> sessions.containsKey(leader.node())).isPresent()
        && succession().leader().leads();
  }

  /** What happened to the recorded leader, if it no longer leads. */
  Optional<String> loss() {
    String leader = view.leader().map(Holder::node).map(this::withProcess).orElse("");
    return switch (succession().leader()) {
      case SILENT -> Optional.of(leader + " does not renew its session");
      case ENDED -> Optional.of("the session of " + leader + " is over");
      case NONE, LEADS, TAKES_OVER -> Optional.empty();
    };
  }

  /** Whether a candidate has an open session that is renewed in time. */
  boolean isAlive(Candidate candidate) {
    return succession().isAlive(candidate);
  }

  /**
   * The candidate that would take over if a node stopped. Does not consider a pause of that node.
   */
  Optional<Candidate> successorOf(String node) {
    return succession().successorsOf(node).stream().findFirst();
  }

  /**
   * An active pause that prevents this node from taking over, and others from taking over from it.
   */
  Optional<Directive> pause(String node) {
    return succession().pause(node);
  }

  /** The node with its process, if that is known: {@code n1 (4711@host-a)}. */
  String withProcess(String node) {
    return node
        + Optional.ofNullable(sessions.get(node))
            .filter(NodeView::open)
            .flatMap(NodeView::process)
            .map(process -> " (" + process + ")")
            .orElse("");
  }

  /** Why a candidate does not lead; empty for the leader. */
  Optional<String> whyNot(Candidate candidate) {
    String node = candidate.node();
    if (isLedBy(node)) {
      return Optional.empty();
    }
    Optional<Directive> drain = view.directives().of(Directive.Kind.DRAIN, node);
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
    if (!candidate.eligible()) {
      return Optional.of(
          node
              + " is not eligible"
              + health(candidate)
                  .map(why -> ": health check failed: " + why + ".")
                  .orElse(": its own setting, or a pause after 'step-down' or a failure."));
    }
    if (!isAlive(candidate)) {
      return Optional.of(
          node
              + " does not renew its session ("
              + session(node)
              + "): it is dead, suspended or has no connection to the store.");
    }
    return Optional.of(
        node
            + " can lead and is number "
            + (place(node) + 1)
            + " in line (priority "
            + view.directives().priority(node, candidate.priority())
            + (view.directives().isPreferred(node) ? ", preferred" : "")
            + "). Without a pause, it leads after the leader stops, or after 'primacy handover "
            + view.election()
            + " "
            + node
            + " --reason maintenance'.");
  }

  /** The failed health checks of a candidate. */
  static Optional<String> health(Candidate candidate) {
    return Optional.ofNullable(candidate.attributes().get(ElectionService.HEALTH_ATTRIBUTE));
  }

  String session(String node) {
    NodeView session = sessions.get(node);
    return session == null ? "missing" : Texts.session(session, clock());
  }

  /* The position among the candidates that do not lead, from 0. */
  private int place(String node) {
    List<String> others =
        view.candidates().stream().map(Candidate::node).filter(name -> !isLedBy(name)).toList();
    return others.indexOf(node);
  }
}
