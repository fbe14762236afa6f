package io.primacy.election.service.internal;

import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.ShardGroupView;
import io.primacy.election.internal.admin.ShardMembers;
import io.primacy.election.internal.admin.WorkState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One shard group of a {@link ClusterSnapshot}. Each shard is an election of its own, whose leader
 * is the shard's owner. The members are the candidates in one more election, that of the group.
 *
 * @param election the group's election, whose leader plans which member owns each shard; empty if
 *     its record is damaged
 * @param troubled the shards whose work has failed, is slow to start, or holds up a handover
 * @param paused the shards with a pause directive, which may have expired
 */
public record ShardGroupSnapshot(
    ShardGroupView view,
    Optional<ElectionSnapshot> election,
    List<ElectionSnapshot> troubled,
    List<ElectionSnapshot> paused) {

  public String name() {
    return view.group();
  }

  /** Returns the members that are alive, meaning that they still renew their sessions. */
  public List<Candidate> members() {
    return election.stream()
        .flatMap(groupElection ->
            groupElection.view().candidates().stream().filter(groupElection.succession()::isAlive))
        .toList();
  }

  /** Returns the live members that are neither drained nor leaving. */
  public List<Candidate> availableMembers() {
    return members().stream()
        .filter(member -> election.orElseThrow().view().mayLead(member))
        .toList();
  }

  /** Returns the live members whose configured number of shards differs from the plan's. */
  public List<Candidate> membersWithOtherCount() {
    String planned = String.valueOf(view.shards());
    return members().stream()
        .filter(member -> !ShardMembers.shardCount(member).orElse(planned).equals(planned))
        .toList();
  }

  public int countOwnedBy(String node) {
    return view.owned().getOrDefault(node, 0);
  }

  /** Returns the election names of the shards for which a node is retrying a failed start. */
  public Set<String> shardsRetriedBy(String node) {
    return troubled.stream()
        .filter(shard -> retryingOwner(shard).filter(node::equals).isPresent())
        .map(ElectionSnapshot::name)
        .collect(Collectors.toSet());
  }

  /**
   * Returns how many shards have an owner whose work is neither {@linkplain #isStarting still
   * starting} nor holding up a handover.
   */
  public long countWorking() {
    return view.owned().values().stream().mapToLong(count -> count).sum()
        - troubled.stream()
            .filter(shard -> isStarting(shard) || shard.heldUpBy().isPresent())
            .count();
  }

  /** Returns whether a shard's owner is slow to start it, or repeats a start that has failed. */
  public static boolean isStarting(ElectionSnapshot shard) {
    return retryingOwner(shard).isPresent() || shard.work().equals(Optional.of(WorkState.STARTING));
  }

  /**
   * Returns the shard's owner if its last start has failed. A record can still name a dead owner,
   * which {@code isLed} rules out.
   */
  private static Optional<String> retryingOwner(ElectionSnapshot shard) {
    return shard
        .view()
        .leader()
        .filter(_ -> shard.isLed())
        .flatMap(owner -> shard.view().candidate(owner.node()))
        .filter(shard::failedToStart)
        .map(Candidate::node);
  }
}
