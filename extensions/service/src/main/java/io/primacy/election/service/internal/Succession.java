package io.primacy.election.service.internal;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.ElectionView.Holder;
import io.primacy.election.NodeView;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Who leads an election and who would take over, according to the stored records.
 *
 * @param sessions the sessions by node; a candidate without one counts as dead
 * @param wallMillis the present time, on the clock of {@link NodeView#renewedAt}
 */
public record Succession(ElectionView view, Map<String, NodeView> sessions, long wallMillis) {

  public Succession {
    requireNonNull(view, "view");
    sessions = Map.copyOf(sessions);
  }

  /** Returns the state of the recorded leader, which says whether it really leads. */
  public LeaderState leader() {
    return LeaderState.of(
        view,
        view.leader().map(Holder::node).flatMap(node -> Optional.ofNullable(sessions.get(node))),
        wallMillis);
  }

  /** Returns whether a candidate renews its session. */
  public boolean isAlive(Candidate candidate) {
    NodeView session = sessions.get(candidate.node());
    return session != null
        && SessionState.of(session, candidate.incarnation(), wallMillis) == SessionState.RENEWED;
  }

  /**
   * Returns an active pause that prevents the given node from taking over, and others from taking
   * over from it.
   */
  public Optional<Directive> pause(String node) {
    return view.directives().pausesOf(node).stream()
        .filter(pause -> pause.until().orElseThrow() > wallMillis)
        .findFirst();
  }

  /** Returns the current leader, or the last one if there is none. */
  public Optional<String> lastLeader() {
    return view.leader()
        .map(Holder::node)
        .or(() ->
            view.transitions().stream()
                .reduce((earlier, later) -> later)
                .flatMap(last -> last.node().or(last::from)));
  }

  /**
   * Returns the candidates that can take over if a node stops, the best one first. Does not
   * consider a pause of that node.
   */
  public List<Candidate> successorsOf(String node) {
    return view.candidates().stream()
        .filter(candidate -> !candidate.node().equals(node))
        .filter(view::mayLead)
        .filter(this::isAlive)
        .filter(candidate -> pause(candidate.node()).isEmpty())
        .toList();
  }

  /** Returns the candidates that can take over from the leader now: none during a pause. */
  public List<Candidate> successors() {
    // The empty name matches no node, so it excludes no candidate.
    String leader = lastLeader().orElse("");
    return pause(leader).isPresent()
        ? List.of()
        : successorsOf(view.leader().isPresent() ? leader : "");
  }
}
