package io.primacy.lab.cluster;

import io.primacy.testing.JavaCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Starts Java processes on certain machines: this one, containers, or network namespaces. */
public interface ProcessLauncher extends AutoCloseable {

  /** The IP address of a process for the others. It stays the same when the process restarts. */
  String address(String process);

  /**
   * Starts a Java process. Its standard input stays open as long as this program runs.
   *
   * @param arguments of the {@code java} command
   * @param environment variables to add
   * @param log receives standard error
   * @param output receives each line of standard output
   */
  LaunchedProcess start(
      String name,
      List<String> arguments,
      Map<String, String> environment,
      Path log,
      Consumer<String> output)
      throws IOException;

  /** Releases what the launcher holds. All its processes have ended by then. */
  @Override
  default void close() {}

  /** The {@code java} command that runs this program. */
  static String java() {
    return JavaCommand.jdkTool("java");
  }

  /** Starts a command with the environment, log and output of {@link #start}. */
  static Process start(List<String> command, Map<String, String> environment, Path log)
      throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().putAll(environment);
    return builder.redirectError(ProcessBuilder.Redirect.appendTo(log.toFile())).start();
  }

  /** Starts processes on this machine, on the loopback address. */
  final class Local implements ProcessLauncher {

    @Override
    public String address(String process) {
      return "127.0.0.1";
    }

    @Override
    public LaunchedProcess start(
        String name,
        List<String> arguments,
        Map<String, String> environment,
        Path log,
        Consumer<String> output)
        throws IOException {
      List<String> command = new ArrayList<>(List.of(java()));
      command.addAll(arguments);
      return new LaunchedProcess(ProcessLauncher.start(command, environment, log), output);
    }
  }
}
