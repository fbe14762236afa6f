package io.primacy.lab.cluster;

import java.io.IOException;

/** Keeps a process frozen until it is ended, or until this program dies. */
public final class Suspension {

  /* Also resumes the process when this program is killed and standard input ends therefore. */
  private static final String SUSPEND_UNTIL_END_OF_INPUT =
      "eval \"$0\" || exit 1; echo suspended; read -r never; eval \"$1\"";

  private final Process shell;

  private Suspension(Process shell) {
    this.shell = shell;
  }

  /** Sends SIGSTOP to a child of this program. */
  public static Suspension of(Process child) {
    return begin(child.pid(), "kill -STOP " + child.pid(), "kill -CONT " + child.pid());
  }

  /** Runs the first shell command now, and the second one at the end. */
  static Suspension begin(long pid, String suspend, String resume) {
    try {
      Process shell =
          new ProcessBuilder("/bin/sh", "-c", SUSPEND_UNTIL_END_OF_INPUT, suspend, resume).start();
      if (!"suspended".equals(shell.inputReader().readLine())) {
        throw new ClusterException("Process " + pid + " cannot be suspended.");
      }
      return new Suspension(shell);
    } catch (IOException e) {
      throw new ClusterException("Cannot start /bin/sh: " + e.getMessage() + ".");
    }
  }

  /** Resumes the process. */
  public void end() {
    try {
      shell.getOutputStream().close();
      shell.waitFor();
    } catch (IOException _) {
      shell.destroy();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
