package io.primacy.election.node.operate;

import io.primacy.election.Application;
import io.primacy.election.ElectionView;
import io.primacy.election.NodeView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds two applications that share an election by mistake. */
final class MixedApplications {

  private MixedApplications() {}

  /** Returns the problem and its remedy, or empty if all nodes can belong to one application. */
  static Optional<String> detect(ElectionView view, Map<String, NodeView> sessions) {
    List<NodeView> known =
        Stream.concat(
                view.leader().map(ElectionView.Holder::node).stream(),
                view.candidates().stream().map(ElectionView.Candidate::node))
            .distinct()
            .flatMap(node -> Optional.ofNullable(sessions.get(node)).stream())
            .filter(session -> session.open() && session.application().isPresent())
            .toList();
    for (NodeView one : known) {
      for (NodeView other : known) {
        if (application(one).differsFrom(application(other))) {
          return Optional.of(describe(one, other));
        }
      }
    }
    return Optional.empty();
  }

  private static Application application(NodeView session) {
    return session.application().orElseThrow();
  }

  private static String describe(NodeView one, NodeView other) {
    return "shared by two applications, and only one of them works: node "
        + one.node()
        + " belongs to "
        + application(one)
        + ", node "
        + other.node()
        + " to "
        + application(other)
        + ". Stop all instances of one application, and give it another"
        + " primacy.election.namespace. If they share the election on purpose, set"
        + " primacy.election.shared = true";
  }
}
