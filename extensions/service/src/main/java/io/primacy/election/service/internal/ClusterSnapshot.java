package io.primacy.election.service.internal;

import io.primacy.election.DamagedRecordException;
import io.primacy.election.ElectionView;
import io.primacy.election.Interruptions;
import io.primacy.election.NodeView;
import io.primacy.election.ShardGroupView;
import io.primacy.election.VoterGroup;
import io.primacy.election.internal.admin.ShardPlan;
import io.primacy.election.internal.admin.WorkState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The state of a namespace. Elections, shards and jobs are all evaluated against the same sessions
 * at the same moment, so they cannot contradict each other. {@link SnapshotReader} reads it.
 *
 * @param groups the shard groups among these elections, unless they are retired
 * @param plans the plans that were read, including those of retired groups
 * @param troubledShards the shards of these groups whose work has failed, or is slow to start
 * @param pausedShards the shards with a pause directive, which may have expired
 */
public record ClusterSnapshot(
    List<ElectionSnapshot> elections,
    Map<String, NodeView> sessions,
    List<ShardGroupView> groups,
    List<ShardPlan> plans,
    List<ElectionSnapshot> troubledShards,
    List<ElectionSnapshot> pausedShards,
    List<VoterGroup> voters,
    List<DamagedRecordException> damaged,
    Instant readAt) {

  /** Creates a snapshot without plans, and without troubled or paused shards. */
  public ClusterSnapshot(
      List<ElectionSnapshot> elections,
      Map<String, NodeView> sessions,
      List<ShardGroupView> groups,
      List<VoterGroup> voters,
      List<DamagedRecordException> damaged,
      Instant readAt) {
    this(elections, sessions, groups, List.of(), List.of(), List.of(), voters, damaged, readAt);
  }

  public ClusterSnapshot withVoters(List<VoterGroup> voterGroups) {
    return new ClusterSnapshot(
        elections,
        sessions,
        groups,
        plans,
        troubledShards,
        pausedShards,
        voterGroups,
        damaged,
        readAt);
  }

  public List<ElectionView> views() {
    return elections.stream().map(ElectionSnapshot::view).toList();
  }

  /** Returns each shard group with its members and its troubled and paused shards. */
  public List<ShardGroupSnapshot> shardGroups() {
    Map<String, ElectionSnapshot> byName = new HashMap<>();
    elections.forEach(each -> byName.putIfAbsent(each.name(), each));
    Map<String, List<ElectionSnapshot>> troubled = byGroup(troubledShards);
    Map<String, List<ElectionSnapshot>> paused = byGroup(pausedShards);
    return groups.stream()
        .map(group ->
            new ShardGroupSnapshot(
                group,
                Optional.ofNullable(byName.get(group.group())),
                troubled.getOrDefault(group.group(), List.of()),
                paused.getOrDefault(group.group(), List.of())))
        .toList();
  }

  private Map<String, List<ElectionSnapshot>> byGroup(List<ElectionSnapshot> shards) {
    Map<String, ShardPlan> planOf = new HashMap<>();
    plans.forEach(plan -> planOf.put(plan.group(), plan));
    Map<String, List<ElectionSnapshot>> found = new HashMap<>();
    for (ElectionSnapshot shard : shards) {
      ShardPlan.containing(shard.name(), planOf)
          .forEach(plan -> found.computeIfAbsent(plan.group(), _ -> new ArrayList<>()).add(shard));
    }
    return found;
  }

  /** Returns whether the plan of a group contains an election as a shard. */
  public boolean isShardOf(String group, String election) {
    return plans.stream().anyMatch(plan -> plan.group().equals(group) && plan.contains(election));
  }

  /**
   * Returns how many elections have active work. The election of a shard group does not count,
   * because its leader only assigns shards.
   */
  public long workingElections() {
    Set<String> groupNames = groups.stream().map(ShardGroupView::group).collect(Collectors.toSet());
    return elections.stream()
        .filter(each -> each.work().equals(Optional.of(WorkState.ACTIVE)))
        .filter(each -> !groupNames.contains(each.name()))
        .count();
  }

  public long workingShards() {
    return shardGroups().stream().mapToLong(ShardGroupSnapshot::countWorking).sum();
  }

  /**
   * Returns whether all records can be read, and everything that needs a leader or an owner has
   * one. A node that holds up a handover does not count as a leader.
   */
  public boolean isHealthy() {
    return damaged.isEmpty()
        && Stream.concat(elections.stream(), troubledShards.stream())
            .allMatch(election -> election.heldUpBy().isEmpty())
        && elections.stream().allMatch(election -> election.isLed() || !election.needsLeader())
        && groups.stream()
            .flatMap(group -> group.problems().stream())
            .noneMatch(problem -> problem.kind() == ShardGroupView.Kind.NO_OWNER);
  }

  /** Returns the current leases of the leaders, by node. */
  public Map<String, Duration> leases() {
    Map<String, Duration> leases = new TreeMap<>();
    views().stream()
        .flatMap(view -> view.leader().stream())
        .map(leader -> sessions.get(leader.node()))
        .filter(Objects::nonNull)
        .forEach(session -> leases.put(session.node(), session.lease()));
    return leases;
  }

  /** Returns the interruptions of session renewals, combined over all nodes. */
  public Interruptions interruptions() {
    return sessions.values().stream()
        .map(NodeView::interruptions)
        .reduce(Interruptions.NONE, Interruptions::and);
  }
}
