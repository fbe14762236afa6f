package io.primacy.election.node.operate;

import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.ShardGroupView;
import io.primacy.election.internal.admin.ShardMembers;
import io.primacy.election.service.internal.ClusterSnapshot;
import io.primacy.election.service.internal.ElectionSnapshot;
import io.primacy.election.service.internal.ShardGroupSnapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The checks of {@code doctor} for shard groups. A group's <em>plan</em> assigns each shard an
 * owner and a standby from among the group's member nodes.
 */
final class ShardDiagnosis {

  private static final int MAX_SHARD_FINDINGS = 20;

  private ShardDiagnosis() {}

  static List<Finding> findings(ClusterSnapshot snapshot) {
    List<Finding> findings = new ArrayList<>();
    for (ShardGroupSnapshot group : snapshot.shardGroups()) {
      String subject = "shards of " + group.name();
      findings.add(checkOwners(group.view()));
      group.members().stream()
          .flatMap(member -> failedCheck(group, member).stream())
          .forEach(text -> findings.add(Finding.failedCheck(subject, text)));
      describeShardCountMismatch(group)
          .ifPresent(text -> findings.add(Finding.note(subject, text)));
      drainAdvice(group).ifPresent(text -> findings.add(Finding.note(subject, text)));
    }
    findings.addAll(troubledShards(snapshot.troubledShards()));
    return findings;
  }

  private static Finding checkOwners(ShardGroupView group) {
    String subject = "shards of " + group.group();
    long withoutOwner = count(group, ShardGroupView.Kind.NO_OWNER);
    long withoutStandby = count(group, ShardGroupView.Kind.NO_STANDBY);
    if (withoutOwner > 0) {
      return Finding.bad(
          subject,
          formatCountWithVerb(withoutOwner, group)
              + " no owner. See 'primacy status "
              + group.group()
              + "'");
    }
    return withoutStandby > 0
        ? Finding.note(subject, formatCountWithVerb(withoutStandby, group) + " no live standby")
        : Finding.good(
            subject,
            (group.shards() == 1 ? "the only one has" : "all " + group.shards() + " have")
                + " an owner and a standby");
  }

  private static String formatCountWithVerb(long count, ShardGroupView group) {
    return count + " of " + group.shards() + (count == 1 ? " has" : " have");
  }

  private static long count(ShardGroupView group, ShardGroupView.Kind kind) {
    return group.problems().stream().filter(problem -> problem.kind() == kind).count();
  }

  private static Optional<String> failedCheck(ShardGroupSnapshot group, Candidate member) {
    return ShardMembers.failedChecks(member)
        .map(reason ->
            "a health check fails on %s, which owns %s of them: %s"
                .formatted(member.node(), group.countOwnedBy(member.node()), reason));
  }

  /**
   * Describes the members whose number of shards differs from the plan. This is only worth a note,
   * because it is normal while a new list of named shards is rolled out.
   */
  private static Optional<String> describeShardCountMismatch(ShardGroupSnapshot group) {
    List<String> mismatches =
        group.membersWithOtherCount().stream()
            .map(
                member -> member.node() + " lists " + ShardMembers.shardCount(member).orElseThrow())
            .toList();
    return mismatches.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the plan has %s, but %s. Only shards that all nodes list are sure to run"
                .formatted(group.view().shards(), String.join(", ", mismatches)));
  }

  private static Optional<String> drainAdvice(ShardGroupSnapshot group) {
    return group.troubled().stream()
        .filter(ShardDiagnosis::failsOnOwnerAndStandby)
        .findFirst()
        .map(shard -> {
          List<String> nodes = shard.livingCandidates().stream().sorted().toList();
          boolean hasThird =
              group.availableMembers().stream().anyMatch(member -> !nodes.contains(member.node()));
          return ("%s fails on both its owner and its standby (%s), and no third node tries it."
                  + " Unless it would fail on every node, %sdrain one of them:"
                  + " 'primacy drain %s --reason shards-fail'")
              .formatted(
                  shard.name(),
                  String.join(", ", nodes),
                  hasThird ? "" : "start another node and ",
                  nodes.get(0));
        });
  }

  private static boolean failsOnOwnerAndStandby(ElectionSnapshot shard) {
    FailedWork work = new FailedWork(shard);
    long failed =
        shard.view().candidates().stream().filter(each -> shard.failure(each).isPresent()).count();
    return failed > 1
        && failed == shard.livingCandidates().size()
        && (work.isOutage() || work.crashLoop().isPresent());
  }

  /** Returns the worst findings about the work of shards. */
  static List<Finding> troubledShards(List<ElectionSnapshot> shards) {
    List<Finding> all =
        shards.stream()
            .flatMap(shard -> ElectionDiagnosis.checkWork("shard " + shard.name(), shard).stream())
            .sorted(Comparator.comparing(finding -> finding.verdict() != Verdict.BAD))
            .toList();
    List<Finding> shown = new ArrayList<>(all.subList(0, Math.min(MAX_SHARD_FINDINGS, all.size())));
    if (shown.size() < all.size()) {
      shown.add(
          Finding.note(
              "shards", shards.size() + " in all have failed, or are slow to start or stop"));
    }
    shards.stream()
        .flatMap(shard -> new FailedWork(shard).remedy().stream())
        .findFirst()
        .ifPresent(text -> shown.add(Finding.note("each failed shard", text)));
    return shown;
  }
}
