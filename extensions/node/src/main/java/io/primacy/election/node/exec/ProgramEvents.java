package io.primacy.election.node.exec;

import io.primacy.election.node.console.NodeEvent;

/**
 * Creates the events of the program that the leader runs. Each factory's comment states what its
 * event reports.
 */
public final class ProgramEvents {

  private ProgramEvents() {}

  /** The program was started. */
  public static NodeEvent started(String election, long token, long pid) {
    return NodeEvent.of(
            "program-started",
            "started the program of " + election + " with token " + token + ": process " + pid)
        .with("election", election)
        .with("token", token)
        .with("pid", pid);
  }

  /** The program accepts work. */
  public static NodeEvent ready(String election, long token, long afterMillis) {
    return NodeEvent.of(
            "program-ready",
            "the program of " + election + " is ready after " + afterMillis + " ms")
        .with("election", election)
        .with("token", token)
        .with("afterMillis", afterMillis);
  }

  /** The program and all processes that it started have ended. */
  public static NodeEvent ended(String election, long token, int exitCode) {
    return NodeEvent.of(
            "program-ended", "the program of " + election + " has ended with exit code " + exitCode)
        .with("election", election)
        .with("token", token)
        .with("exitCode", exitCode);
  }

  /** The program was asked to stop. The node leads until the program has exited. */
  public static NodeEvent stopping(String election, long token, long drainLimitMillis) {
    return NodeEvent.of(
            "program-stopping",
            "is stopping the program of "
                + election
                + ", and leads until it has exited; it is killed after "
                + drainLimitMillis
                + " ms")
        .with("election", election)
        .with("token", token)
        .with("limitMillis", drainLimitMillis);
  }

  /**
   * The stop mode {@code together} aborts the remaining processes of a program that exited with 0,
   * so the exit code does not show that work was cut off.
   */
  static NodeEvent pipelineAborted(String election, long token) {
    return NodeEvent.of(
            "program-pipeline-aborted",
            "aborts the remaining processes of "
                + election
                + ", although its program exited with 0. To let them finish instead, set"
                + " primacy.exec.stop-mode = in-order")
        .with("election", election)
        .with("token", token);
  }

  /** The program has exited by itself, and is not meant to run only once. */
  public static NodeEvent restarts(String election, long token, long delayMillis) {
    return NodeEvent.of(
            "program-restarts",
            "the program of "
                + election
                + " will be started again, on another node at once or here in "
                + delayMillis
                + " ms. To run it only once, use 'exec --once'")
        .with("election", election)
        .with("token", token)
        .with("inMillis", delayMillis);
  }

  /** The run is skipped, because another process holds the election or has just held it. */
  static NodeEvent skipped(String election, String holder) {
    return NodeEvent.of(
            "program-skipped",
            "skips this run, because "
                + holder
                + " has held "
                + election
                + " since this command started")
        .with("election", election)
        .with("holder", holder);
  }

  /** The program did not run, because the wait for the leadership failed. */
  static NodeEvent notRun(String election, String reason) {
    return NodeEvent.of("program-not-run", "did not run the program of " + election + ". " + reason)
        .with("election", election)
        .with("reason", reason);
  }

  /** The program does not get the secrets in these variables. */
  static NodeEvent secretsWithheld(String election, String variables) {
    return NodeEvent.of(
            "program-secrets-withheld",
            "withholds the store's secrets from the program of "
                + election
                + ": "
                + variables
                + ". If the program needs them, give it variables of its own, or set"
                + " primacy.exec.pass-secrets = true")
        .with("election", election)
        .with("variables", variables);
  }

  /** The program is killed. */
  public static NodeEvent killed(String election, long token, String reason) {
    return NodeEvent.of("program-killed", "kills the program of " + election + ": " + reason)
        .with("election", election)
        .with("token", token)
        .with("reason", reason);
  }

  /**
   * The program ended without its stop command. Anything that only this command removes, such as an
   * address, may therefore be active on two machines.
   */
  public static NodeEvent stopCommandSkipped() {
    return NodeEvent.of(
        "program-stop-command-skipped",
        "WARNING: the program has ended without primacy.exec.stop-command, which runs only in an"
            + " orderly stop. A service, container or address that only this command removes is"
            + " still active here. See docs/start/exec.md");
  }

  /** The output of the program cannot be written. Reported once for each program. */
  public static NodeEvent outputLost(String election, long token, String reason) {
    return NodeEvent.of(
            "program-output-lost",
            "cannot write the output of the program of "
                + election
                + ": "
                + reason
                + ". The program continues, and the last 1 MB is printed when that is possible again")
        .with("election", election)
        .with("token", token)
        .with("reason", reason);
  }

  /** The program was killed, but some of its processes still exist. */
  public static NodeEvent stillExists(String node) {
    return NodeEvent.of(
            "program-still-exists",
            "cannot kill its program, which is stuck in the kernel or runs as another user. No other"
                + " node can lead while this one renews its session. Kill it as root, or restart the"
                + " machine")
        .with("node", node);
  }

  /** The program has no control group. */
  public static NodeEvent withoutCgroup(String reason) {
    return NodeEvent.of(
            "no-cgroup",
            "runs its program without a control group ("
                + reason
                + "): a process of the program that this node may not see or kill can outlive the"
                + " leadership. See docs/start/exec.md")
        .with("reason", reason);
  }
}
