package io.primacy.election.node.exec;

import io.primacy.election.ElectionView.Holder;
import io.primacy.election.ElectionView.Transition;
import io.primacy.election.NodeView;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether {@code exec --once --no-wait} skips its run, which it does if another process has
 * claimed, renewed or released an election since this command started. A dead leader does none of
 * these. Mutual exclusion does not depend on the result.
 *
 * @param firstReading the command's first reading of the election
 * @param startedAt when the command started, on the wall clock in milliseconds
 */
record OtherHolders(Reading firstReading, long startedAt) {

  /** The causes of transitions that no leader made, and that therefore do not indicate a run. */
  private static final Set<String> INTERVENTIONS = Set.of("recovery", "repair");

  /**
   * One read of an election.
   *
   * @param leader the session of the recorded leader, if it is still open
   * @param at the time of the read, on the wall clock in milliseconds
   */
  record Reading(List<Transition> transitions, Optional<NodeView> leader, long at) {}

  /**
   * Returns the node name of another process that has held the election since the start. That can
   * be this node's own name, if both processes use the same configuration file.
   *
   * @param hasHeld whether this process has released an earlier leadership itself
   */
  Optional<String> find(Reading current, Holder self, boolean hasHeld) {
    return current.transitions().stream()
        .filter(change -> isSinceStart(change) && !INTERVENTIONS.contains(change.cause()))
        .flatMap(change -> otherParty(change, self.node(), hasHeld).stream())
        .findFirst()
        .or(() ->
            current
                .leader()
                .filter(leader -> !holder(leader).equals(self) && isRenewed(leader))
                .map(NodeView::node));
  }

  /*
   * A transition counts if it is missing from the first reading. A short job can also come and go
   * while this JVM starts, which only its timestamp shows. A timestamp in the future is ignored,
   * because a wrong clock must not cause every run to be skipped.
   */
  private boolean isSinceStart(Transition change) {
    boolean isNew =
        firstReading.transitions().stream()
            .noneMatch(
                old -> old.token().equals(change.token()) && old.node().equals(change.node()));
    return isNew || (change.wallMillis() >= startedAt && change.wallMillis() <= firstReading.at());
  }

  private static Optional<String> otherParty(Transition change, String self, boolean hasHeld) {
    // A claim also names the previous leader, but that leader was dead and released nothing.
    Optional<String> releaser = change.cause().equals("claim") ? Optional.empty() : change.from();
    return releaser
        .filter(node -> !(hasHeld && node.equals(self)))
        .or(() -> change.node().filter(node -> !node.equals(self)));
  }

  private boolean isRenewed(NodeView leader) {
    return firstReading
        .leader()
        .filter(old -> holder(old).equals(holder(leader)) && old.version() == leader.version())
        .isEmpty();
  }

  private static Holder holder(NodeView session) {
    return new Holder(session.node(), session.incarnation());
  }
}
