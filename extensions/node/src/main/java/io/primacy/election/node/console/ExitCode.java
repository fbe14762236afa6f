package io.primacy.election.node.console;

/**
 * The exit codes of all commands; see docs/reference/commands.md. Codes from 64 to 78 follow
 * sysexits.h where it has a suitable code.
 */
public final class ExitCode {

  /** Success. For a check: yes. */
  public static final int OK = 0;

  /** For a check: no. For example, an election has no leader. */
  public static final int NO = 1;

  /** The command line is wrong, or the command was not confirmed. */
  public static final int USAGE = 2;

  /** The store did not answer in time, or rejected the request. */
  public static final int UNAVAILABLE = 69;

  /** A bug in Primacy. */
  public static final int SOFTWARE = 70;

  /** A supervised node crashed repeatedly and is not restarted. */
  public static final int GAVE_UP = 71;

  /** A file cannot be written. */
  public static final int CANNOT_WRITE = 73;

  /** {@code exec --once} did not get the leadership in time. */
  public static final int TIMED_OUT = 75;

  /** A component did not stop in time, so the process halted. */
  public static final int STUCK = 76;

  /** The configuration cannot be used. */
  public static final int CONFIGURATION = 78;

  private ExitCode() {}
}
