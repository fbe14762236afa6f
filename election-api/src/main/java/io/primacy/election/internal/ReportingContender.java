package io.primacy.election.internal;

import io.primacy.election.Contender;

/**
 * A contender that logs its own failures or enforces its own timeouts. The election calls these
 * methods to find out what the contender has already handled.
 */
public interface ReportingContender extends Contender {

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
  default String describeWork() {
    return "the contender " + getClass().getName();
  }

  /** Names the work of any contender, without running the application's code. */
  static String describeWork(Contender contender) {
    return contender instanceof ReportingContender reporting
        ? reporting.describeWork()
        : "the contender " + contender.getClass().getName();
  }

  /**
   * Returns whether the last call of {@code revoked} had to end the work by force at its drain
   * limit.
   */
  default boolean exceededDrainLimit() {
    return false;
  }
}
