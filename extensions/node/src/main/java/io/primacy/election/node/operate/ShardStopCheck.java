package io.primacy.election.node.operate;

import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.ShardGroupView;
import io.primacy.election.internal.admin.ShardMembers;
import io.primacy.election.internal.text.Plural;
import io.primacy.election.node.operate.StopCheckCommand.StopVerdict;
import io.primacy.election.service.internal.ShardGroupSnapshot;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Decides whether stopping a node would end the work of shards in one group. Pure functions. */
record ShardStopCheck(ShardGroupSnapshot group, String node) {

  /** The most shards that are listed by name. */
  private static final int MAX_NAMED = 10;

  /**
   * Returns a verdict that lets the node stop even if it is the group's last possible
   * <em>planner</em>, the node that assigns the shards. This applies if no shard works and starts
   * have failed on this node: stopping then ends no work, and is necessary to roll back a bad
   * release.
   */
  Optional<StopVerdict> verdictIfNoShardWorks() {
    boolean failsHere =
        group.troubled().stream()
            .anyMatch(
                shard -> shard.view().candidate(node).filter(shard::failedToStart).isPresent());
    return failsHere && group.countWorking() == 0
        ? Optional.of(
            new StopVerdict(
                group.name(),
                /* harmless= */ true,
                group.name()
                    + ": no shard works, and the last starts of "
                    + node
                    + " have failed."))
        : Optional.empty();
  }

  /**
   * Returns one verdict for the group, and one for each shard that is paused or whose standby is
   * likely to fail.
   */
  List<StopVerdict> verdicts() {
    List<StopVerdict> shards =
        Stream.concat(group.troubled().stream(), group.paused().stream())
            .map(SuccessionPreview::new)
            .filter(shard -> shard.isLedBy(node))
            .map(shard -> StopCheckCommand.check(shard, node))
            .filter(finding -> !finding.harmless())
            .distinct()
            .toList();
    return Stream.concat(Stream.of(groupVerdict(shards.size())), shards.stream().limit(MAX_NAMED))
        .toList();
  }

  private StopVerdict groupVerdict(int atRisk) {
    Set<String> failing = group.shardsRetriedBy(node);
    List<String> orphans =
        group.view().problems().stream()
            .filter(problem -> problem.kind() == ShardGroupView.Kind.NO_STANDBY)
            .filter(problem -> problem.owner().equals(Optional.of(node)))
            .map(ShardGroupView.Problem::shard)
            .filter(shard -> !failing.contains(group.name() + "." + shard))
            .toList();
    if (!orphans.isEmpty()) {
      return verdict(
          /* harmless= */ false,
          orphans.size()
              + " would have no owner, because "
              + (orphans.size() == 1 ? "it has" : "they have")
              + " no live standby: "
              + String.join(", ", orphans.stream().limit(MAX_NAMED).toList())
              + (orphans.size() > MAX_NAMED ? ", ..." : ""));
    }
    if (group.countOwnedBy(node) > failing.size() && isLastHealthyWorker()) {
      return verdict(
          /* harmless= */ false,
          node
              + " is the last healthy worker. A health check fails on "
              + String.join(", ", otherMembers().stream().map(Candidate::node).toList())
              + ". Repair that or, if the shards do not need that check, drain "
              + node
              + " first");
    }
    if (atRisk > 0) {
      return verdict(/* harmless= */ true, "other nodes would take over all but " + atRisk);
    }
    return verdict(
        /* harmless= */ true,
        failing.isEmpty()
            ? "other nodes would follow " + node + " at once"
            : "the start of "
                + failing.size()
                + " fails on "
                + node
                + ", and no working shard depends on it");
  }

  private boolean isLastHealthyWorker() {
    List<Candidate> others = otherMembers();
    return group.members().stream().anyMatch(each -> each.node().equals(node) && isHealthy(each))
        && !others.isEmpty()
        && others.stream().noneMatch(ShardStopCheck::isHealthy);
  }

  private List<Candidate> otherMembers() {
    return group.availableMembers().stream().filter(each -> !each.node().equals(node)).toList();
  }

  private static boolean isHealthy(Candidate member) {
    return ShardMembers.failedChecks(member).isEmpty();
  }

  private StopVerdict verdict(boolean harmless, String text) {
    return new StopVerdict(
        group.name(),
        harmless,
        Plural.of(group.countOwnedBy(node), "shard") + " of " + group.name() + ": " + text + ".");
  }
}
