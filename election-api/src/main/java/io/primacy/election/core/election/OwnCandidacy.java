package io.primacy.election.core.election;

import io.primacy.election.Candidacy;
import io.primacy.election.core.record.ElectionRecord.Candidate;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * This node's candidacy in one election. It keeps the application's choice apart from the
 * adjustment by health checks and priority boosts, so that neither overwrites the other. Confined
 * to the event loop.
 */
final class OwnCandidacy {

  private Optional<Candidacy> chosen = Optional.empty();
  private Optional<Candidacy> confirmed = Optional.empty(); // The last choice that was recorded.
  private @Nullable UnaryOperator<Candidacy> adjustment;
  private Optional<Candidacy> effective = Optional.empty();

  /** Returns the adjusted candidacy, or empty if this node is not a candidate. */
  Optional<Candidacy> get() {
    return effective;
  }

  void choose(Optional<Candidacy> wanted) {
    chosen = wanted;
    effective = adjustment == null ? wanted : wanted.map(adjustment);
  }

  void change(UnaryOperator<Candidacy> change) {
    choose(chosen.map(change));
  }

  boolean isUnconfirmed() {
    return !chosen.equals(confirmed);
  }

  void confirm() {
    confirmed = chosen;
  }

  void withdraw() {
    choose(Optional.empty());
  }

  void adjust(UnaryOperator<Candidacy> next) {
    adjustment = next;
    choose(chosen);
  }

  /**
   * Reverts to the recorded priority and attributes. Otherwise a change that does not fit into the
   * record would block all later writes, such as the removal of a dead candidate.
   *
   * @return whether that has changed anything
   */
  boolean revertTo(Candidate recorded) {
    Optional<Candidacy> before = effective;
    effective =
        effective.map(candidacy ->
            candidacy.withPriority(recorded.priority()).withAttributes(recorded.attributes()));
    // With an adjustment, the record does not show what the application had chosen, so revert to
    // the last confirmed choice.
    (adjustment == null ? effective : confirmed)
        .ifPresent(old ->
            chosen =
                chosen.map(candidacy ->
                    candidacy.withPriority(old.priority()).withAttributes(old.attributes())));
    return !effective.equals(before);
  }
}
