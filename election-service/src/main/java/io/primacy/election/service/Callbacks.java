package io.primacy.election.service;

import io.primacy.election.internal.LogWriter;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/** Calls the listeners and extensions of the application, and contains their failures. */
final class Callbacks {

  /* Applications may have configured this logger name. */
  private static final Logger LOG = System.getLogger("io.primacy.election.service.Lifecycle");

  private Callbacks() {}

  /** An exception in application code must not prevent components from being stopped. */
  static void runSafely(LogWriter log, Runnable call) {
    try {
      call.run();
    } catch (Exception | Error e) {
      log.write(
          () ->
              LOG.log(Level.WARNING, "A listener, an extension or a logger threw an exception", e));
    }
  }
}
