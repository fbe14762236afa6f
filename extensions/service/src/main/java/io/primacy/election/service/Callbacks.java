package io.primacy.election.service;

import io.primacy.election.internal.text.LogWriter;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/** Calls the listeners and extensions of the application, and isolates their failures. */
final class Callbacks {

  /* The logger is named after Lifecycle, because applications may have configured that name. */
  private static final Logger LOG = System.getLogger("io.primacy.election.service.Lifecycle");

  private Callbacks() {}

  /**
   * Runs the call and only logs what it throws, because an exception in application code must not
   * prevent components from being stopped.
   */
  static void runSafely(LogWriter log, Runnable call) {
    try {
      call.run();
    } catch (Exception | Error e) {
      log.write(() ->
          LOG.log(Level.WARNING, "A listener, an extension or a logger threw an exception", e));
    }
  }
}
