package io.primacy.election.node.console;

import io.primacy.election.Names;

/** Ends a command with an error message and an exit code. */
public final class CommandException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final int exitCode;

  public CommandException(int exitCode, String message) {
    super(message);
    this.exitCode = exitCode;
  }

  /** For a mistake in what the user asked for. */
  public static CommandException refused(String sentence) {
    return new CommandException(ExitCode.USAGE, sentence);
  }

  /** Returns a valid name, which need not be in the configuration. */
  public static String requireValid(String what, String name) {
    try {
      return Names.requireValid(what, name);
    } catch (IllegalArgumentException e) {
      throw refused(String.valueOf(e.getMessage()));
    }
  }

  /** See {@link ExitCode}. */
  public int exitCode() {
    return exitCode;
  }
}
