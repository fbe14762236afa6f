package io.primacy.election.service.internal;

import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.ShardGroupView;
import io.primacy.election.internal.ShardMembers;
import io.primacy.election.internal.WorkState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One shard group of a {@link ClusterSnapshot}.
 *
 * @param election the group's own, whose leader only plans; empty if its record is damaged
 * @param troubled the shards whose work has failed, or is slow to start
 * @param paused the shards with a pause, which may have expired
 */
public record ShardGroupSnapshot(
    ShardGroupView view,
    Optional<ElectionSnapshot> election,
    List<ElectionSnapshot> troubled,
    List<ElectionSnapshot> paused) {

  public String name() {
    return view.group();
  }

  /** The members that are alive. */
  public List<Candidate> members() {
    return election.stream()
        .flatMap(own -> own.view().candidates().stream().filter(own.succession()::isAlive))
        .toList();
  }

  /** The live members that are neither drained nor leaving. */
  public List<Candidate> availableMembers() {
    return members().stream()
        .filter(member -> election.orElseThrow().view().mayLead(member))
        .toList();
  }

  /** The live members that list more or fewer shards than the plan has. */
  public List<Candidate> membersWithOtherCount() {
    String planned = String.valueOf(view.shards());
    return members().stream()
        .filter(member -> !ShardMembers.shardCount(member).orElse(planned).equals(planned))
        .toList();
  }

  public int ownedBy(String node) {
    return view.owned().getOrDefault(node, 0);
  }

  /** The elections of the shards that a node owns only to repeat a start that has failed. */
  public Set<String> retriedBy(String node) {
    return troubled.stream()
        .filter(shard -> retryingOwner(shard).filter(node::equals).isPresent())
        .map(ElectionSnapshot::name)
        .collect(Collectors.toSet());
  }

  /** How many shards have an owner that is not known to be starting them, or trying again. */
  public long working() {
    return view.owned().values().stream().mapToLong(count -> count).sum()
        - troubled.stream().filter(ShardGroupSnapshot::isStarting).count();
  }

  /** Whether a shard's owner is slow to start it, or repeats a start that has failed. */
  public static boolean isStarting(ElectionSnapshot shard) {
    return retryingOwner(shard).isPresent() || shard.work().equals(Optional.of(WorkState.STARTING));
  }

  private static Optional<String> retryingOwner(ElectionSnapshot shard) {
    return shard
        .view()
        .leader()
        .filter(any -> shard.isLed())
        .flatMap(owner -> shard.view().candidate(owner.node()))
        .filter(shard::failedToStart)
        .map(Candidate::node);
  }
}
