package io.primacy.election.node.exec;

import io.primacy.election.ElectionView.Holder;
import io.primacy.election.ElectionView.Transition;
import io.primacy.election.NodeView;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether another process has claimed, renewed or released an election since this command
 * started. A dead holder does none of these. Mutual exclusion does not depend on the result.
 *
 * @param first what the command read first
 * @param startedAt when the command started, on the wall clock in milliseconds
 */
record OtherHolders(Reading first, long startedAt) {

  /** Changes that are made to an election, not by its holder. */
  private static final Set<String> INTERVENTIONS = Set.of("recovery", "repair");

  /**
   * One read of an election.
   *
   * @param leader the session of the recorded leader, if it is still open
   * @param at on the wall clock in milliseconds
   */
  record Reading(List<Transition> transitions, Optional<NodeView> leader, long at) {}

  /**
   * The node of such a process. It can have this node's name, if both use the same file.
   *
   * @param hasHeld whether this process has released an earlier leadership itself
   */
  Optional<String> find(Reading now, Holder self, boolean hasHeld) {
    return now.transitions().stream()
        .filter(change -> isSinceStart(change) && !INTERVENTIONS.contains(change.cause()))
        .flatMap(change -> otherParty(change, self.node(), hasHeld).stream())
        .findFirst()
        .or(
            () ->
                now.leader()
                    .filter(leader -> !holder(leader).equals(self) && isRenewed(leader))
                    .map(NodeView::node));
  }

  /*
   * A short job can come and go while this JVM starts, and only its timestamp shows that. One in
   * the future comes from a wrong clock, and must not make every run skip.
   */
  private boolean isSinceStart(Transition change) {
    boolean isNew =
        first.transitions().stream()
            .noneMatch(
                old -> old.token().equals(change.token()) && old.node().equals(change.node()));
    return isNew || (change.wallMillis() >= startedAt && change.wallMillis() <= first.at());
  }

  private static Optional<String> otherParty(Transition change, String self, boolean hasHeld) {
    // A claim names the previous holder too, but that one is dead.
    Optional<String> releaser = change.cause().equals("claim") ? Optional.empty() : change.from();
    return releaser
        .filter(node -> !(hasHeld && node.equals(self)))
        .or(() -> change.node().filter(node -> !node.equals(self)));
  }

  private boolean isRenewed(NodeView leader) {
    return first
        .leader()
        .filter(old -> holder(old).equals(holder(leader)) && old.version() == leader.version())
        .isEmpty();
  }

  private static Holder holder(NodeView session) {
    return new Holder(session.node(), session.incarnation());
  }
}
