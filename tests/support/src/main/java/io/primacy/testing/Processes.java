package io.primacy.testing;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Starts, signals and kills the child processes of tests. */
public final class Processes {

  private static final long TIMEOUT_SECONDS = 120; // The machine can be busy.

  private Processes() {}

  /** Starts a command, and appends its output and errors to a file. */
  public static Process start(List<String> command, Path log) throws IOException {
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(Redirect.appendTo(log.toFile()))
        .start();
  }

  /** Runs a command to its end, and throws its output if it fails. */
  public static void run(List<String> command, Path log) throws IOException {
    Process process = start(command, log);
    try {
      if (awaitExit(process) != 0) {
        throw new IOException(
            String.join(" ", command) + " failed:\n" + Files.readString(log).strip());
      }
    } finally {
      process.destroyForcibly();
    }
  }

  /**
   * Sends a signal such as {@code STOP}, for which Java has no API.
   *
   * @throws IOException if the process has ended or the signal is unknown
   */
  public static void signal(String signal, long pid) throws IOException {
    if (!trySignal(signal, pid)) {
      throw new IOException("kill -" + signal + " " + pid + " failed");
    }
  }

  /** Signals processes that may have ended, and returns whether {@code kill} succeeded. */
  public static boolean trySignal(String signal, long... pids) {
    // The shell's built-in, because minimal images have no kill program.
    List<String> command = new ArrayList<>(List.of("sh", "-c", "kill -s \"$0\" \"$@\"", signal));
    for (long pid : pids) {
      command.add(Long.toString(pid));
    }
    try {
      return awaitExit(new ProcessBuilder(command).start()) == 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends SIGKILL, and waits until the process has ended. */
  public static void kill(Process process) {
    awaitExit(process.destroyForcibly());
  }

  /** Halts this JVM when its standard input ends, which it does even if the parent is killed. */
  public static void haltWithParent(int exitCode) {
    Thread watch =
        new Thread(
            () -> {
              try {
                System.in.transferTo(OutputStream.nullOutputStream());
              } catch (IOException _) {
                // A broken pipe means the same.
              }
              Runtime.getRuntime().halt(exitCode);
            },
            "parent-watch");
    watch.setDaemon(true);
    watch.start();
  }

  /* Ignores interrupts, so that a test that has timed out still cleans up. */
  private static int awaitExit(Process process) {
    return process.onExit().orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join().exitValue();
  }
}
