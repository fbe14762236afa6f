package io.primacy.election.node;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Candidacy;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.internal.text.Advice;
import io.primacy.election.internal.text.Excerpt;
import io.primacy.election.internal.text.Release;
import io.primacy.election.node.config.CandidacyConfig;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.node.config.NodeConfig.WitnessConfig;
import io.primacy.election.node.config.SecretVariables;
import io.primacy.election.node.config.StopMode;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.EventPrinter;
import io.primacy.election.node.console.EventSink;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.LogConfigurator;
import io.primacy.election.node.console.Output;
import io.primacy.election.node.exec.OnceOptions;
import io.primacy.election.node.exec.ProcessGroup;
import io.primacy.election.node.exec.ProgramEvents;
import io.primacy.election.node.exec.ProgramRunner;
import io.primacy.election.node.exec.QuietEvents;
import io.primacy.election.node.http.WitnessEndpoints;
import io.primacy.election.node.operate.StoreOptions;
import io.primacy.election.node.run.NodeCommand;
import io.primacy.election.node.run.NodeProcess;
import io.primacy.election.node.run.SupervisorConnection;
import io.primacy.election.node.run.WitnessProcess;
import io.primacy.election.node.supervise.SecurityProperties;
import io.primacy.election.node.supervise.Supervisor;
import io.primacy.election.service.ElectionService;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Commands that run a node or a witness until it is stopped. */
final class RunCommands {

  /** A supervisor starts its node with this class. */
  private static final String MAIN_CLASS = "io.primacy.election.node.Main";

  private RunCommands() {}

  /** Runs a node. */
  @Command(
      name = "run",
      description = {
        "Run a node, which is a candidate in the configured elections.",
        "Prints each event on one line. SIGTERM and Ctrl-C hand over and stop the node, within the"
            + " drain limit and two calls to the store."
      },
      mixinStandardHelpOptions = true)
  static final class Run implements Callable<Integer> {

    @Option(
        names = {"-c", "--config"},
        required = true,
        defaultValue = "${env:PRIMACY_CONFIG}",
        paramLabel = "FILE",
        description =
            "The configuration file. Default: PRIMACY_CONFIG. Example: docs/examples/node.conf.")
    private @Nullable Path config;

    @Option(
        names = "--supervised",
        description =
            "Run the node under a small supervisor process, which closes the session if the"
                + " node crashes, kills the node if it hangs, and restarts it.")
    private boolean supervised;

    @Mixin private final Output output = new Output();

    @Spec private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
      if (supervised) {
        SecurityProperties.inheritFromNode();
      }
      NodeConfig node = NodeConfig.read(requireNonNull(config));
      EventPrinter events =
          printer(node.elections(), output, requireNonNull(spec).commandLine().getOut());
      if (supervised) {
        return Supervisor.run(node, events, childArguments(), Optional.empty());
      }
      Release.setLogsOnOpen(true);
      throw NodeProcess.run(node, events, new NoWork()); // Returns only if the node failed.
    }

