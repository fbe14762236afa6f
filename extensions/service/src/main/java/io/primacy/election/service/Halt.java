package io.primacy.election.service;

import io.primacy.election.internal.stores.DaemonThreads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;

/** Halts the JVM because a component did not stop in time. */
@FunctionalInterface
interface Halt {

  /** The exit code if a component does not stop. */
  int EXIT_CODE = 76;

  /** The time allowed for the last log message even if the leadership has no time left. */
  long MIN_LOG_WAIT_MILLIS = 100;

  /** The longest time allowed for the last log message, since waiting delays the failover. */
  long MAX_LOG_WAIT_MILLIS = 5_000;

  /**
   * Logs the reason, and halts.
   *
   * @param timeLeft how long it is still certain that no other node leads
   */
  void now(String reason, Duration timeLeft);

  /**
   * Returns how long to wait for the last log message, which can be slow on a busy machine: half of
   * the time left, within the bounds above.
   */
  static long waitMillis(Duration timeLeft) {
    return Math.clamp(timeLeft.toMillis() / 2, MIN_LOG_WAIT_MILLIS, MAX_LOG_WAIT_MILLIS);
  }

  /**
   * Halts without running shutdown hooks, because a hook might wait for the stuck component. A
   * supervisor then closes the session; without one, the session expires with its lease.
   */
  static void haltProcess(String reason, Duration timeLeft) {
    try {
      Thread logThread =
          DaemonThreads.create(
              "primacy-halt",
              () -> {
                Logger log = System.getLogger("io.primacy.election.service.ComponentRunner$Halt");
                log.log(
                    Level.ERROR,
                    "This process ends now (lifecycle.when-stuck = halt): {0}",
                    reason);
                System.out.flush();
                System.err.flush();
              });
      logThread.start();
      // The wait is bounded, because logging blocks if nobody reads the output.
      logThread.join(waitMillis(timeLeft));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      Runtime.getRuntime().halt(EXIT_CODE);
    }
  }
}
