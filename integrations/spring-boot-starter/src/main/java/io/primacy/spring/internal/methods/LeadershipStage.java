package io.primacy.spring.internal.methods;

import io.primacy.spring.LeaderOnly;
import io.primacy.spring.LeadershipEvent;

/**
 * The stages of a leadership, in order. The stage and the caller's {@link Source} determine whether
 * a call of a {@link LeaderOnly} method runs (is <em>admitted</em>), waits or is refused. {@link
 * LeaderSequence} advances the stage, and {@link Gate} enforces the verdict.
 *
 * <p>While the listeners of a {@link LeadershipEvent} run, a call from an unknown thread waits,
 * because no other choice is safe. If the thread works for a listener, skipping the call would lose
 * its work item. If the thread is a polling loop, throwing would end the loop, and running the call
 * would expose half-loaded state.
 */
enum LeadershipStage {

  /** The listeners of {@link LeadershipEvent.Granted} are running. */
  STARTING,

  OPEN,

  /** The work that began before the handover is finishing. */
  DRAINING,

  /** The calls that were admitted while draining are finishing. */
  SETTLING,

  /** The listeners of {@link LeadershipEvent.Revoked} are running. */
  REVOKING,

  /**
   * Replaces {@link #DRAINING}, {@link #SETTLING} and {@link #REVOKING} after a start that failed
   * or was cancelled.
   */
  ABORTING,

  /** Any work that the event listeners have left running is finishing. */
  CLOSED,

  /** All work has ended, and this instance is a standby again. */
  ENDED;

  /** Where a call comes from. */
  enum Source {
    /**
     * A {@link LeadershipEvent} listener, work that it has started, or the continuation of an
     * admitted call. The listeners of all elections count, or else two listeners could deadlock.
     */
    OWN,
    /** A method of another election, whose handover is waiting for it. */
    FINISHING,
    /** A {@code @Scheduled} method, or another run that Primacy schedules. */
    SCHEDULE,
    /** The first call of an HTTP request. */
    REQUEST,
    /** A periodic task that was scheduled in code, perhaps by a listener or a job. */
    TIMER,
    /** A JMS or Kafka container, which may deliver until an event listener stops it. */
    MESSAGE,
    /** Anything else, which may be part of work that is already running. */
    OTHER
  }

  enum Verdict {
    RUN,
    WAIT,
    REFUSE
  }

  Verdict verdictOn(Source source) {
    if (this == OPEN || this == ENDED) {
      return this == OPEN ? Verdict.RUN : Verdict.REFUSE;
    }
    return switch (source) {
      case OWN -> this == CLOSED ? Verdict.REFUSE : Verdict.RUN;
      case FINISHING -> this == DRAINING || this == SETTLING ? Verdict.RUN : Verdict.WAIT;
      case SCHEDULE, REQUEST -> Verdict.REFUSE;
      case TIMER ->
          switch (this) {
            case STARTING, DRAINING, SETTLING -> Verdict.WAIT;
            default -> Verdict.REFUSE; // A listener may be waiting for the timer to stop.
          };
      case MESSAGE ->
          switch (this) {
            case DRAINING, REVOKING -> Verdict.RUN;
            case STARTING, SETTLING -> Verdict.WAIT;
            default -> Verdict.REFUSE;
          };
      case OTHER -> this == DRAINING ? Verdict.RUN : Verdict.WAIT;
    };
  }

  /**
   * Returns the source of a call across elections: a method whose election is in this stage calls a
   * {@link LeaderOnly} method of another election.
   */
  Source sourceOfNestedCall() {
    return switch (this) {
      case STARTING, REVOKING, ABORTING, CLOSED -> Source.OWN;
      case DRAINING, SETTLING -> Source.FINISHING;
      case OPEN, ENDED -> Source.OTHER;
    };
  }
}
