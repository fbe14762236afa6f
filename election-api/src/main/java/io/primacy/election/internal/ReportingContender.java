package io.primacy.election.internal;

import io.primacy.election.Contender;

/** A contender that logs its own failures or enforces its own limits, and tells the election. */
public interface ReportingContender extends Contender {

  /** Whether the exception that {@code granted} has just thrown is already in the log. */
  default boolean hasLogged(Throwable thrown) {
    return false;
  }

  /** Whether it gives up a start that hangs. Called on the event loop. */
  default boolean hasStartLimit() {
    return false;
  }

  /** Whether work that it has stopped waiting for still runs. Called on the event loop. */
  default boolean hasStuckWork() {
    return false;
  }

  /** Whether the last call of {@code revoked} had to end the work by force at its drain limit. */
  default boolean exceededDrainLimit() {
    return false;
  }
}
