package io.primacy.election.service;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/** Calls the listeners, extensions and loggers of the application, and contains their failures. */
final class Callbacks {

  /* Applications may have configured this logger name. */
  private static final Logger LOG = System.getLogger("io.primacy.election.service.Lifecycle");

  private Callbacks() {}

  /**
   * Reports something to code of the application, which includes its loggers. What that code throws
   * must not keep components from being stopped.
   */
  static void runSafely(Runnable call) {
    try {
      call.run();
    } catch (Exception | Error e) {
      try {
        LOG.log(Level.WARNING, "A listener, an extension or a logger threw", e);
      } catch (Exception | Error again) {
        // The logger is what fails, so nothing can be reported.
      }
    }
  }
}
