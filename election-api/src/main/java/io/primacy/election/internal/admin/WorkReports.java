package io.primacy.election.internal.admin;

import io.primacy.election.Contender;

/**
 * What an election asks about work that logs its own failures or enforces its own timeouts. The
 * reports travel {@linkplain ManagedElection#describe beside the contender}, so that no wrapper of
 * the contender can hide them.
 */
public interface WorkReports {

  /** Returns the reports of a contender that has none. They run none of the application's code. */
  static WorkReports plain(Contender contender) {
    return () -> "the contender " + contender.getClass().getName();
  }

  /** Returns whether the exception that {@code granted} has just thrown is already in the log. */
  default boolean hasLogged(Throwable thrown) {
    return false;
  }

  /** Returns whether the contender times out a start that hangs. Called on the event loop. */
  default boolean hasStartLimit() {
    return false;
  }

  /**
   * Returns whether work is still running that the contender has stopped waiting for. Called on the
   * event loop.
   */
  default boolean hasStuckWork() {
    return false;
  }

  /** Names the work that has not stopped yet, for operators. Called on the event loop. */
  String describeWork();

  /**
   * Returns whether the last call of {@code revoked} had to end the work by force at its drain
   * limit.
   */
  default boolean exceededDrainLimit() {
    return false;
  }
}
