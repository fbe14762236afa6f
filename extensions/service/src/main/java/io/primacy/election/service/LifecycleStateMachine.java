package io.primacy.election.service;

import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.FencingToken;
import io.primacy.election.SessionView;
import io.primacy.election.service.LifecycleStateMachine.Input.Outlook;
import java.util.Optional;

/**
 * The rules for the {@linkplain LifecycleState.Phase phases} of the work in one election.
 * Immutable: {@link #on} returns the next state.
 *
 * @param token the fencing token of the last leadership, 0 before the first
 * @param held whether that leadership is still held
 * @param started whether all components have started
 * @param ending whether the components are stopping
 * @param failed whether a component has failed, until the backoff that follows is over
 * @param backsOff whether the store has shown, since that failure, that this node may not lead
 * @param stuck how many components did not return in time and still have not, of all leaderships
 * @param mayLead whether the store last showed that this node may lead but does not
 */
record LifecycleStateMachine(
    long token,
    boolean held,
    boolean started,
    boolean ending,
    boolean failed,
    boolean backsOff,
    int stuck,
    boolean mayLead) {

  static final LifecycleStateMachine INITIAL =
      new LifecycleStateMachine(
          0,
          /* held= */ false,
          /* started= */ false,
          /* ending= */ false,
          /* failed= */ false,
          /* backsOff= */ false,
          0,
          /* mayLead= */ false);

  LifecycleState.Phase phase() {
    if (failed || stuck > 0) {
      return LifecycleState.Phase.FAILED;
    }
    if (held) {
      return ending
          ? LifecycleState.Phase.DRAINING
          : started ? LifecycleState.Phase.ACTIVE : LifecycleState.Phase.ACTIVATING;
    }
    // A node cannot start to lead while its components are still stopping.
    return mayLead && !ending ? LifecycleState.Phase.STANDBY : LifecycleState.Phase.PASSIVE;
  }

  LifecycleStateMachine on(Input input) {
    return switch (input) {
      case Input.Seen seen -> onView(seen);
      case Input.Stuck _ -> withStuck(stuck + 1);
      case Input.Freed _ -> withStuck(Math.max(0, stuck - 1));
      case Input.Elected elected -> elected.token() > token ? onElected(elected.token()) : this;
      case Input.OfLeadership other when other.token() != token -> this;
      case Input.Started _ -> onStarted();
      case Input.Asked _ -> beginToStop(/* nowFailed= */ false);
      case Input.StartFailed _ -> beginToStop(/* nowFailed= */ true);
      case Input.Over _ ->
          held ? with(/* nowHeld= */ false, started, /* nowEnding= */ true, failed) : this;
      case Input.Stopped _ ->
          with(/* nowHeld= */ false, /* nowStarted= */ false, /* nowEnding= */ false, failed);
    };
  }

  private LifecycleStateMachine onElected(long newToken) {
    return new LifecycleStateMachine(
        newToken,
        /* held= */ true,
        /* started= */ false,
        /* ending= */ false,
        /* failed= */ false,
        /* backsOff= */ false,
        stuck,
        /* mayLead= */ false);
  }

  private LifecycleStateMachine onStarted() {
    return held && !ending
        ? with(
            /* nowHeld= */ true,
            /* nowStarted= */ true,
            /* nowEnding= */ false,
            /* nowFailed= */ false)
        : this;
  }

  private LifecycleStateMachine beginToStop(boolean nowFailed) {
    return held && !ending
        ? with(/* nowHeld= */ true, started, /* nowEnding= */ true, nowFailed)
        : this;
  }

  /*
   * Applies a view of the election, unless it predates the last leadership. The FAILED phase lasts
   * until the store has shown first that this node is backing off, and then that it may lead again.
   */
  private LifecycleStateMachine onView(Input.Seen seen) {
    if (seen.token() < token) {
      return this;
    }
    // The view can show the leadership before the contender is called. Until then the phase is
    // STANDBY.
    boolean nowMayLead =
        seen.outlook() == Outlook.MAY_LEAD || (mayLead && seen.outlook() == Outlook.LEADS);
    boolean failedAndNotLeading = failed && !held;
    boolean backoffEnded = failedAndNotLeading && backsOff && seen.outlook() == Outlook.MAY_LEAD;
    boolean backoffBegan = failedAndNotLeading && seen.outlook() == Outlook.MAY_NOT_LEAD;
    return new LifecycleStateMachine(
        token,
        held,
        started,
        ending,
        failed && !backoffEnded,
        backsOff || backoffBegan,
        stuck,
        nowMayLead);
  }

  private LifecycleStateMachine with(
      boolean nowHeld, boolean nowStarted, boolean nowEnding, boolean nowFailed) {
    return new LifecycleStateMachine(
        token, nowHeld, nowStarted, nowEnding, nowFailed, backsOff, stuck, mayLead);
  }

  private LifecycleStateMachine withStuck(int count) {
    return new LifecycleStateMachine(
        token, held, started, ending, failed, backsOff, count, mayLead);
  }

  /** An event that can change the phase. */
  sealed interface Input {

    /** The reason, for display. */
    String reason();

    /** An event of one leadership. Ignored if it belongs to another one. */
    sealed interface OfLeadership extends Input {
      long token();
    }

    /** This node leads. */
    record Elected(long token, String reason) implements OfLeadership {}

    /** All components have started. */
    record Started(long token, String reason) implements OfLeadership {}

    /** A component failed to start, or has died. */
    record StartFailed(long token, String reason) implements OfLeadership {}

    /** The node was asked to hand over. It still leads. */
    record Asked(long token, String reason) implements OfLeadership {}

    /** The leadership is over, even if components still run. */
    record Over(long token, String reason) implements OfLeadership {}

    /** All components have stopped, except those that are stuck. */
    record Stopped(long token, String reason) implements OfLeadership {}

    /** A component did not return within its limit. */
    record Stuck(String reason) implements Input {}

    /** A component that was stuck has returned. */
    record Freed(String reason) implements Input {}

    /**
     * The store returned a new view of the election.
     *
     * @param token the fencing token in that view, or {@code Long.MAX_VALUE} if there is none, so
     *     that the input is never ignored as outdated
     */
    record Seen(long token, Outlook outlook, String reason) implements Input {}

    /** What a view of the election says about this node's chance to lead. */
    enum Outlook {
      LEADS,
      MAY_LEAD,
      MAY_NOT_LEAD
    }
  }

  /** Derives the outlook of a node from its session and a view of the election. */
  static final class Observation {

    private Observation() {}

    static LifecycleStateMachine.Input.Seen of(
        String node, SessionView session, Optional<ElectionView> view) {
      if (session.state() != SessionView.State.OPEN || view.isEmpty()) {
        // Without a session this node is not a candidate, whatever the last view shows.
        return new LifecycleStateMachine.Input.Seen(
            Long.MAX_VALUE, Outlook.MAY_NOT_LEAD, describeSession(session));
      }
      return of(node, session.incarnation(), view.get());
    }

    private static LifecycleStateMachine.Input.Seen of(
        String node, long incarnation, ElectionView view) {
      long token = view.token().map(FencingToken::value).orElse(Long.MAX_VALUE);
      // The record may still list an earlier run of this node.
      Optional<Candidate> localCandidate =
          view.candidate(node).filter(candidate -> candidate.incarnation() == incarnation);
      if (localCandidate.isEmpty()) {
        return new LifecycleStateMachine.Input.Seen(token, Outlook.MAY_NOT_LEAD, "not a candidate");
      }
      if (view.leader()
          .filter(leader -> leader.node().equals(node) && leader.incarnation() == incarnation)
          .isPresent()) {
        return new LifecycleStateMachine.Input.Seen(token, Outlook.LEADS, "leads");
      }
      if (view.mayLead(localCandidate.get())) {
        String leader = view.leader().map(ElectionView.Holder::node).orElse("nobody");
        return new LifecycleStateMachine.Input.Seen(token, Outlook.MAY_LEAD, leader + " leads");
      }
      String restriction = Restriction.describeDrain(view, node).orElse("not eligible");
      return new LifecycleStateMachine.Input.Seen(token, Outlook.MAY_NOT_LEAD, restriction);
    }

    private static String describeSession(SessionView session) {
      return switch (session.state()) {
        case NONE -> "not a candidate";
        case OPENING, OPEN -> "waits for the store";
        case REFUSED -> "refused: " + session.detail();
        case CLOSED -> "closed";
      };
    }
  }
}
