package io.primacy.election.node.operate;

import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.ShardGroupView;
import io.primacy.election.internal.admin.ShardMembers;
import io.primacy.election.service.internal.ClusterSnapshot;
import io.primacy.election.service.internal.ElectionSnapshot;
import io.primacy.election.service.internal.ShardGroupSnapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides whether the shards of a drained node's groups work without it. Pure functions.
 *
 * @param groups the shard groups of which the node is a member
 * @param sinceMillis failures before this wall-clock time are ignored while a node can take the
 *     shard
 */
record ShardDrain(String node, List<String> groups, long sinceMillis) {

  /**
   * When drain is run again, it ignores failures older than this, because a node's failure is
   * cleared once it has worked for a minute.
   */
  private static final Duration MAX_LOOK_BACK = Duration.ofMinutes(1);

  /**
   * Creates the check for the node's groups. If it is already drained, failures count from that
   * earlier drain, but for at most {@link #MAX_LOOK_BACK}.
   *
   * @param before the elections before the drain
   */
  static ShardDrain of(String node, List<ElectionView> before, long now) {
    List<ElectionView> groups =
        before.stream()
            .filter(view -> view.candidate(node).flatMap(ShardMembers::shardCount).isPresent())
            .toList();
    long sinceMillis =
        groups.stream()
            .flatMap(view -> view.directives().of(Directive.Kind.DRAIN, node).stream())
            .mapToLong(Directive::setAt)
            .reduce(now, Math::min);
    return new ShardDrain(
        node,
        groups.stream().map(ElectionView::election).toList(),
        Math.max(sinceMillis, now - MAX_LOOK_BACK.toMillis()));
  }

  /** Describes the first shard whose work fails on another node, or holds up its move. */
  Optional<String> failure(ClusterSnapshot snapshot) {
    List<String> failures =
        snapshot.troubledShards().stream()
            .flatMap(shard -> shard.describeHeldUpHandover().or(() -> failure(shard)).stream())
            .toList();
    return failures.stream()
        .findFirst()
        .map(first ->
            failures.size() == 1 ? first : first + " In all, " + failures.size() + " shards fail.");
  }

  /*
   * Ignores failures on the drained node, which may be why it is drained. A failure elsewhere
   * counts if it came after the drain began, or if no node can take the shard. If a wrong clock
   * hides a failure, pending() still reports the shard.
   */
  private Optional<String> failure(ElectionSnapshot shard) {
    FailedWork work = new FailedWork(shard);
    boolean nobodyTries = !shard.isLed() && shard.succession().successors().isEmpty();
    for (Candidate each : shard.view().candidates()) {
      boolean isNew =
          shard.failure(each).filter(failure -> failure.at() >= sinceMillis).isPresent();
      if (!each.node().equals(node) && (isNew || (nobodyTries && work.isBackingOff(each)))) {
        return work.describeCause(each).map(cause -> shard.name() + " fails. " + cause);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns a warning for each member that runs shards although its health check fails. This is not
   * an error, because the shards may not need what the check tests.
   */
  List<String> warnings(ClusterSnapshot snapshot) {
    List<String> warnings = new ArrayList<>();
    for (ShardGroupSnapshot group : snapshot.shardGroups()) {
      for (Candidate member : group.availableMembers()) {
        ShardMembers.failedChecks(member)
            .filter(_ -> group.countOwnedBy(member.node()) > 0)
            .ifPresent(reason ->
                warnings.add(
                    "%s runs shards of %s although its health check fails: %s"
                        .formatted(member.node(), group.name(), reason)));
      }
    }
    return warnings;
  }

  /** Describes the first shard that does not work on another node yet. */
  Optional<String> pending(ClusterSnapshot snapshot) {
    return Stream.concat(
            snapshot.troubledShards().stream()
                .filter(ShardGroupSnapshot::isStarting)
                .map(shard ->
                    shard.name()
                        + " is still starting on "
                        + shard.view().leader().orElseThrow().node()
                        + "."),
            snapshot.shardGroups().stream().flatMap(group -> pendingMove(group).stream()))
        .findFirst();
  }

  private Optional<String> pendingMove(ShardGroupSnapshot group) {
    if (!group.membersWithOtherCount().isEmpty()) {
      // Do not wait while the members list different shards, because the plan can then give a shard
      // to a node that will never start it.
      return Optional.empty();
    }
    for (ShardGroupView.Problem problem : group.view().problems()) {
      String shard = group.name() + "." + problem.shard();
      if (problem.owner().isEmpty()) {
        return Optional.of(shard + " has no owner.");
      }
      if (problem.owner().get().equals(node)) {
        return Optional.of(
            shard + " has not moved: it is paused, or its planned owner does not ask for it.");
      }
    }
    return group.countOwnedBy(node) == 0
        ? Optional.empty()
        : Optional.of("The plan of " + group.name() + " still gives shards to " + node + ".");
  }
}
