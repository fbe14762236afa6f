package io.primacy.election;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Optional;

/**
 * The state of this node's session.
 *
 * @param incarnation the number of the present or last session, 0 before the first
 * @param remaining how long the session lasts without a further renewal; zero unless it is open
 * @param renewals {@link Renewals#NONE} unless the session is open
 * @param detail a readable explanation: what the session waits for, which record cannot be read, or
 *     that another application takes part in an election; may be empty
 * @param refusal why the store rejects this process until someone fixes the cause, for example a
 *     missing permission or a wrong password; empty if it does not
 * @param recovery present if the refusal is only that the store must be recovered first: a short
 *     form of it, without the steps for an operator
 * @param interruptions the interruptions of the renewals of this node and of those that it watches
 * @param lease the lease of the last confirmed renewal; zero unless the session is open. It changes
 *     if the lease is {@linkplain ElectionsConfig.Builder#adaptiveLease adaptive}
 */
public record SessionView(
    State state,
    long incarnation,
    Duration remaining,
    Renewals renewals,
    String detail,
    Optional<String> refusal,
    Optional<String> recovery,
    Interruptions interruptions,
    Duration lease) {

  public SessionView {
    requireNonNull(state, "state");
    requireNonNull(remaining, "remaining");
    requireNonNull(renewals, "renewals");
    requireNonNull(detail, "detail");
    requireNonNull(refusal, "refusal");
    requireNonNull(recovery, "recovery");
    requireNonNull(interruptions, "interruptions");
    requireNonNull(lease, "lease");
  }

  /** Returns whether the {@link #refusal} is only that the store must be recovered first. */
  public boolean awaitsRecovery() {
    return recovery.isPresent();
  }

  /** The states of a session. */
  public enum State {
    /** This node is not a candidate yet. */
    NONE,
    /** Waiting for the store, or until an earlier process of this node is proven gone. */
    OPENING,
    /** Open and renewed regularly. */
    OPEN,
    /** Another process uses this node's name. This process takes over when that one exits. */
    REFUSED,
    /** Closed permanently. */
    CLOSED
  }
}
