package io.primacy.election.node.exec;

import io.primacy.election.Leadership;
import java.time.Duration;

/**
 * How a program's main process has ended without being asked to stop.
 *
 * @param uptime counted from the start of the leadership
 */
record ProgramExit(Leadership leadership, int code, Duration uptime, boolean wasKilled) {

  boolean isSuccess() {
    return code == 0 && !wasKilled;
  }

  /** Whether a process with this exit code has died of SIGINT or SIGTERM. */
  static boolean isStopSignal(int code) {
    return code == 128 + 2 || code == 128 + 15;
  }
}
