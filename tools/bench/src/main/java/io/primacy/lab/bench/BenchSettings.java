package io.primacy.lab.bench;

import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Output;
import io.primacy.lab.bench.report.Report;
import io.primacy.lab.bench.report.Result;
import io.primacy.lab.bench.report.ResultFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that {@code bench} passes on to each measurement process. */
final class BenchSettings {

  @Option(
      names = "--quick",
      description = "Only a first impression: fewer runs, all within a few minutes.")
  boolean quick;

  @Option(
      names = "--out",
      paramLabel = "FOLDER",
      description =
          "The folder for the results. Default: docs/bench, or tools/lab/target/quick for a quick run.")
  @Nullable Path out;

  @Mixin final Output output = new Output();

  List<String> asArguments() {
    List<String> arguments = new ArrayList<>();
    if (quick) {
      arguments.add("--quick");
    }
    if (out != null) {
      arguments.addAll(List.of("--out", out.toString()));
    }
    if (output.json()) {
      arguments.add("--json");
    }
    return arguments;
  }

  Path folder() {
    return out != null ? out : root().resolve(quick ? "tools/lab/target/quick" : "docs/bench");
  }

  void createFolder() {
    write(ResultFolder::create);
  }

  /** Stores a result, and updates the pages. */
  void store(Result result) {
    write(folder -> {
      folder.write(result);
      writePages(folder);
    });
  }

  /** Writes the page of the folder, and after a full run the tables that quote it. */
  void writePages(ResultFolder folder) throws IOException {
    Report report = Measurements.report(folder.read());
    folder.writePage(report);
    if (out == null && !quick) {
      ResultFolder.replaceGenerated(root().resolve("README.md"), report.readme());
      ResultFolder.replaceGenerated(
          root().resolve("docs/start/alternatives.md"), report.alternatives());
    }
  }

  interface Writing {
    void to(ResultFolder folder) throws IOException;
  }

  void write(Writing writing) {
    try {
      writing.to(new ResultFolder(folder(), Measurements.names()));
    } catch (IOException e) {
      throw new CommandException(
          ExitCode.CANNOT_WRITE, "The results cannot be written: " + e + ".");
    }
  }

  /** The launcher sets the root, because it can be called from any directory. */
  static Path root() {
    return Path.of(System.getProperty("primacy.root", ""));
  }
}
