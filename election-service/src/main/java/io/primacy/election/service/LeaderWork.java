package io.primacy.election.service;

import io.primacy.election.EndReason;
import io.primacy.election.internal.ReportingContender;

/** The work of a leader. Called by one thread at a time. */
interface LeaderWork {

  /** Receives the progress of the work, on any thread. */
  interface Reports {

    /** The current step changed. */
    void doing(String what);

    /** A component did not return in time. */
    void stuck(String component, String what);

    /** A component that was stuck has returned. */
    void freed(String component);
  }

  /**
   * Starts everything, unless the activation is cancelled before.
   *
   * @return a description of what was started
   * @throws Exception if something cannot be started; {@link #stop} still stops the rest
   */
  String start(Activation activation, Reports reports) throws Exception;

  /** Stops what was started. */
  void stop(Activation activation, EndReason reason, Reports reports) throws Exception;

  /** See {@link ReportingContender#hasStartLimit}. Any thread may call this. */
  default boolean hasStartLimit() {
    return false;
  }

  /** See {@link ReportingContender#hasStuckWork}. Any thread may call this. */
  default boolean hasStuckWork() {
    return false;
  }

  /** See {@link ReportingContender#exceededDrainLimit}. */
  default boolean exceededDrainLimit() {
    return false;
  }
}
