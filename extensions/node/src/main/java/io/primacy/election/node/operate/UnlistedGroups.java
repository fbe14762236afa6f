package io.primacy.election.node.operate;

import io.primacy.election.ElectionView;
import io.primacy.election.internal.admin.ShardPlan;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.service.internal.ClusterSnapshot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Reports on the shard groups that a command's configuration file does not list. An application's
 * file never lists them. Commands do not act on these groups, because scripts use such a file to
 * move only the leader and leave the shards alone.
 */
record UnlistedGroups(NamespaceConnection operator) {

  private static final int MAX_WARNINGS = 3;
  private static final String REMEDY = "use a file that names no node and no elections";

  /** Returns the findings of {@code doctor} for the unlisted groups that these nodes belong to. */
  List<Finding> findings(ClusterSnapshot listed) {
    if (operator.commandConfig().elections().isEmpty()) {
      return List.of();
    }
    Set<String> nodes = new HashSet<>(listed.sessions().keySet());
    operator.commandConfig().node().ifPresent(nodes::add);
    ClusterSnapshot snapshot;
    try {
      snapshot = operator.snapshotOf(groupsOf(nodes), List.of());
    } catch (CommandException e) {
      return List.of(Finding.note("shards", notChecked(e)));
    }
    List<Finding> findings = new ArrayList<>(ShardDiagnosis.findings(snapshot));
    for (var group : snapshot.shardGroups()) {
      findings.add(
          Finding.note(
              "shards of " + group.name(),
              group.members().isEmpty()
                  ? "the group has no live member. If it is no longer used, run 'primacy retire %s --reason unused'"
                      .formatted(group.name())
                  : "the file does not list this group. For 'status' and 'drain', " + REMEDY));
    }
    return List.copyOf(findings);
  }

  /**
   * Returns the warnings for {@code status}, which mentions these groups only if something is
   * wrong.
   */
  List<String> problems(ClusterSnapshot listed) {
    return findings(listed).stream()
        .filter(finding -> finding.verdict() == Verdict.BAD)
        .limit(MAX_WARNINGS)
        .map(finding ->
            "The file leaves out the " + finding.subject() + ": " + finding.message() + ".")
        .toList();
  }

  Optional<String> notDrainedWarning(String node) {
    return warning(
        group -> group.candidate(node).isPresent() && !group.directives().isDrained(node),
        node
            + " keeps its shards of %s, which the file does not list. To drain and check them too, ");
  }

  Optional<String> stillDrainedWarning(String node) {
    return warning(
        group -> group.directives().isDrained(node),
        node + " stays drained in %s, which the file does not list. To end that too, ");
  }

  private Optional<String> warning(Predicate<ElectionView> applies, String format) {
    if (operator.commandConfig().elections().isEmpty()) {
      return Optional.empty();
    }
    try {
      List<String> groups = select(operator.catalog().unlistedPlans().keySet(), applies);
      return groups.isEmpty()
          ? Optional.empty()
          : Optional.of(format.formatted(Texts.abbreviatedList(groups)) + REMEDY + ".");
    } catch (CommandException e) {
      return Optional.of("The " + notChecked(e));
    }
  }

  /**
   * Returns only the unlisted groups of these nodes, because other services may share the
   * namespace. Also checks each group's plan, its stored assignment of shards to nodes, which
   * remains after all members have left.
   */
  private List<String> groupsOf(Set<String> nodes) {
    Map<String, ShardPlan> plans = operator.catalog().unlistedPlans();
    List<String> joined =
        select(
            plans.keySet(),
            group -> nodes.stream().anyMatch(node -> group.candidate(node).isPresent()));
    return plans.values().stream()
        .filter(plan -> joined.contains(plan.group()) || !Collections.disjoint(plan.nodes(), nodes))
        .map(ShardPlan::group)
        .toList();
  }

  private List<String> select(Set<String> groups, Predicate<ElectionView> applies) {
    return operator.views(groups, damaged -> {}).stream()
        .filter(applies)
        .map(ElectionView::election)
        .toList();
  }

  private static String notChecked(CommandException cause) {
    return "shard groups that the file does not list were not checked. " + cause.getMessage();
  }
}
