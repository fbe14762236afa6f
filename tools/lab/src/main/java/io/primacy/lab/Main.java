package io.primacy.lab;

import io.primacy.lab.cluster.AdaptiveLease;
import io.primacy.lab.cluster.LedgerNode;
import io.primacy.lab.cluster.Operator;
import io.primacy.lab.demo.DemoCommand;
import io.primacy.lab.flows.FlowsCommand;
import io.primacy.lab.torture.TortureCommand;
import io.primacy.lab.torture.UpgradeTestCommand;
import picocli.CommandLine;

/** The {@code primacy} command, plus the subcommands that exist only in the source tree. */
public final class Main {

  private Main() {}

  public static void main(String[] args) {
    System.exit(commandLine(args).execute(args));
  }

  /** Reads and executes a command line. */
  public static CommandLine commandLine(String... args) {
    CommandLine primacy = io.primacy.election.node.Main.commandLine(args);
    primacy.addSubcommand(new DemoCommand());
    primacy.addSubcommand(new FlowsCommand());
    primacy.addSubcommand(new TortureCommand());
    primacy.addSubcommand(new UpgradeTestCommand());
    primacy.addSubcommand(new TckReportCommand());
    primacy.addSubcommand(new LedgerNode());
    primacy.addSubcommand(new Operator.CommandLoop());
    primacy.addSubcommand(new AdaptiveLease.CalmWeek());
    // Set again, because the subcommands added above still have picocli's default handlers.
    return io.primacy.election.node.Main.reportFailures(primacy, args);
  }
}
