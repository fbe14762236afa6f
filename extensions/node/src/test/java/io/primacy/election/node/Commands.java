package io.primacy.election.node;

import io.primacy.testing.JavaCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine;

/** Commands as a shell would give them, inside this process. */
public final class Commands {

  private Commands() {}

  /** What came of one. */
  public record Answer(int code, String out, String err) {}

  public static Answer run(String... arguments) {
    return run(Main.commandLine(arguments), arguments);
  }

  /** The command in a JVM of its own, for tests of its log or its child processes. */
  static JavaCommand process(String... options) {
    return process(Main.class, options);
  }

  static JavaCommand process(Class<?> mainClass, String... options) {
    JavaCommand java =
        JavaCommand.of(mainClass)
            .options("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
            .options("--enable-native-access=ALL-UNNAMED")
            .options(options);
    String backends = System.getProperty("primacy.backends");
    return backends == null ? java : java.options("-Dprimacy.backends=" + backends);
  }

  /** Waits for a process whose standard output fits into a pipe. */
  static Answer answerOf(Process process) throws IOException, InterruptedException {
    String err = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
    String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Answer(process.waitFor(), out, err);
  }

  /** Executes another command line than the node's. */
  public static Answer run(CommandLine command, String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    command
        .setOut(new PrintWriter(out))
        .setErr(new PrintWriter(err))
        .setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF));
    int code = command.execute(arguments);
    return new Answer(code, out.toString(), err.toString());
  }
}
