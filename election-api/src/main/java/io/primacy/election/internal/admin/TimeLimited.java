package io.primacy.election.internal.admin;

import java.time.Duration;

/**
 * A component in one of Primacy's modules that needs to know its start and stop timeouts, so that
 * it can divide the time among its own steps.
 */
public interface TimeLimited {

  /** Sets the timeout for the next start or stop. Called directly before each of them. */
  void setNextCallTimeout(Duration timeout);

  /**
   * Returns where this module's users configure the timeouts, for messages that would otherwise
   * point to {@code primacy.lifecycle}.
   */
  String sourceOfLimits();

  /**
   * Names the work that is still running, or returns an empty string. Called on the event loop, so
   * it must neither block nor run the application's code.
   */
  default String runningWork() {
    return "";
  }
}
