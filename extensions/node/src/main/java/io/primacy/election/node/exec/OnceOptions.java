package io.primacy.election.node.exec;

import java.time.Duration;
import java.util.Optional;

/**
 * The options of {@code exec --once}.
 *
 * @param noWait whether to skip the run if another process holds the election
 * @param timeout the longest wait for the leadership
 * @param minHold the shortest time from the program's start until the leadership is released
 * @param conflictCode replaces the exit codes of a skipped run and of a timeout
 * @param startedAt when the command started, on the wall clock in milliseconds
 */
public record OnceOptions(
    boolean noWait,
    Optional<Duration> timeout,
    Duration minHold,
    Optional<Integer> conflictCode,
    long startedAt) {

  /**
   * Returns whether the node also waits for child processes that outlive the program. A user who
   * passes {@code --no-wait}, {@code --timeout} or {@code --min-hold} is assumed to be replacing
   * {@code flock}, which holds its lock until all children have ended.
   */
  boolean waitsForChildren() {
    return limitsWait() || !minHold.isZero();
  }

  boolean limitsWait() {
    return noWait || timeout.isPresent();
  }
}
