package io.primacy.voters.seeded;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** In term 2, "a" leads and has committed entry 5, which "b" has acknowledged. */
final class InvariantsTest {

  private final Trace trace = new Trace();
  private final Invariants invariants = new Invariants(trace);

  @BeforeEach
  void commit() {
    invariants.votes("b", 2, "a", 4);
    invariants.leads("a", 2, 6);
    invariants.acknowledges("b", 2, 6);
    invariants.holds("a", 2, 5, "x");
  }

  @Test
  void anEntryThatWasNotCommittedMayBeLost() {
    invariants.votes("b", 4, "c", 5);
    invariants.leads("c", 4, 5);
    trace.requireNoViolation();
  }

  @Test
  void aTermHasOneLeader() {
    invariants.leads("c", 2, 6);
    requireViolation("both lead");
  }

  @Test
  void aVoterHasOneVote() {
    invariants.votes("b", 2, "c", 6);
    requireViolation("votes for a and c");
  }

  @Test
  void anEmptiedVoterMayForgetItsOwnFailedCandidacy() {
    invariants.votes("b", 3, "b", 6);
    invariants.emptied("b");
    invariants.votes("b", 3, "c", 6);
    trace.requireNoViolation();
  }

  @Test
  void anEmptiedVoterIsBoundByItsVoteForAnother() {
    invariants.votes("b", 3, "a", 6);
    invariants.emptied("b");
    invariants.votes("b", 3, "c", 6);
    requireViolation("votes for a and c");
  }

  @Test
  void anEmptiedVoterIsBoundByItsOwnCandidacyInATermWithALeader() {
    invariants.votes("b", 3, "b", 6);
    invariants.leads("b", 3, 6);
    invariants.emptied("b");
    invariants.votes("b", 3, "c", 6);
    requireViolation("votes for b and c");
  }

  @Test
  void aTermNeverGoesBack() {
    invariants.emptied("b");
    invariants.started("b");
    invariants.acknowledges("b", 1, 1);
    requireViolation("went back");
  }

  @Test
  void aCommittedEntryNeverChanges() {
    invariants.holds("c", 3, 5, "y");
    requireViolation("was committed as x");
  }

  @Test
  void aLaterLeaderWithoutACommittedEntryIsDetected() {
    invariants.leads("c", 3, 4);
    requireViolation("without the committed entry 5");
  }

  @Test
  void aFollowerThatVotesWithoutAnAcknowledgedEntryIsDetected() {
    invariants.votes("b", 3, "c", 4);
    requireViolation("votes without entry 5");
  }

  @Test
  void aLeaderThatVotesWithoutACommittedEntryIsDetected() {
    invariants.votes("a", 3, "c", 4);
    requireViolation("votes without entry 5");
  }

  private void requireViolation(String text) {
    assertThatThrownBy(trace::requireNoViolation).hasMessageContaining(text);
  }
}
