package io.primacy.election.service;

import io.primacy.election.Elections;
import io.primacy.election.internal.admin.Administration;
import io.primacy.election.internal.admin.Internals;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tells this node's shard groups about failed health checks, so that the planner of each group
 * assigns shards to other members if it can. Only checks that cover all elections count. The node
 * stays eligible in the groups. Thread-safe; no method blocks.
 */
final class ShardHealth {

  private final Optional<Administration> node;
  private final AttributeLimitWarning warning;
  private final Map<String, String> failures = new TreeMap<>(); // Guarded by this.

  ShardHealth(Elections elections) {
    this.node = Internals.find(elections);
    this.warning = new AttributeLimitWarning(elections, "a shard group");
  }

  synchronized void checkFailed(String check, String reason) {
    failures.put(check, reason);
    publish();
  }

  synchronized void checkPassed(String check) {
    failures.remove(check);
    publish();
  }

  private void publish() {
    node.ifPresent(administration -> administration.reportShardHealth(failures.isEmpty()));
    node.ifPresent(administration ->
        administration.adjustShardGroups(
            CandidacyController.healthAttributeAdjustment(failures, warning)));
  }
}
