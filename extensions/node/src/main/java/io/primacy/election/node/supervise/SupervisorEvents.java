package io.primacy.election.node.supervise;

import io.primacy.election.ReapOutcome;
import io.primacy.election.internal.text.Plural;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.console.NodeEvent;
import java.util.List;
import java.util.stream.Collectors;

/** Creates the events of a supervisor, which are printed among those of its node. */
final class SupervisorEvents {

  private SupervisorEvents() {}

  /** The process was started. */
  static NodeEvent supervised(long pid, long supervisor) {
    return NodeEvent.of(
            "supervised", "runs as process " + pid + ", supervised by process " + supervisor)
        .with("pid", pid)
        .with("supervisor", supervisor);
  }

  /** The process sent no heartbeat and is killed. */
  static NodeEvent stalled(long pid, long silentMillis) {
    return NodeEvent.of(
            "stalled",
            "sent no heartbeat for " + silentMillis + " ms and is killed: process " + pid)
        .with("pid", pid)
        .with("silentMillis", silentMillis);
  }

  /** The process was killed and still exists. */
  static NodeEvent stillExists(long pid) {
    return NodeEvent.of(
            "still-exists",
            "was killed but still exists (process "
                + pid
                + "): its session lasts until its lease ends, and no new process is started")
        .with("pid", pid);
  }

  /** The node did not stop its program in time. */
  static NodeEvent programKilled() {
    return NodeEvent.of(
        "program-killed-by-supervisor",
        "has not renewed its lease in time, so its supervisor kills its program");
  }

  /** The process is dead. */
  static NodeEvent died(long pid, int exitCode) {
    return NodeEvent.of("died", "ended with code " + exitCode + " (process " + pid + ")")
        .with("pid", pid)
        .with("exitCode", exitCode);
  }

  /** The child processes of a dead process are killed. */
  static NodeEvent childProcessesKilled(long pid, List<Long> orphans) {
    String pids = orphans.stream().map(String::valueOf).collect(Collectors.joining(" "));
    return NodeEvent.of(
            "child-processes-killed",
            "left child processes when process " + pid + " died; they are killed: " + pids)
        .with("pid", pid)
        .with("orphans", List.copyOf(orphans));
  }

  /** The session of a dead process was closed, or needed no closing. */
  static NodeEvent sessionClosed(long pid, ReapOutcome outcome, long millis) {
    String description =
        switch (outcome) {
          case CLOSED -> "session closed for process " + pid;
          case ANOTHER_RUN -> "session belongs to a later process and stays open";
          default -> "had no open session as process " + pid;
        };
    return NodeEvent.of("session-closed", description + ", " + millis + " ms after it exited")
        .with("pid", pid)
        .with("outcome", Json.enumName(outcome))
        .with("millis", millis);
  }

  /** The session of a dead process could not be closed. */
  static NodeEvent sessionNotClosed(long pid, String reason) {
    return NodeEvent.of(
            "session-not-closed",
            "session of process " + pid + " lasts until its lease ends. " + reason)
        .with("pid", pid)
        .with("reason", reason);
  }

  /** The supervisor cannot read the session of its node. */
  static NodeEvent sessionUnreadable() {
    return NodeEvent.of(
        "session-unreadable",
        "has a supervisor that cannot read its session and is reconnecting; if the node"
            + " dies now, the other nodes wait for its lease");
  }

  /** The supervisor can read the session again. */
  static NodeEvent sessionReadable() {
    return NodeEvent.of("session-readable", "has a supervisor that can read its session again");
  }

  /** The process will be restarted. */
  static NodeEvent restarts(long inMillis) {
    return NodeEvent.of("restarts", "restarts in " + inMillis + " ms").with("inMillis", inMillis);
  }

  /** The process died too often. */
  static NodeEvent notRestarted(int restarts, long withinMillis) {
    return NodeEvent.of(
            "not-restarted",
            "is not restarted: "
                + Plural.of(restarts, "restart")
                + " within "
                + withinMillis / 1000
                + (restarts == 1 ? " s is" : " s are")
                + " the limit (primacy.watchdog.restart)")
        .with("restarts", restarts)
        .with("withinMillis", withinMillis);
  }

  /** The watchdog device of the kernel failed. */
  static NodeEvent deviceFailed(String reason) {
    return NodeEvent.of(
            "device-failed",
            "has no working watchdog device: the kernel may reset this machine. " + reason)
        .with("reason", reason);
  }
}
