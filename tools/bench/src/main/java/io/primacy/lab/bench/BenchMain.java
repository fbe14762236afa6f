package io.primacy.lab.bench;

import picocli.CommandLine;

/** The command {@code primacy} with all commands of the source tree, including {@code bench}. */
public final class BenchMain {

  private BenchMain() {}

  public static void main(String[] args) {
    System.exit(commandLine(args).execute(args));
  }

  /** Reads and executes a command line. */
  static CommandLine commandLine(String... args) {
    CommandLine primacy = io.primacy.lab.Main.commandLine(args);
    primacy.addSubcommand(new BenchCommand());
    // Set again, because the subcommand added above still has picocli's default handlers.
    return io.primacy.election.node.Main.reportFailures(primacy, args);
  }
}
