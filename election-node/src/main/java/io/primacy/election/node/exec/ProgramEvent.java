package io.primacy.election.node.exec;

import io.primacy.election.node.console.NodeEvent;

/** An event of the program that the leader runs. */
public sealed interface ProgramEvent extends NodeEvent {

  /** The program was started. */
  record Started(String election, long token, long pid) implements ProgramEvent {
    @Override
    public String kind() {
      return "program-started";
    }

    @Override
    public String sentence() {
      return "started the program of " + election + " with token " + token + ": process " + pid;
    }
  }

  /** The program accepts work. */
  record Ready(String election, long token, long afterMillis) implements ProgramEvent {
    @Override
    public String kind() {
      return "program-ready";
    }

    @Override
    public String sentence() {
      return "the program of " + election + " is ready after " + afterMillis + " ms";
    }
  }

  /** The program and all processes that it started have ended. */
  record Ended(String election, long token, int exitCode) implements ProgramEvent {
    @Override
    public String kind() {
      return "program-ended";
    }

    @Override
    public String sentence() {
      return "the program of " + election + " has ended with exit code " + exitCode;
    }
  }

  /** The program was asked to stop. The node leads until it has. */
  record Stopping(String election, long token, long limitMillis) implements ProgramEvent {
    @Override
    public String kind() {
      return "program-stopping";
    }

    @Override
    public String sentence() {
      return "is stopping the program of "
          + election
          + ", and leads until it has exited; it is killed after "
          + limitMillis
          + " ms";
    }
  }

  /** The program has exited by itself, and is not meant to run only once. */
  record Restarts(String election, long token, long inMillis) implements ProgramEvent {
    @Override
    public String kind() {
      return "program-restarts";
    }

    @Override
    public String sentence() {
      return "the program of "
          + election
          + " will be started again, on another node at once or here in "
          + inMillis
          + " ms. To run it only once, use 'exec --once'";
    }
  }

  /** The program is killed. */
  record Killed(String election, long token, String reason) implements ProgramEvent {
    @Override
    public String kind() {
      return "program-killed";
    }

    @Override
    public String sentence() {
      return "kills the program of " + election + ": " + reason;
    }
  }

  /** The output of the program cannot be written. Reported once for each program. */
  record OutputLost(String election, long token, String reason) implements ProgramEvent {
    @Override
    public String kind() {
      return "program-output-lost";
    }

    @Override
    public String sentence() {
      return "cannot write the output of the program of "
          + election
          + ": "
          + reason
          + ". The program continues, and the last 1 MB is printed when that is possible again";
    }
  }

  /** The program was killed, but some of its processes still exist. */
  record StillExists(String node) implements ProgramEvent {
    @Override
    public String kind() {
      return "program-still-exists";
    }

    @Override
    public String sentence() {
      return "cannot end its program, which hangs in the kernel. No other node can lead while this"
          + " one renews its session. Restart the machine";
    }
  }

  /** The program has no control group. */
  record WithoutCgroup(String reason) implements ProgramEvent {
    @Override
    public String kind() {
      return "no-cgroup";
    }

    @Override
    public String sentence() {
      return "runs its program without a control group ("
          + reason
          + "): a process of the program that changes its user can outlive the leadership. See"
          + " docs/start/exec.md";
    }
  }
}
