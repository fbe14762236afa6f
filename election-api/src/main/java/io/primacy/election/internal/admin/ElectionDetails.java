package io.primacy.election.internal.admin;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.ElectionView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state of an election together with its <em>notes</em>: the extra information in its record
 * that is only for operators.
 *
 * @param work the state of the recorded leader's work; empty if the leader does not publish it
 * @param heldUpBy the work that has not stopped in time, and for which the next leader waits
 * @param coolDowns the cool-downs, by node name
 * @param retiredBy who marked the election as unused; empty once a candidate has joined again
 * @param onDemand whether the candidates join only for one run, as with {@code exec --once}
 * @param used whether the election has ever had a candidate
 * @param finished the token of the last on-demand run that succeeded after a handover was requested
 * @param failures the recent failures of the work, by node name
 * @param failedTokens the tokens of the last leaderships whose work failed
 * @param failback the leader's failback setting; empty if no candidate outranks the leader, or if
 *     the leader does not publish the setting
 */
public record ElectionDetails(
    ElectionView view,
    Optional<WorkState> work,
    Optional<String> heldUpBy,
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

  /** The attribute that a {@link #ONCE} candidate adds when its run has succeeded. */
  public static final String SUCCEEDED = "primacy.succeeded";

  /** Returns the details of an election that has no notes. */
  public static ElectionDetails of(ElectionView view) {
    return new ElectionDetails(
        view,
        Optional.empty(),
        Optional.empty(),
        Map.of(),
        Optional.empty(),
        /* onDemand= */ false,
        view.token().isPresent() || !view.candidates().isEmpty(),
        OptionalLong.empty(),
        Map.of(),
        List.of(),
        Optional.empty());
  }

  /** Returns whether a change of leader ended a leadership whose work had failed. */
  public boolean followsFailure(ElectionView.Transition change) {
    int index = view.transitions().indexOf(change);
    // A transition to no leader carries the token of the leadership that ended. Any other
    // transition carries the new token, so the old token is in the transition before it.
    int endedIndex = change.node().isEmpty() ? index : index - 1;
    return change.from().isPresent()
        && endedIndex >= 0
        && failedTokens.contains(view.transitions().get(endedIndex).token().value());
  }

  /**
   * The leader's failback setting.
   *
   * @param limitedFor how long the limit on failbacks per hour prevents the next failback; may be
   *     zero
   */
  public record LeadersFailback(Failback policy, Duration limitedFor) {}

  /**
   * A time for which a node has made itself ineligible.
   *
   * @param afterFailure whether its work failed; otherwise it has stepped down
   * @param until the end of the cool-down, in milliseconds on that node's wall clock
   */
  public record CoolDown(boolean afterFailure, long until) {}
}
