package io.primacy.election.service;

import io.primacy.election.EndReason;
import io.primacy.election.internal.admin.WorkReports;

/**
 * What a {@link Lifecycle} starts and stops with the leadership: either a list of components or the
 * application's own contender. Called by one thread at a time.
 */
interface LeaderWork {

  /** Receives the progress of the work, on any thread. */
  interface Reports {

    /** Reports the step that the work is beginning, for display. */
    void progress(String step);

    /** Reports that a component did not return in time. */
    void stuck(String component, String problem);

    /** Reports that a component that was stuck has returned. */
    void freed(String component);
  }

  /**
   * Starts everything, unless the activation is cancelled first.
   *
   * @return a description of what was started
   * @throws Exception if something cannot be started; {@link #stop} is still called, to stop what
   *     did start
   */
  String start(Activation activation, Reports reports) throws Exception;

  /** Stops what was started. */
  void stop(Activation activation, EndReason reason, Reports reports) throws Exception;

  /** Returns what the election may ask about this work, on any thread. */
  WorkReports workReports();
}
