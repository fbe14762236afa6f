package io.primacy.lab.cluster;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Timing;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.node.console.EventPrinter;
import io.primacy.election.node.console.EventSink;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.run.NodeProcess;
import io.primacy.election.node.supervise.Supervisor;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.tck.internal.history.Event.Kind;
import io.primacy.election.tck.internal.history.HistoryFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * A node that appends to a ledger while it leads, as a hidden command. It behaves like {@code run
 * --json} and ends when its parent process ends.
 */
@Command(
    name = LedgerNode.NAME,
    hidden = true,
    description = "Run a node that appends to a ledger while it leads.")
public final class LedgerNode implements Callable<Integer> {

  /** The default time between two appends of the leader. */
  public static final Duration INTERVAL = Duration.ofMillis(50);

  /** The election in which all nodes are candidates. */
  public static final String ELECTION = "ledger";

  public static final String NAME = "ledger-node";

  @Option(names = "--config", required = true)
  private @Nullable Path config;

  @Option(names = "--ledger", required = true)
  private @Nullable Path file;

  @Option(names = "--interval")
  private Duration interval = INTERVAL;

  @Option(names = "--supervised")
  private boolean supervised;

  @Option(names = "--history")
  private @Nullable Path history;

  @Option(names = "--lock-history")
  private @Nullable Path lockHistory;

  @Spec private @Nullable CommandSpec spec;

  /**
   * Describes the process of a node without starting it, and writes its configuration file.
   *
   * @param election more options of the election, see {@link #config}
   * @param options of this command
   */
  public static ClusterProcess process(
      Cluster cluster,
      ClusterStore store,
      String name,
      Timing timing,
      String election,
      String... options) {
    Path config = configure(cluster, store, name, timing, election);
    List<String> arguments =
        new ArrayList<>(
            List.of(Cluster.MAIN_CLASS, NAME, "--config", config.toString(), "--ledger"));
    arguments.add(cluster.ledger().toString());
    arguments.addAll(List.of(options));
    Consumer<String> output =
        line ->
            Json.parse(line)
                .ifPresent(event ->
                    cluster
                        .timeline()
                        .add(at ->
                            new Timeline.NodeEvent(
                                at, name, event.path("event").asString(), event)));
    String classPath = System.getProperty("java.class.path");
    return new ClusterProcess(cluster, name, classPath, arguments, "", output);
  }

  /**
   * Writes the configuration file of a node, which takes effect at its next start.
   *
   * @param election see above
   */
  public static Path configure(
      Cluster cluster, ClusterStore store, String name, Timing timing, String election) {
    try {
      return Files.writeString(
          cluster.configFile(name), LedgerNode.config(store, name, timing, election));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * The configuration file of a node that is a candidate in {@link #ELECTION}.
   *
   * @param election more options of the election, each with a leading comma; may be empty
   */
  public static String config(ClusterStore store, String node, Timing timing, String election) {
    return ClusterStore.config(node, store.provider(), store.settings(node), timing)
        + "primacy.elections = [ { name = "
        + ELECTION
        + election
        + " } ]\n";
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    ParentWatch.begin();
    NodeConfig node = NodeConfig.read(requireNonNull(config));
    String name = node.elections().node();
    String election = node.candidacies().get(0).election();
    var out = requireNonNull(spec).commandLine().getOut();
    EventSink printer = new EventPrinter(name, true, out, Clock.systemUTC());
    if (supervised) {
      return Supervisor.run(node, printer, unsupervised(), Optional.empty());
    }
    LedgerWriter.Recorder recorder = null;
    if (history != null) {
      recorder = new LedgerWriter.Recorder(HistoryFile.open(history), name + "#" + run(), election);
      recorder.add(Kind.CAMPAIGNED, 0, node.candidacies().get(0).candidacy().priority());
    }
    Ledger ledger = Ledger.open(requireNonNull(file));
    LedgerWriter writer = new LedgerWriter(name, ledger, interval, printer, recorder);
    NodeExtension locks =
        lockHistory == null
            ? new NodeExtension() {}
            : new LockWorkers(name + "#" + run(), lockHistory, printer);
    throw NodeProcess.run(
        node,
        printer,
        service -> service.contender(election, writer).extension(writer).extension(locks));
  }

  /* The supervised node's command line, which is this one without --supervised. */
  private List<String> unsupervised() {
    return Stream.concat(
            Stream.of(Cluster.MAIN_CLASS),
            requireNonNull(spec).commandLine().getParseResult().originalArgs().stream()
                .filter(argument -> !argument.equals("--supervised")))
        .toList();
  }

  /*
   * Each run of a node is a separate member in the history.
   */
  private static String run() {
    String run = System.getenv(Cluster.RUN);
    return run == null ? Long.toString(System.nanoTime()) : run;
  }
}
