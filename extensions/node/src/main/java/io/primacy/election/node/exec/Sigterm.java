package io.primacy.election.node.exec;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Sends SIGTERM to the processes of one program, and warns once if it cannot. Thread-safe. */
final class Sigterm {

  /*
   * How long to wait before warning. A signal also fails if the process has just exited, which Java
   * notices a little later.
   */
  private static final Duration EXIT_GRACE_PERIOD = Duration.ofMillis(200);

  private final Consumer<String> warnings;
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  Sigterm(Consumer<String> warnings) {
    this.warnings = warnings;
  }

  /**
   * Signals the main process. Unlike a {@link ProcessHandle}, a {@link Process} can tell that it is
   * still running even if {@code /proc} hides it.
   */
  void sendToMain(Process main) {
    try {
      if (!main.toHandle().destroy() && !main.waitFor(EXIT_GRACE_PERIOD)) {
        warn(main.pid());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  void send(ProcessHandle process) {
    if (!process.destroy() && ProcessGroup.isRunning(process)) {
      warn(process.pid());
    }
  }

  /** Reports a running process that cannot be signalled. */
  void warn(long pid) {
    if (!hasWarned.getAndSet(true)) {
      warnings.accept(
          "Cannot send SIGTERM to process "
              + pid
              + " of the program, so it cannot shut down cleanly."
              + " Either it has changed its user and this node lacks CAP_KILL, or"
              + " ProtectProc=invisible hides it. Correct the unit as in docs/start/exec.md.");
    }
  }
}
