package io.primacy.election.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Directives;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.ElectionView.Holder;
import io.primacy.election.FencingToken;
import io.primacy.election.Interruptions;
import io.primacy.election.Renewals;
import io.primacy.election.SessionView;
import io.primacy.election.service.LifecycleStateMachine.Input.Outlook;
import io.primacy.election.service.LifecycleStateMachine.Input.Seen;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests what a node in its third run concludes about itself from a view of the election. */
class ObservationTest {

  private static final SessionView OPEN = session(SessionView.State.OPEN, "");

  @Test
  void aCandidateThatIsEligibleMayLead() {
    assertEquals(
        new Seen(7, Outlook.MAY_LEAD, "n2 leads"),
        LifecycleStateMachine.Observation.of(
            "n1", OPEN, view(Optional.of(new Holder("n2", 1)), candidate(3, true))));
    assertEquals(
        new Seen(7, Outlook.MAY_LEAD, "nobody leads"),
        LifecycleStateMachine.Observation.of(
            "n1", OPEN, view(Optional.empty(), candidate(3, true))));
  }

  @Test
  void theNodeThatTheRecordNamesLeads() {
    assertEquals(
        new Seen(7, Outlook.LEADS, "leads"),
        LifecycleStateMachine.Observation.of(
            "n1", OPEN, view(Optional.of(new Holder("n1", 3)), candidate(3, true))));
  }

  @Test
  void anEarlierRunOfTheNodeCountsForNothing() {
    assertEquals(
        new Seen(7, Outlook.MAY_NOT_LEAD, "not a candidate"),
        LifecycleStateMachine.Observation.of(
            "n1", OPEN, view(Optional.of(new Holder("n1", 2)), candidate(2, true))));
    assertEquals(
        new Seen(7, Outlook.MAY_LEAD, "n1 leads"),
        LifecycleStateMachine.Observation.of(
            "n1", OPEN, view(Optional.of(new Holder("n1", 2)), candidate(3, true))));
  }

  @Test
  void anIneligibleCandidateMayNotLead() {
    assertEquals(
        new Seen(7, Outlook.MAY_NOT_LEAD, "not eligible"),
        LifecycleStateMachine.Observation.of(
            "n1", OPEN, view(Optional.empty(), candidate(3, false))));
  }

  @Test
  void theViewIsIgnoredWithoutASession() {
    Optional<ElectionView> view = view(Optional.empty(), candidate(3, true));
    assertEquals(
        new Seen(Long.MAX_VALUE, Outlook.MAY_NOT_LEAD, "waits for the store"),
        LifecycleStateMachine.Observation.of("n1", session(SessionView.State.OPENING, "x"), view));
    assertEquals(
        new Seen(Long.MAX_VALUE, Outlook.MAY_NOT_LEAD, "refused: runs twice"),
        LifecycleStateMachine.Observation.of(
            "n1", session(SessionView.State.REFUSED, "runs twice"), view));
    assertEquals(
        new Seen(Long.MAX_VALUE, Outlook.MAY_NOT_LEAD, "waits for the store"),
        LifecycleStateMachine.Observation.of("n1", OPEN, Optional.empty()));
  }

  private static SessionView session(SessionView.State state, String detail) {
    return new SessionView(
        state,
        3,
        Duration.ofSeconds(1),
        Renewals.NONE,
        detail,
        Optional.empty(),
        Optional.empty(),
        Interruptions.NONE,
        Duration.ZERO);
  }

  private static Candidate candidate(long incarnation, boolean eligible) {
    return new Candidate("n1", incarnation, 0, eligible, 1, Map.of());
  }

  private static Optional<ElectionView> view(Optional<Holder> leader, Candidate own) {
    return Optional.of(
        new ElectionView(
            "ledger",
            true,
            20,
            leader,
            true,
            Optional.of(new FencingToken(7)),
            List.of(own),
            Directives.NONE,
            Optional.empty(),
            List.of(),
            List.of(),
            0));
  }
}
