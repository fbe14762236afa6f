package io.primacy.lab.torture;

import static java.util.Objects.requireNonNull;

import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Output;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterStore;
import io.primacy.lab.cluster.ClusterStores;
import io.primacy.lab.torture.FaultSchedule.Network;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code torture}. */
@Command(
    name = "torture",
    description = {
      "Run two nodes and a coordination service on this machine, inject random faults into them,"
          + " and check that there is never more than one leader and that a node leads after each"
          + " fault.",
      "The exit code is 0 only if all checks pass. The same seed injects the same faults."
    },
    mixinStandardHelpOptions = true)
public final class TortureCommand implements Callable<Integer> {

  private static final double MAX_MINUTES = Duration.ofDays(1).toMinutes();
  private static final long MIN_LEASE_MILLIS = 500;
  private static final long MAX_LEASE_MILLIS = 60_000;
  private static final int LONGEST_PER_SHORTEST = 4;

  @Mixin private final ClusterStores.BackendOption backend = new ClusterStores.BackendOption();

  @Option(
      names = "--minutes",
      paramLabel = "M",
      defaultValue = "5",
      description = "The duration in minutes, for example 0.5. Default: ${DEFAULT-VALUE}.")
  private double minutes;

  @Option(
      names = "--seed",
      paramLabel = "S",
      description = "A whole number that selects the faults. Default: random.")
  private @Nullable Long seed;

  @Option(
      names = "--lease-ms",
      paramLabel = "MS",
      defaultValue = "1000",
      description = "The lease in milliseconds. Default: ${DEFAULT-VALUE}.")
  private long leaseMillis;

  @Option(
      names = "--adaptive-lease",
      description =
          "Let the lease adapt (timing.lease = auto), from --lease-ms to four times that."
              + " The nodes' history is reset regularly, so that faults also hit short leases.")
  private boolean adaptive;

  @Option(
      names = "--locks",
      description =
          "Let both nodes also compete for locks. Checks that no key has two holders, that its"
              + " tokens rise, and that each node gets every key after each fault.")
  private boolean locks;

  @Option(
      names = "--beside",
      paramLabel = "DIR",
      description =
          "Run node n2 from the source tree of an earlier build, as during a rolling upgrade. Its"
              + " demo must be built for this store.")
  private @Nullable Path beside;

  @Option(
      names = "--containers",
      description =
          "Run each process in a container, so that it can be disconnected from the network."
              + " Requires Linux, a container engine that 'docker' can use, and an image: see"
              + " docs/internals/testing.md.")
  private boolean containers;

  @Option(
      names = "--keep",
      description =
          "Keep the histories, the ledger and the logs, and print their directory. After a"
              + " failure, they are always kept.")
  private boolean keep;

  @Mixin private final Output output = new Output();

  @Spec private @Nullable CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    CommandSpec command = requireNonNull(spec);
    ClusterStore store = ClusterStores.find(ClusterStores.redundant(), backend.name, command);
    long seconds = Math.round(minutes * 60);
    if (seconds <= 0 || minutes > MAX_MINUTES) {
      throw new ParameterException(
          command.commandLine(), "--minutes = " + minutes + ": must be above 0 and at most 1440.");
    }
    if (leaseMillis < MIN_LEASE_MILLIS || leaseMillis > MAX_LEASE_MILLIS) {
      throw new ParameterException(
          command.commandLine(), "--lease-ms = " + leaseMillis + ": must be from 500 to 60000.");
    }
    if (containers && store.hasProxies()) {
      throw new ParameterException(
          command.commandLine(),
          "--containers does not support "
              + backend.name
              + ", whose network faults are injected through proxies instead.");
    }
    if (containers && beside != null) {
      throw new ParameterException(
          command.commandLine(), "--beside does not support --containers: omit one of them.");
    }
    Optional<Path> earlier =
        Optional.ofNullable(beside)
            .map(tree -> EarlierBuild.require("--beside", tree, store, command));
    Network network =
        containers ? Network.CONTAINERS : store.hasProxies() ? Network.PROXIES : Network.LOOPBACK;
    FaultSchedule schedule =
        new FaultSchedule(
            seed != null ? seed : System.nanoTime() & 0xFFFFFF,
            Duration.ofMillis(leaseMillis),
            Duration.ofMillis(leaseMillis * (adaptive ? LONGEST_PER_SHORTEST : 1)),
            store.size(),
            network);
    PrintWriter out = command.commandLine().getOut();
    TortureOutput printer =
        output.json() ? new TortureOutput.Lines(out) : new TortureOutput.Text(out, Ansi.AUTO);
    try (Cluster cluster = containers ? Cluster.openInContainers() : Cluster.open()) {
      cluster.useBuild("n2", earlier);
      Duration length = Duration.ofSeconds(seconds);
      printer.started(store.title(), schedule, length);
      TortureResult result = new Torture(store, schedule, locks, cluster, printer).run(length);
      printer.ended(result);
      if (keep || !result.held()) {
        PrintWriter err = command.commandLine().getErr();
        err.println("Histories, ledger and logs are in " + cluster.keepFiles() + ".");
        err.flush();
      }
      return result.held() ? ExitCode.OK : ExitCode.NO;
    }
  }
}
