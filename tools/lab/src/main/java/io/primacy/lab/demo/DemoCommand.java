package io.primacy.lab.demo;

import static java.util.Objects.requireNonNull;

import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Output;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterException;
import io.primacy.lab.cluster.ClusterStore;
import io.primacy.lab.cluster.ClusterStores;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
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

/** The command {@code demo}. */
@Command(
    name = "demo",
    description = {
      "Run two nodes and a coordination service on this machine, and show what happens when the"
          + " leader crashes, loses power, is frozen, is stopped, hands over and is restarted.",
      "Takes less than a minute. The exit code is 0 only if all checks pass."
    },
    mixinStandardHelpOptions = true)
public final class DemoCommand implements Callable<Integer> {

  @Mixin private final ClusterStores.BackendOption backend = new ClusterStores.BackendOption();

  @Option(
      names = "--move-to",
      paramLabel = "NAME",
      completionCandidates = ClusterStores.Names.class,
      description = "Instead of the faults, show a move from the store of --backend to this one.")
  private @Nullable String moveTo;

  @Option(
      names = "--report",
      paramLabel = "FILE",
      description =
          "Also write an HTML page with a diagram, or only the diagram if the name ends with .svg."
              + " It needs no other file.")
  private @Nullable Path report;

  @Option(names = "--open", description = "Also open the status page of a node in the browser.")
  private boolean open;

  @Mixin private final Output output = new Output();

  @Spec private @Nullable CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    CommandSpec command = requireNonNull(spec);
    ClusterStore store = ClusterStores.find(ClusterStores.minimal(), backend.name, command);
    Optional<ClusterStore> next = nextStore(store, command);
    requireWritable();
    PrintWriter out = command.commandLine().getOut();
    DemoOutput printer = output.json() ? DemoOutput.json(out) : DemoOutput.text(out, Ansi.AUTO);
    try (Cluster cluster = Cluster.open()) {
      DemoResult result;
      try {
        result = new Demo(store, next, printer, cluster, open).play();
      } catch (ClusterException e) {
        throw new CommandException(
            ExitCode.NO, e.getMessage() + " See the logs in " + cluster.keepFiles() + ".");
      }
      printer.ended(result);
      writeReport(result);
      if (!result.held()) {
        PrintWriter err = command.commandLine().getErr();
        err.println("The logs of all processes are in " + cluster.keepFiles() + ".");
        err.flush();
      }
      return result.held() ? ExitCode.OK : ExitCode.NO;
    }
  }

  private Optional<ClusterStore> nextStore(ClusterStore first, CommandSpec command) {
    if (moveTo == null) {
      return Optional.empty();
    }
    ClusterStore next = ClusterStores.find(ClusterStores.minimal(), moveTo, command);
    // Their processes would have the same names and directories.
    if (next.getClass() == first.getClass()) {
      throw new ParameterException(
          command.commandLine(),
          "The demo cannot run %s and %s at the same time. Choose another store for --move-to."
              .formatted(first.provider(), next.provider()));
    }
    if (open) {
      throw new ParameterException(command.commandLine(), "Write either --open or --move-to.");
    }
    return Optional.of(next);
  }

  /* Fails before the demo runs, rather than after it. */
  private void requireWritable() {
    if (report == null) {
      return;
    }
    Path parent = report.toAbsolutePath().getParent();
    if (Files.isDirectory(report)) {
      throw cannotWrite("this is a directory");
    }
    if (parent == null || !Files.isWritable(parent)) {
      throw cannotWrite("the directory does not exist or is not writable");
    }
  }

  private void writeReport(DemoResult result) {
    if (report == null) {
      return;
    }
    try {
      boolean diagram = report.toString().endsWith(".svg");
      Files.writeString(report, diagram ? HtmlReport.diagram(result) : HtmlReport.of(result));
    } catch (IOException e) {
      throw cannotWrite(String.valueOf(e.getMessage()));
    }
  }

  private CommandException cannotWrite(String reason) {
    return new CommandException(
        ExitCode.CANNOT_WRITE,
        "Cannot write the report to '" + report + "': " + reason + ". Choose another file.");
  }
}