    private List<String> childArguments() {
      List<String> arguments =
          new ArrayList<>(List.of(MAIN_CLASS, "run", "--config", String.valueOf(config)));
      if (output.json()) {
        arguments.add("--json");
      }
      return arguments;
    }
  }

  /**
   * The work of {@code primacy run}, which is none. Other programs ask the node over HTTP whether
   * it leads.
   */
  private static final class NoWork implements NodeProcess.Work {

    @Override
    public void addTo(ElectionService.Builder service) {}

    @Override
    public Candidacy adjust(Candidacy configured) {
      return NodeCommand.RUN.mark(configured);
    }
  }

  /**
   * Runs a program while this node leads. The command runs in two processes: the process that the
   * user starts becomes the supervisor, and starts the node as a child JVM with the same arguments.
   */
  @Command(
      name = "exec",
      description = {
        "Run a program while this node leads an election.",
        "A program that exits is restarted, even after exit code 0, unless --once is given.",
        "Kills the program before another node can lead. Prints each event on one line to standard"
            + " error. SIGTERM and Ctrl-C stop the program, hand over and stop the node.",
        "With a URL, the node takes a free name, the namespace is 'default' unless you name one, and there is no password prompt."
      },
      mixinStandardHelpOptions = true)
  static final class Exec implements Callable<Integer> {

    /** The system property that tells the node which control group holds the program, if any. */
    private static final String GROUP_PROPERTY = "primacy.group";

    /** The system property that tells the node when its supervisor started. */
    private static final String STARTED_PROPERTY = "primacy.started";

    @Parameters(index = "0", paramLabel = "ELECTION", description = "The election.")
    private String election = "";

    @Parameters(
        index = "1..*",
        paramLabel = "PROGRAM",
        description =
            "The program and its arguments, after --. Default: primacy.exec.command in the"
                + " configuration file.")
    private List<String> command = List.of();

    @Option(
        names = "--stop-mode",
        paramLabel = "MODE",
        description =
            "How a stop treats the program's pipelines: in-order lets their later stages finish, and"
                + " together aborts them. Default: primacy.exec.stop-mode, or else together.")
    private @Nullable String stopMode;

    @Mixin private final OnceArguments onceArguments = new OnceArguments();

    @Mixin private final StoreOptions store = new StoreOptions();

    @Mixin private final Output output = new Output();

    @Spec private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
      Optional<OnceOptions> once =
          onceArguments.read(
              Long.getLong(STARTED_PROPERTY, ManagementFactory.getRuntimeMXBean().getStartTime()));
      if (onceArguments.isQuiet()) {
        LogConfigurator.silence();
      }
      boolean isSupervisor = System.getProperty(SupervisorConnection.PROPERTY) == null;
      if (isSupervisor) {
        SecurityProperties.inheritFromNode();
      }
      NodeConfig node = store.readNode(election, System.getenv());
      if (!command.isEmpty()) {
        node = node.with(node.elections(), node.exec().withCommand(command));
      }
      if (stopMode != null) {
        node = node.with(node.elections(), node.exec().withStopMode(parseStopMode(stopMode)));
      }
      requireFixedLease(node);
      requireOneElection(node);
      requireProgram(node.exec().command());
      // Standard output belongs to the program.
      PrintWriter errors = requireNonNull(spec).commandLine().getErr();
      EventSink events = printer(node.elections(), output, errors);
      if (onceArguments.isQuiet()) {
        events = new QuietEvents(events, once.orElseThrow());
      }
      return isSupervisor
          ? supervise(node, once, events)
          : runNode(withSecretVariables(node), once, events);
    }

    private NodeConfig withSecretVariables(NodeConfig node) {
      Set<String> names =
          SecretVariables.of(node, System.getenv(), other -> store.readNode(election, other));
      return node.with(node.elections(), node.exec().withSecretVariables(names));
    }

    private static StopMode parseStopMode(String text) {
      try {
        return StopMode.parse(text);
      } catch (IllegalArgumentException e) {
        throw CommandException.refused(
            "--stop-mode '" + Excerpt.of(text) + "': " + e.getMessage() + ".");
      }
    }

    private int supervise(NodeConfig node, Optional<OnceOptions> once, EventSink events)
        throws InterruptedException {
      List<String> arguments = new ArrayList<>();
      ProcessGroup group;
      try {
        group = ProcessGroup.create(node.elections().node());
        arguments.add("-D" + GROUP_PROPERTY + "=" + group.id());
      } catch (IOException e) {
        group = ProcessGroup.withoutCgroup();
        events.accept(ProgramEvents.withoutCgroup(String.valueOf(e.getMessage())));
      }
      once.ifPresent(options -> arguments.add("-D" + STARTED_PROPERTY + "=" + options.startedAt()));
      arguments.add(MAIN_CLASS);
      arguments.addAll(requireNonNull(spec).root().commandLine().getParseResult().originalArgs());
      return once.isPresent()
          ? Supervisor.runOnce(node, events, arguments, group)
          : Supervisor.run(node, events, arguments, Optional.of(group));
    }

    private int runNode(NodeConfig node, Optional<OnceOptions> once, EventSink events)
        throws InterruptedException {
      // The release is not logged for a single run, because cron mails any output, nor with --json,
      // because a script then parses standard error.
      Release.setLogsOnOpen(once.isEmpty() && !output.json());
      String cgroup = System.getProperty(GROUP_PROPERTY);
      ProcessGroup group =
          cgroup == null ? ProcessGroup.withoutCgroup(System.getenv()) : ProcessGroup.of(cgroup);
      CompletableFuture<Void> finished = new CompletableFuture<>();
      ProgramRunner runner =
          once.isPresent()
              ? ProgramRunner.once(
                  election, node, group, events, once.get(), () -> finished.complete(null))
              : new ProgramRunner(election, node, group, events);
      ElectionsConfig elections =
          node.elections().withDrainLimit(ProgramRunner.ELECTION_DRAIN_LIMIT);
      throw NodeProcess.run(node.with(elections, node.exec()), events, runner, finished);
    }

    /**
     * Rejects an adaptive lease. The program is killed a fixed time before the lease expires, and
     * an adaptive lease may be shorter than that.
     */
    private static void requireFixedLease(NodeConfig node) {
      if (node.elections().shortestLease().isPresent()) {
        throw CommandException.refused(
            "'exec' needs a fixed lease, because it kills the program before the lease ends: replace"
                + " primacy.election.timing.lease = auto by a length, for example 10s.");
      }
    }

    private void requireOneElection(NodeConfig node) {
      List<String> names = node.candidacies().stream().map(CandidacyConfig::election).toList();
      if (!names.equals(List.of(election))) {
        throw CommandException.refused(
            "The file lists the elections "
                + String.join(", ", names)
                + ". A node that runs a program takes part in one election: list only '"
                + election
                + "', or correct the name.");
      }
    }

    private void requireProgram(List<String> program) {
      if (program.isEmpty()) {
        throw CommandException.refused(
            "There is no program. Append it to the command (-- java -jar node.jar), or write"
                + " primacy.exec.command = [java, -jar, node.jar].");
      }
      String name = program.get(0);
      boolean found =
          name.contains("/")
              ? isExecutable(Path.of(name))
              : Stream.of(System.getenv().getOrDefault("PATH", "").split(":"))
                  .anyMatch(directory -> isExecutable(Path.of(directory, name)));
      if (!found) {
        throw CommandException.refused(
            "The program '"
                + name
                + "' does not exist or is not executable. Write its full path, or add its directory"
                + " to PATH.");
      }
    }

    private static boolean isExecutable(Path file) {
      return Files.isRegularFile(file) && Files.isExecutable(file);
    }
  }

  /** Runs a witness. */
  @Command(
      name = "witness",
      description = {
        "Run a witness: a voter that never leads.",
        "Two nodes with an embedded store (JGroups-raft, Atomix) need it as the third voter. Prints each"
            + " event on one line. SIGTERM and Ctrl-C stop it, within two calls to the store."
      },
      mixinStandardHelpOptions = true)
  static final class Witness implements Callable<Integer> {

    @Option(
        names = {"-c", "--config"},
        required = true,
        defaultValue = "${env:PRIMACY_CONFIG}",
        paramLabel = "FILE",
        description =
            "The configuration file. Default: PRIMACY_CONFIG. Example: docs/examples/witness.conf.")
    private @Nullable Path config;

    @Mixin private final Output output = new Output();

    @Spec private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
      WitnessConfig witness = WitnessConfig.read(requireNonNull(config));
      EventPrinter events =
          printer(witness.elections(), output, requireNonNull(spec).commandLine().getOut());
      WitnessProcess.run(witness.elections(), events, new WitnessEndpoints(witness)::open);
      return ExitCode.OK;
    }
  }

  private static EventPrinter printer(ElectionsConfig config, Output output, PrintWriter out) {
    Clock clock = Clock.system(ZoneId.systemDefault());
    return new EventPrinter(
        config.node(), output.json(), out, clock, Advice.forNamespace(config.namespace()));
  }
}
