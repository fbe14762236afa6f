package io.primacy.election.service;

import io.primacy.election.Candidacy;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Decides how a node treats candidates whose work differs from its own. Pure functions.
 *
 * <p>Each node publishes a summary of its work as a candidate attribute. A node without that
 * attribute, such as one with a plain contender, has unknown work and is left out of all decisions.
 *
 * @param work the names of everything that this node does while it leads
 */
record WorkRules(Set<String> work) {

  static final String ATTRIBUTE = "primacy.work";

  private static final String NONE = "none";

  WorkRules {
    work = Set.copyOf(work);
  }

  /** Returns the names in a stable order. */
  List<String> names() {
    return List.copyOf(new TreeSet<>(work));
  }

  /**
   * Returns a count and a checksum of the names, because the names themselves may not fit into an
   * attribute.
   */
  String summary() {
    return work.isEmpty() ? NONE : work.size() + ":" + Integer.toHexString(names().hashCode());
  }

  /**
   * Returns the priority that this node must stay below if it has no work: the lowest among the
   * candidates that have work and may lead. Empty if this node has work, or there are none.
   */
  OptionalInt priorityToStayBelow(ElectionView view, String self) {
    return candidatesToYieldTo(view, self).mapToInt(Candidate::priority).min();
  }

  /**
   * Returns the lowered priority of a node without work. It is shifted down rather than fixed, so
   * that the configured priorities still order the nodes without work among themselves.
   */
  static int lowered(int priority, int lowestWithWork) {
    return Math.max(Candidacy.LOWEST, Math.min(priority - Candidacy.HIGHEST, lowestWithWork - 1));
  }

  /**
   * Returns the node to hand over to if this node leads without work. Empty if an operator has
   * ranked this node higher.
   */
  Optional<String> successor(ElectionView view, String self) {
    int localRank = view.directives().rank(self, Candidacy.LOWEST);
    return candidatesToYieldTo(view, self)
        .filter(other -> view.directives().rank(other.node(), other.priority()) >= localRank)
        .map(Candidate::node)
        .findFirst();
  }

  /**
   * Returns the nodes whose work differs from this node's. Nodes without work do not count, because
   * they have no jobs that could be left undone.
   */
  List<String> nodesWithDifferentWork(ElectionView view, String self) {
    return work.isEmpty()
        ? List.of()
        : othersWithWork(view, self)
            .filter(other -> !summary().equals(other.attributes().get(ATTRIBUTE)))
            .map(Candidate::node)
            .toList();
  }

  private Stream<Candidate> candidatesToYieldTo(ElectionView view, String self) {
    return work.isEmpty() ? othersWithWork(view, self).filter(view::mayLead) : Stream.empty();
  }

  private static Stream<Candidate> othersWithWork(ElectionView view, String self) {
    return view.candidates().stream()
        .filter(other -> !other.node().equals(self))
        .filter(other -> !other.attributes().getOrDefault(ATTRIBUTE, NONE).equals(NONE));
  }
}
