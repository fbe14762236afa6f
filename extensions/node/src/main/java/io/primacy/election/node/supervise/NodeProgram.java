package io.primacy.election.node.supervise;

import io.primacy.election.internal.stores.Subprocess;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.run.SupervisorConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Starts the node in a new JVM, with this process's class path and its standard input, output and
 * error. The node gets the {@link JvmOptions} of this process without those in {@code
 * PRIMACY_SUPERVISOR_OPTS}, which only keep the supervisor small, and in addition those in {@code
 * PRIMACY_OPTS}.
 */
final class NodeProgram implements ChildProcess.Program {

  private final List<String> arguments;
  private final Map<String, String> environment;

  /**
   * Creates the launcher without starting a process.
   *
   * @param arguments the main class and its command line
   * @param environment variables in addition to those of this process
   */
  NodeProgram(List<String> arguments, Map<String, String> environment) {
    this.arguments = List.copyOf(arguments);
    this.environment = Map.copyOf(environment);
  }

  @Override
  public Process start(Path socket) {
    ProcessBuilder builder = new ProcessBuilder(command(socket)).inheritIO();
    builder.environment().putAll(environment);
    try {
      return Subprocess.start(builder);
    } catch (IOException e) {
      throw new CommandException(
          ExitCode.SOFTWARE, "The node's process cannot be started: " + e.getMessage() + ".");
    }
  }

  private List<String> command(Path socket) {
    List<String> command = new ArrayList<>();
    command.add(javaExecutable());
    command.addAll(
        JvmOptions.without(JvmOptions.ofThisProcess(), optionsFrom("PRIMACY_SUPERVISOR_OPTS")));
    command.addAll(optionsFrom("PRIMACY_OPTS"));
    command.add("-D" + SupervisorConnection.PROPERTY + "=" + socket);
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(arguments);
    return command;
  }

  /**
   * Returns the Java executable. An update may have removed the running JVM's directory, so this
   * falls back to JAVA_HOME and then the PATH, as the launcher script does.
   */
  private static String javaExecutable() {
    return Stream.of(System.getProperty("java.home"), System.getenv().getOrDefault("JAVA_HOME", ""))
        .filter(home -> !home.isEmpty())
        .map(home -> Path.of(home, "bin"))
        .filter(bin -> Files.exists(bin.resolve("java")) || Files.exists(bin.resolve("java.exe")))
        .map(bin -> bin.resolve("java").toString())
        .findFirst()
        .orElse("java");
  }

  static List<String> optionsFrom(String variable) {
    String value = System.getenv(variable);
    return value == null || value.isBlank() ? List.of() : List.of(value.strip().split("\\s+"));
  }
}
