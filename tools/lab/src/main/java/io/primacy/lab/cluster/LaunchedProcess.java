package io.primacy.lab.cluster;

import io.primacy.testing.JavaCommand;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** One run of a process. */
public class LaunchedProcess {

  private static final Duration DUMP_LIMIT = Duration.ofSeconds(20);

  private final Process process;

  /**
   * Passes each line of standard output to a consumer.
   *
   * @param output called on a thread of its own
   */
  public LaunchedProcess(Process process, Consumer<String> output) {
    this.process = process;
    Threads.daemon("output-of-" + process.pid(), () -> read(output)).start();
  }

  private void read(Consumer<String> output) {
    try (BufferedReader reader = process.inputReader()) {
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        output.accept(line);
      }
    } catch (IOException _) {
      // The process was killed; its end is detected elsewhere.
    }
  }

  /** The shell command that suspends the process. */
  String suspendCommand() {
    return "kill -STOP " + pid();
  }

  /** The shell command that resumes the process. */
  String resumeCommand() {
    return "kill -CONT " + pid();
  }

  /** Disconnects the process from the network: packets are dropped without an error. */
  void disconnect() {
    throw new ClusterException("Only a process in a container can be disconnected.");
  }

  void reconnect() {
    throw new ClusterException("Only a process in a container can be reconnected.");
  }

  long pid() {
    return process.pid();
  }

  /** Makes every file write fail. */
  void fillDisk() {
    fillDisk(List.of(), pid());
  }

  /**
   * Makes every file write of one process fail.
   *
   * @param asOwner a command prefix that switches to the process's user
   */
  static void fillDisk(List<String> asOwner, long pid) {
    List<String> command = new ArrayList<>(asOwner);
    command.addAll(List.of("prlimit", "--pid", Long.toString(pid), "--fsize=0:"));
    ThreadLimit.run(command, pid);
  }

  /** Writes a thread dump of the process, or the reason why jstack could not take one. */
  void writeThreads(Path file) throws InterruptedException {
    try {
      Process dump =
          new ProcessBuilder(JavaCommand.jdkTool("jstack"), Long.toString(pid()))
              .redirectErrorStream(true)
              .redirectOutput(file.toFile())
              .start();
      if (!dump.waitFor(DUMP_LIMIT.toSeconds(), TimeUnit.SECONDS)) {
        dump.destroyForcibly();
      }
    } catch (IOException e) {
      System.getLogger(LaunchedProcess.class.getName())
          .log(System.Logger.Level.WARNING, "Cannot take a thread dump: " + e);
    }
  }

  final Stream<ProcessHandle> children() {
    return process.children();
  }

  boolean isAlive() {
    return process.isAlive();
  }

  int exitCode() {
    return process.exitValue();
  }

  /** Writes a line to standard input. Has no effect if the process has ended. */
  void writeLine(String line) {
    new PrintWriter(process.outputWriter(), true).println(line);
  }

  /*
   * Signals go through the handle, because Process.destroy closes the pipes and loses the last
   * lines.
   */

  /** Sends SIGTERM. */
  void terminate() {
    process.toHandle().destroy();
  }

  /** Sends SIGKILL, which also ends a suspended process. */
  void kill() {
    process.toHandle().destroyForcibly();
  }

  /** Sends SIGKILL to the process that this supervisor started, and returns its process id. */
  long killSupervised() {
    ProcessHandle supervised =
        children()
            .findFirst()
            .orElseThrow(
                () -> new ClusterException("Process " + pid() + " has no supervised child."));
    supervised.destroyForcibly();
    return supervised.pid();
  }

  /** Sends SIGKILL to the process and all its descendants. The futures complete when they end. */
  List<CompletableFuture<?>> killTree() {
    List<ProcessHandle> descendants = process.descendants().toList();
    kill(); // The parent goes first, so that it cannot start another child.
    descendants.forEach(ProcessHandle::destroyForcibly);
    List<CompletableFuture<?>> ends = new ArrayList<>(List.of(process.onExit()));
    descendants.forEach(handle -> ends.add(handle.onExit()));
    return ends;
  }

  /** Waits for the end of the process, and returns whether it ended within the limit. */
  boolean awaitEnd(Duration limit) throws InterruptedException {
    return process.waitFor(limit);
  }
}
