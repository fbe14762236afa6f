package io.primacy.election.node.operate;

import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.internal.admin.ElectionDetails.LeadersFailback;
import io.primacy.election.internal.admin.WorkFailure;
import io.primacy.election.internal.admin.WorkState;
import io.primacy.election.service.internal.ElectionSnapshot;
import io.primacy.election.service.internal.LeaderState;
import java.util.Optional;

/**
 * Explains why a candidate that outranks the leader is still a standby. Failback, if enabled, waits
 * until the candidate has been eligible for a configured time, the <em>hold-off</em>.
 */
final class PendingFailback {

  private PendingFailback() {}

  /**
   * Returns the explanation. Returns empty if no candidate outranks the leader, or if a pause, a
   * drain or a failed health check already explains why it does not lead.
   */
  static Optional<String> explain(ElectionSnapshot election) {
    ElectionView view = election.view();
    Optional<Candidate> leader = view.leader().flatMap(holder -> view.candidate(holder.node()));
    if (leader.isEmpty()
        || election.succession().leader() != LeaderState.LEADS
        || election.details().onDemand()) {
      return Optional.empty();
    }
    String name = leader.get().node();
    return election.succession().successors().stream()
        .findFirst()
        .filter(best -> rank(view, best) > rank(view, leader.get()))
        .map(best ->
            "%s ranks above %s, but is a standby%s"
                .formatted(best.node(), name, reason(election, best, name)));
  }

  private static String reason(ElectionSnapshot election, Candidate better, String leader) {
    boolean hasFailed = election.failure(better).filter(WorkFailure::delaysFailback).isPresent();
    if (election.details().failback().isEmpty()) {
      return ". Only the leader's failback setting counts, and " + leader + " does not publish it";
    }
    LeadersFailback failback = election.details().failback().get();
    if (!failback.policy().isWanted()) {
      return ", because "
          + leader
          + " has no failback, and only the leader's setting counts."
          + " To change that, set primacy.elections[].failback.hold-off on every node";
    }
    if (hasFailed) {
      return ", because failback waits after its work has failed";
    }
    if (!failback.limitedFor().isZero()) {
      return " for another %s, because failback has reached its hourly limit (primacy.elections[].failback.moves-per-hour = %d)"
          .formatted(Texts.duration(failback.limitedFor()), failback.policy().movesPerHour());
    }
    return " until it has been eligible for the failback's hold-off of "
        + Texts.duration(failback.policy().holdOff())
        + (election.work().equals(Optional.of(WorkState.STARTING))
            ? ". After an operator's request, that begins when the leader's work is active"
            : "");
  }

  private static int rank(ElectionView view, Candidate candidate) {
    return view.directives().rank(candidate.node(), candidate.priority());
  }
}
