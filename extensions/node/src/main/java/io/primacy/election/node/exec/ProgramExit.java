package io.primacy.election.node.exec;

import io.primacy.election.Leadership;
import java.time.Duration;
import java.util.Optional;

/**
 * How a program's main process has ended without being asked to stop.
 *
 * @param uptime the time since the start of the leadership
 * @param hangReason the failure of the liveness check, if the program was killed for that reason
 */
record ProgramExit(
    Leadership leadership,
    int code,
    Duration uptime,
    boolean wasKilled,
    Optional<String> hangReason) {

  boolean isSuccess() {
    return code == 0 && !wasKilled;
  }

  /** Returns whether a process with this exit code has died of SIGINT or SIGTERM. */
  static boolean isStopSignal(int code) {
    return code == 128 + 2 || code == 128 + 15;
  }
}
