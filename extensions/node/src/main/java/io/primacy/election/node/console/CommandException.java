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

  /** Returns an exception for a usage error, with the exit code {@link ExitCode#USAGE}. */
  public static CommandException refused(String message) {
    return new CommandException(ExitCode.USAGE, message);
  }

  /**
   * Returns the name if it is well-formed, and otherwise throws a usage error. The name need not be
   * in the configuration.
   *
   * @param kind what is being named, such as "election", for the message
   */
  public static String requireValid(String kind, String name) {
    try {
      return Names.requireValid(kind, name);
    } catch (IllegalArgumentException e) {
      throw refused(String.valueOf(e.getMessage()));
    }
  }

  /** Returns one of the codes in {@link ExitCode}. */
  public int exitCode() {
    return exitCode;
  }
}
