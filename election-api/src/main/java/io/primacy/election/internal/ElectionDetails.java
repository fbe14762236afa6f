package io.primacy.election.internal;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.ElectionView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * An election with the notes in its record, which are only for operators.
 *
 * @param work of the recorded leader; empty if it does not publish it
 * @param coolDowns by node
 * @param retiredBy empty once a candidate has joined again
 * @param onDemand whether its candidates join only for one run, as with {@code exec --once}
 * @param used whether it has ever had a candidate
 * @param finished the token of the last single run that succeeded after a requested handover
 * @param failures by node
 * @param failedTokens the last leaderships whose work failed
 * @param failback empty if no candidate outranks the leader, or if it does not publish this
 */
public record ElectionDetails(
    ElectionView view,
    Optional<WorkState> work,
    Map<String, CoolDown> coolDowns,
    Optional<Actor> retiredBy,
    boolean onDemand,
    boolean used,
    OptionalLong finished,
    Map<String, WorkFailure> failures,
    List<Long> failedTokens,
    Optional<LeadersFailback> failback) {

  /** The attribute of a candidate that leaves after one run. */
  public static final String ONCE = "primacy.once";

  /** The attribute that such a candidate adds when its run has succeeded. */
  public static final String SUCCEEDED = "primacy.succeeded";

  /** An election without notes. */
  public static ElectionDetails of(ElectionView view) {
    return new ElectionDetails(
        view,
        Optional.empty(),
        Map.of(),
        Optional.empty(),
        false,
        view.token().isPresent() || !view.candidates().isEmpty(),
        OptionalLong.empty(),
        Map.of(),
        List.of(),
        Optional.empty());
  }

  /** Whether a change of leader ended a leadership whose work had failed. */
  public boolean followsFailure(ElectionView.Transition change) {
    int index = view.transitions().indexOf(change);
    // A release carries the token that ended, and any other change the one that began.
    int ended = change.node().isEmpty() ? index : index - 1;
    return change.from().isPresent()
        && ended >= 0
        && failedTokens.contains(view.transitions().get(ended).token().value());
  }

  /**
   * The leader's failback setting.
   *
   * @param limitedFor how long the hourly limit prevents the next failback; may be zero
   */
  public record LeadersFailback(Failback policy, Duration limitedFor) {}

  /**
   * A time for which a node has made itself ineligible.
   *
   * @param afterFailure whether its work failed; otherwise it has stepped down
   * @param until on the wall clock of that node
   */
  public record CoolDown(boolean afterFailure, long until) {}
}
