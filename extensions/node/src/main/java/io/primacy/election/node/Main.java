package io.primacy.election.node;

import io.primacy.election.internal.text.Release;
import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.election.node.console.LogConfigurator;
import io.primacy.election.node.console.NodeThreads;
import io.primacy.election.node.console.Output.Failure;
import io.primacy.election.node.console.RetryingOutput;
import io.primacy.election.node.operate.AcceptCommand;
import io.primacy.election.node.operate.CommandOptions;
import io.primacy.election.node.operate.DirectiveCommands;
import io.primacy.election.node.operate.DoctorCommand;
import io.primacy.election.node.operate.DrainCommand;
import io.primacy.election.node.operate.DrillCommand;
import io.primacy.election.node.operate.ExplainCommand;
import io.primacy.election.node.operate.HandoverCommands;
import io.primacy.election.node.operate.HistoryCommand;
import io.primacy.election.node.operate.LocksCommand;
import io.primacy.election.node.operate.MoveCommand;
import io.primacy.election.node.operate.RecoveryCommands;
import io.primacy.election.node.operate.RetireCommand;
import io.primacy.election.node.operate.ServeCommand;
import io.primacy.election.node.operate.StatusCommand;
import io.primacy.election.node.operate.StopCheckCommand;
import io.primacy.election.node.operate.WatchCommand;
import io.primacy.election.spi.ElectionProvider;
import java.io.PrintWriter;
import java.lang.System.Logger.Level;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import picocli.AutoComplete.GenerateCompletion;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The entry point of the {@code primacy} command line. */
@Command(
    name = "primacy",
    description = "Leader election for Java services, on any store that can compare-and-set.",
    mixinStandardHelpOptions = true,
    version = "primacy 0.1.0",
    synopsisSubcommandLabel = "COMMAND",
    commandListHeading = "",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:Success. For a check: yes.",
      "1:For a check: no. For example, an election has no leader, or a handover failed.",
      "2:The command line is wrong, or the command was not confirmed.",
      "3:Java ran out of memory.",
      "69:The store did not answer in time, or refused the request.",
      "70:A bug in Primacy.",
      "71:A supervised node crashed repeatedly and is not restarted.",
      "73:A file cannot be written.",
      "75:'exec --once' did not get the leadership in time.",
      "76:A component did not stop in time (lifecycle.when-stuck = halt).",
      "78:The configuration cannot be used."
    })
public final class Main {

  private static final String COMPLETION = "generate-completion";

  private static final List<String> COMMANDS = CommandGroups.names();

  /**
   * These commands skip {@link #preloadClasses}, which would keep the class loaders of unused
   * backends in memory for as long as they run.
   */
  private static final List<String> LONG_RUNNING =
      List.of("run", "exec", "witness", "watch", "serve");

  /** These commands keep running when their output cannot be written. */
  private static final List<String> NODE_COMMANDS = List.of("run", "exec", "witness");

  private Main() {}

  public static void main(String[] args) {
    // Speed up startup: skip converters that no option needs, and picocli's search for Groovy in
    // all jars.
    System.setProperty("picocli.converters.excludes", "java\\.(time|sql)\\..*");
    System.setProperty("picocli.disable.closures", "true");
    LogConfigurator.Provider.select();
    if (args.length > 0 && NODE_COMMANDS.contains(args[0])) {
      RetryingOutput.install();
    }
    if (!Collections.disjoint(Arrays.asList(args), List.of("--config", "-c", "--url"))
        && !LONG_RUNNING.contains(args[0])) {
      preloadClasses();
    }
    boolean isPlainStatus =
        args.length == 3 && args[0].equals("status") && args[1].equals("--config");
    System.exit(isPlainStatus ? runPlainStatus(Path.of(args[2])) : commandLine(args).execute(args));
  }

  /**
   * Runs {@code status --config FILE}, the most frequent command, without picocli, whose startup
   * would take a fifth of the command's run time.
   */
  private static int runPlainStatus(Path config) {
    Release.setLogsOnOpen(false);
    PrintWriter out = new PrintWriter(System.out, /* autoFlush= */ false, Charset.defaultCharset());
    try {
      return StatusCommand.of(config, out).call();
    } catch (RuntimeException e) {
      PrintWriter err =
          new PrintWriter(System.err, /* autoFlush= */ false, Charset.defaultCharset());
      return print(Failure.of(e, List.of(config.toString())), /* json= */ false, out, err);
    }
  }

