package io.primacy.election.service;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/** Calls the listeners, extensions and loggers of the application, and contains their failures. */
final class Callbacks {

  /* Applications may have configured this logger name. */
  private static final Logger LOG = System.getLogger("io.primacy.election.service.Lifecycle");

  private Callbacks() {}

  /**
   * Calls application code, which includes loggers. An exception there must not prevent components
   * from being stopped.
   */
  static void runSafely(Runnable call) {
    try {
      call.run();
    } catch (Exception | Error e) {
      try {
        LOG.log(Level.WARNING, "A listener, an extension or a logger threw an exception", e);
      } catch (Exception | Error again) {
        // The logger itself is failing, so nothing can be reported.
      }
    }
  }
}
