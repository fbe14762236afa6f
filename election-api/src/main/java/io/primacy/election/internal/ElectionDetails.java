package io.primacy.election.internal;

import io.primacy.election.Actor;
import io.primacy.election.ElectionView;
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
 */
public record ElectionDetails(
    ElectionView view,
    Optional<WorkState> work,
    Map<String, CoolDown> coolDowns,
    Optional<Actor> retiredBy,
    boolean onDemand,
    boolean used,
    OptionalLong finished) {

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
        OptionalLong.empty());
  }

  /**
   * A time for which a node has made itself ineligible.
   *
   * @param afterFailure whether its work failed to start; otherwise it has stepped down
   * @param until on the wall clock of that node
   */
  public record CoolDown(boolean afterFailure, long until) {}
}