  /**
   * Loads the store and logging classes in the background while this thread parses the command line
   * and the configuration. A short command spends most of its time loading classes.
   */
  private static void preloadClasses() {
    CommandOptions.logErrorsOnly(); // This must be set before logging is initialized.
    NodeThreads.start(
        "preload",
        () -> {
          try {
            InstalledBackends.providers().available().forEach(ElectionProvider::settings);
            System.getLogger(Main.class.getName()).isLoggable(Level.ERROR);
          } catch (RuntimeException | Error _) {
            // The command loads the same classes, and reports the failure itself.
          }
        });
  }

  /** Builds the picocli command that can execute the given arguments. */
  public static CommandLine commandLine(String... args) {
    Release.setLogsOnOpen(false);
    CommandLine primacy;
    // Register only the requested command, because reading the annotations of all of them slows
    // down startup. Generating the completion script needs all of them.
    if (args.length > 0 && COMMANDS.contains(args[0]) && !args[0].equals(COMPLETION)) {
      primacy = new CommandLine(CommandSpec.create().name("primacy"));
      primacy.addSubcommand(args[0], commandClass(args[0]));
    } else {
      primacy = new CommandLine(new Main());
      primacy.getCommandSpec().usageMessage().footer("", "Release: Primacy " + Release.name());
      primacy
          .getHelpSectionMap()
          .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandGroups::render);
      for (String command : COMMANDS) {
        primacy.addSubcommand(command, commandClass(command));
      }
      CommandLine help = new CommandLine(CommandLine.HelpCommand.class);
      help.getCommandSpec()
          .versionProvider(primacy.getCommandSpec().versionProvider())
          .addOption(OptionSpec.builder("-V", "--version").versionHelp(true).hidden(true).build());
      primacy.addSubcommand("help", help);
    }
    return reportFailures(primacy, args);
  }

  private static Class<?> commandClass(String command) {
    return switch (command) {
      case "run" -> RunCommands.Run.class;
      case "exec" -> RunCommands.Exec.class;
      case "witness" -> RunCommands.Witness.class;
      case "status" -> StatusCommand.class;
      case "watch" -> WatchCommand.class;
      case "serve" -> ServeCommand.class;
      case "explain" -> ExplainCommand.class;
      case "history" -> HistoryCommand.class;
      case "locks" -> LocksCommand.class;
      case "handover" -> HandoverCommands.Handover.class;
      case "step-down" -> HandoverCommands.StepDown.class;
      case "drill" -> DrillCommand.class;
      case "pause" -> DirectiveCommands.Pause.class;
      case "resume" -> DirectiveCommands.Resume.class;
      case "prefer" -> DirectiveCommands.Prefer.class;
      case "priority" -> DirectiveCommands.Priority.class;
      case "drain" -> DrainCommand.class;
      case "undrain" -> DirectiveCommands.Undrain.class;
      case "retire" -> RetireCommand.class;
      case "stop-check" -> StopCheckCommand.class;
      case "fence" -> RecoveryCommands.Fence.class;
      case "repair" -> RecoveryCommands.Repair.class;
      case "accept" -> AcceptCommand.class;
      case "move" -> MoveCommand.class;
      case "doctor" -> DoctorCommand.class;
      case COMPLETION -> GenerateCompletion.class;
      case "backends" -> BackendsCommand.class;
      default -> throw new IllegalArgumentException(command);
    };
  }

  /** Makes a command and its subcommands print errors as text, or as JSON with --json. */
  public static CommandLine reportFailures(CommandLine command, String... args) {
    // The words after -- belong to the program of 'exec'.
    boolean json =
        Arrays.stream(args).takeWhile(word -> !word.equals("--")).anyMatch("--json"::equals);
    FailureReporter reporter = new FailureReporter(json);
    // Otherwise picocli would replace an argument @name with the contents of the file "name".
    command.setExpandAtFiles(false);
    return command.setExecutionExceptionHandler(reporter).setParameterExceptionHandler(reporter);
  }

  private record FailureReporter(boolean json)
      implements IExecutionExceptionHandler, IParameterExceptionHandler {

    @Override
    public int handleExecutionException(
        Exception exception, CommandLine command, ParseResult parsed) {
      Failure failure = Failure.of(exception, parsed.originalArgs());
      return print(CommandOptions.addNamespaceToSuggestions(failure, command), json, command);
    }

    @Override
    public int handleParseException(ParameterException exception, String[] args) {
      return print(UsageErrors.explain(exception, List.of(args)), json, exception.getCommandLine());
    }
  }

  private static int print(Failure failure, boolean json, CommandLine command) {
    return print(failure, json, command.getOut(), command.getErr());
  }

  private static int print(Failure failure, boolean json, PrintWriter out, PrintWriter err) {
    PrintWriter writer = json ? out : err;
    writer.println(json ? failure.json() : failure.text());
    writer.flush();
    return failure.exitCode();
  }
}
