package io.primacy.election.node.console;

import io.primacy.election.ConfigurationException;
import io.primacy.election.DamagedRecordException;
import io.primacy.election.internal.text.Secrets;
import io.primacy.election.spi.BackendException;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/**
 * The {@code --json} option that all commands share, with helpers that format errors as text or
 * JSON.
 */
public final class Output {

  @Option(names = "--json", description = "Print JSON, one object on each line, instead of text.")
  private boolean json;

  public boolean json() {
    return json;
  }

  /**
   * Puts untrusted text, such as text from the store, on one line, and replaces characters that
   * control a terminal.
   */
  public static String printable(String text) {
    return text.replaceAll("\\R|\t", " ").replaceAll("[\\p{Cc}\\p{Cf}\\p{Cs}]", "?");
  }

  /**
   * Why a command failed.
   *
   * @param exitCode see {@link ExitCode}
   * @param messages one message for each problem
   */
  public record Failure(int exitCode, List<String> messages) {

    public Failure {
      messages = messages.stream().map(Secrets::redact).toList();
    }

    /**
     * Redacts the command-line arguments that a message quotes. This needs the arguments, because
     * the message alone does not show where a password ends.
     */
    public static String withoutSecrets(String message, List<String> arguments) {
      String text = message;
      for (String argument : arguments) {
        String value = argument.replaceFirst("^--[a-z-]+=", "");
        text = text.replace(value, Secrets.redactValue(value));
      }
      return text;
    }

    /** Explains an exception to the user of the command. */
    public static Failure of(Throwable cause, List<String> arguments) {
      String message = withoutSecrets(String.valueOf(cause.getMessage()), arguments);
      if (cause instanceof CommandException e) {
        return new Failure(e.exitCode(), List.of(message));
      }
      if (cause instanceof ConfigurationException e) {
        return new Failure(
            ExitCode.CONFIGURATION,
            e.problems().stream().map(problem -> withoutSecrets(problem, arguments)).toList());
      }
      if (cause instanceof BackendException) {
        return new Failure(ExitCode.CONFIGURATION, List.of(message));
      }
      if (cause instanceof DamagedRecordException) {
        return new Failure(ExitCode.NO, List.of(message));
      }
      StackTraceElement[] trace = cause.getStackTrace();
      String place = trace.length == 0 ? "an unknown place" : trace[0].toString();
      return new Failure(
          ExitCode.SOFTWARE,
          List.of("This is a bug in Primacy, please report it: " + cause + " at " + place + "."));
    }

    /** Returns the lines for standard error. */
    public String text() {
      return messages.stream()
          .map(Output::printable)
          .collect(Collectors.joining(System.lineSeparator()));
    }

    /** Returns the line for standard output with {@code --json}. */
    public String json() {
      ObjectNode object = Json.object();
      object.put("event", "error").put("exit", exitCode);
      messages.forEach(object.putArray("problems")::add);
      return Json.toLine(object);
    }
  }
}
