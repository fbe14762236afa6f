package io.primacy.election.service;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/** Halts the JVM because a component did not stop in time. */
@FunctionalInterface
interface Halt {

  /** The exit code if a component does not stop. */
  int EXIT_CODE = 76;

  /** How long the halt waits for its log message. */
  int REPORT_MILLIS = 100;

  void now(String why);

  /**
   * Halts without running shutdown hooks, because a hook might wait for the stuck component. A
   * supervisor then closes the session; without one, the session expires with its lease.
   */
  static void process(String why) {
    Thread report =
        ServiceThreads.daemon(
            "halt",
            () -> {
              Logger log = System.getLogger("io.primacy.election.service.ComponentRunner$Halt");
              log.log(Level.ERROR, "This process ends now (lifecycle.when-stuck = halt): {0}", why);
              System.out.flush();
              System.err.flush();
            });
    try {
      report.start();
      report.join(REPORT_MILLIS); // Logging blocks if nobody reads the output.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      Runtime.getRuntime().halt(EXIT_CODE);
    }
  }
}
