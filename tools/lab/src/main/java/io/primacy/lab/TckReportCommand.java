package io.primacy.lab;

import static java.util.Objects.requireNonNull;

import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Output;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code primacy tck-report}: compares the results of the compatibility kit. */
@Command(
    name = "tck-report",
    description = {
      "Compare the reports of the compatibility kit for several backends.",
      "The exit code is 1 if there is no report, or if a report is partial, inconclusive or failed."
    },
    mixinStandardHelpOptions = true)
final class TckReportCommand implements Callable<Integer> {

  @Parameters(
      paramLabel = "PATH",
      arity = "0..*",
      description = "Reports (JSON) or folders with reports. Default: */target/tck.")
  private List<Path> paths = new ArrayList<>();

  @Option(names = "--markdown", description = "Print the tables of docs/vendors/results.md.")
  private boolean markdown;

  @Option(
      names = "--pages",
      paramLabel = "DIR",
      description = "Also write a separate page for each store into this folder.")
  private @Nullable Path pages;

  @Mixin private final Output output = new Output();

  @Spec private @Nullable CommandSpec spec;

  @Override
  public Integer call() {
    List<TckComparison.KitReport> reports = new ArrayList<>();
    List<Path> named = paths.isEmpty() ? ofModules(Path.of("")) : paths;
    for (Path file : named.stream().flatMap(path -> files(path).stream()).toList()) {
      try {
        reports.add(TckComparison.KitReport.read(file));
      } catch (IOException e) {
        throw new CommandException(ExitCode.CONFIGURATION, String.valueOf(e.getMessage()));
      }
    }
    TckComparison comparison = new TckComparison(reports);
    if (pages != null) {
      write(comparison.pages(), pages);
    }
    PrintWriter out = requireNonNull(spec).commandLine().getOut();
    if (output.json()) {
      out.println(comparison.json());
    } else {
      out.print(markdown ? comparison.markdown() : comparison.text(Ansi.AUTO));
    }
    out.flush();
    return comparison.isPassed() ? ExitCode.OK : ExitCode.NO;
  }

  private static void write(Map<String, String> pages, Path folder) {
    try {
      Files.createDirectories(folder);
      for (Map.Entry<String, String> page : pages.entrySet()) {
        Files.writeString(folder.resolve(page.getKey() + ".md"), page.getValue());
      }
    } catch (IOException e) {
      throw new CommandException(
          ExitCode.CONFIGURATION, "The pages cannot be written: " + e.getMessage());
    }
  }

  /** The folders with the reports of the modules of a project. */
  private static List<Path> ofModules(Path root) {
    return Stream.of(root, root.resolve("extensions"), root.resolve("examples"))
        .filter(Files::isDirectory)
        .flatMap(folder -> children(folder).stream())
        .map(module -> module.resolve("target/tck"))
        .filter(Files::isDirectory)
        .toList();
  }

  private static List<Path> files(Path path) {
    if (!Files.exists(path)) {
      throw new CommandException(
          ExitCode.CONFIGURATION,
          "No report at " + path + ". Run the kit, or specify the folder with its reports.");
    }
    return Files.isDirectory(path)
        ? children(path).stream().filter(file -> file.toString().endsWith(".json")).toList()
        : List.of(path);
  }

  private static List<Path> children(Path folder) {
    try (Stream<Path> found = Files.list(folder.toAbsolutePath())) {
      return found.sorted().toList();
    } catch (IOException e) {
      throw new CommandException(
          ExitCode.CONFIGURATION, "The reports cannot be read: " + e.getMessage());
    }
  }
}
