package io.primacy.election.node.operate;

import io.primacy.election.VoterGroup;
import io.primacy.election.VoterStatus;
import io.primacy.election.VoterStatus.State;
import io.primacy.election.internal.text.VoterTexts;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The result of checking whether a store keeps a majority of its voters if a node stops.
 *
 * @param harmless whether the node may stop
 * @param sentence the explanation for the operator
 */
record MajorityCheck(boolean harmless, String sentence) {

  static MajorityCheck of(VoterGroup group, String node) {
    if (group.voters().isEmpty()) {
      return new MajorityCheck(
          /* harmless= */ false,
          VoterTexts.summary(group)
              + ". Check yourself that a majority would remain, and then add --ignore-voters.");
    }
    List<VoterStatus> matching = votersOf(group, node);
    // A voter that does not respond does not name its node. It could
    // therefore belong to the node that is to stop.
    List<VoterStatus> possiblyThisNode =
        matching.isEmpty() && !VoterReport.isHealthy(group)
            ? group.voters().stream().filter(voter -> voter.node().isEmpty()).toList()
            : matching;
    if (possiblyThisNode.isEmpty()) {
      return new MajorityCheck(
          /* harmless= */ true,
          node + " is not a voter" + VoterTexts.describeProblems(group) + ".");
    }
    int lost = possiblyThisNode.stream().anyMatch(MajorityCheck::isUpToDate) ? 1 : 0;
    boolean mayBeVoter = matching.isEmpty();
    int remaining = group.count(State.UP_TO_DATE) - lost;
    String explanation =
        "%s, %d of %d would be up to date, and %d %s needed%s."
            .formatted(
                mayBeVoter && lost > 0 ? "if " + node + " is a voter" : "without " + node,
                remaining,
                group.voters().size(),
                group.majority(),
                group.majority() == 1 ? "is" : "are",
                VoterTexts.describeProblems(group));
    if (remaining >= group.majority()) {
      return new MajorityCheck(/* harmless= */ true, explanation);
    }
    return new MajorityCheck(
        /* harmless= */ false,
        mayBeVoter || !group.isKnown()
            ? explanation + " Cannot tell whether a majority would remain."
            : explanation + " All leaders would stop.");
  }

  /**
   * Returns whether a node has the configured name, or a numbered variant such as {@code
   * payments-2}.
   */
  static boolean isInstanceOf(String configured, String node) {
    return node.matches(Pattern.quote(configured) + "(-\\d+)?");
  }

  /**
   * Returns the voters whose node name matches this node. A voter that names no node is matched by
   * its own name.
   */
  private static List<VoterStatus> votersOf(VoterGroup group, String node) {
    return group.voters().stream()
        .filter(voter ->
            voter.node().map(name -> isInstanceOf(name, node)).orElse(voter.name().equals(node)))
        .toList();
  }

  private static boolean isUpToDate(VoterStatus voter) {
    return voter.state() == State.UP_TO_DATE;
  }
}
