package io.primacy.election.service;

import static java.util.Objects.requireNonNull;

import java.time.Instant;
import java.util.Locale;
import java.util.OptionalLong;

/**
 * The state of the work of this node in one election.
 *
 * @param phase the current phase
 * @param token the fencing token of the leadership to which the state belongs; empty without one
 * @param since when the phase began, on the wall clock; for display only
 * @param detail the reason, for display; may be empty
 */
public record LifecycleState(Phase phase, OptionalLong token, Instant since, String detail) {

  public LifecycleState {
    requireNonNull(phase, "phase");
    requireNonNull(token, "token");
    requireNonNull(since, "since");
    requireNonNull(detail, "detail");
  }

  /** The phases of the work in one election. */
  public enum Phase {

    /** This node is not a candidate, or may not lead now. */
    PASSIVE,

    /** This node is a candidate and does not lead. */
    STANDBY,

    /** This node leads, and its components are starting. */
    ACTIVATING,

    /** This node leads, and its components have started. */
    ACTIVE,

    /** The components are stopping. */
    DRAINING,

    /** A component did not start, has died, or does not stop. */
    FAILED;

    /** Returns the name of this phase in JSON and in metrics. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
