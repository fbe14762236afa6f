package io.primacy.spring.internal.methods;

import io.primacy.spring.LeaderOnly;
import io.primacy.spring.LeadershipEvent;

/**
 * The stages of a leadership, in order. The stage and the caller's {@link Source} determine whether
 * a call of a {@link LeaderOnly} method runs (is <em>admitted</em>), waits or is refused. {@link
 * LeaderSequence} advances the stage, and {@link Gate} enforces the verdict.
 *
 * <p>Calls wait only for the listeners of {@link LeadershipEvent.Granted}, because they can run
 * afterwards. A call that waited during a handover would be refused in the end, and could block a
 * listener of {@link LeadershipEvent.Revoked} that waits for its thread.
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
  CLOSED;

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
    boolean runs =
        switch (source) {
          case OWN -> this != CLOSED;
          case FINISHING -> this == DRAINING || this == SETTLING;
          case MESSAGE -> this == DRAINING || this == REVOKING;
          case OTHER -> this == DRAINING;
          case SCHEDULE, REQUEST, TIMER -> false;
        };
    if (runs || this == OPEN) {
      return Verdict.RUN;
    }
    // These two come again by themselves, and their threads are needed for other work.
    boolean comesAgain = source == Source.SCHEDULE || source == Source.REQUEST;
    return this == STARTING && !comesAgain ? Verdict.WAIT : Verdict.REFUSE;
  }

  /**
   * Returns the source of a call across elections: a method whose election is in this stage calls a
   * {@link LeaderOnly} method of another election.
   */
  Source sourceOfNestedCall() {
    return switch (this) {
      case STARTING, REVOKING, ABORTING, CLOSED -> Source.OWN;
      case DRAINING, SETTLING -> Source.FINISHING;
      case OPEN -> Source.OTHER;
    };
  }
}
