package io.primacy.lab.bench;

import static java.util.Objects.requireNonNull;

import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.lab.bench.report.Report;
import io.primacy.lab.bench.report.Result;
import io.primacy.lab.bench.report.ResultFolder;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code primacy bench}: runs measurements, each in a process of its own. */
@Command(
    name = "bench",
    description = {
      "Compare Primacy with other election libraries: on the same service, with the same session"
          + " timeout, on this machine, in turns. Only figures of the same run are comparable.",
      "Writes JSON files and a page with all figures. A complete run takes about an hour, in"
          + " which no other program should use the processors. The measurement stability takes two"
          + " more hours, and runs only with --only stability."
    },
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:All measurements have a result.",
      "2:The command line is invalid.",
      "70:A measurement failed; the other measurements have a result.",
      "73:A file cannot be written."
    })
public final class BenchCommand implements Callable<Integer> {

  /** Measurements that no longer exist. Scripts may still name them, so they are not an error. */
  private static final Set<String> REMOVED = Set.of("atomix", "raft", "writes", "nodes", "load");

  @Option(
      names = "--only",
      paramLabel = "NAME",
      split = ",",
      description = "Run only these measurements: ${COMPLETION-CANDIDATES}.",
      completionCandidates = Names.class)
  private List<String> only = new ArrayList<>();

  @Option(
      names = "--compare",
      paramLabel = "RESULTS",
      arity = "2",
      description =
          "Measure nothing; compare two folders or JSON files with results: before and after a"
              + " change.")
  private List<Path> compared = new ArrayList<>();

  @Option(
      names = "--against",
      paramLabel = "CHECKOUT",
      description =
          "Compare this build with another source tree of Primacy: measures both in alternation, in"
              + " short runs. Without --only: handover, crash, elections, calls.")
  private @Nullable Path against;

  @Option(
      names = "--rounds",
      paramLabel = "NUMBER",
      description = "With --against: the runs of each build. Default: ${DEFAULT-VALUE}.")
  private int rounds = 10;

  @Option(
      names = {"--tables", "--charts"},
      description =
          "Measure nothing; write the tables again from the stored results. --charts is the older"
              + " name.")
  private boolean tables;

  @Mixin private final BenchSettings settings = new BenchSettings();

  @Spec private @Nullable CommandSpec spec;

  /** The values of {@code --only}. */
  static final class Names extends ArrayList<String> {

    private static final long serialVersionUID = 1L;

    Names() {
      super(Measurements.names());
    }
  }

  @Override
  public Integer call() throws Exception {
    if (!compared.isEmpty()) {
      compare(compared.get(0), compared.get(1));
      return ExitCode.OK;
    }
    if (tables) {
      settings.write(settings::writePages);
      return ExitCode.OK;
    }
    if (against != null) {
      return measureAgainst(against);
    }
    List<String> chosen = possible();
    settings.createFolder();
    Map<String, Path> failed = new LinkedHashMap<>();
    for (String measurement : chosen) {
      measure(measurement).ifPresent(logs -> failed.put(measurement, logs));
    }
    if (!failed.isEmpty()) {
      throw new CommandException(
          ExitCode.SOFTWARE,
          failed.size()
              + " of "
              + chosen.size()
              + " measurements failed: "
              + failed.entrySet().stream()
                  .map(entry -> entry.getKey() + " (logs in " + entry.getValue() + ")")
                  .collect(Collectors.joining(", "))
              + ". To repeat them, use --only "
              + String.join(",", failed.keySet())
              + ".");
    }
    if (!settings.output.json()) {
      System.err.println("primacy: results in " + settings.folder().resolve(ResultFolder.PAGE));
    }
    return ExitCode.OK;
  }

  /** Returns the folder with the logs if the measurement failed. */
  private Optional<Path> measure(String measurement) throws IOException, InterruptedException {
    try (MeasurementProcess process = new MeasurementProcess(measurement, settings)) {
      int code = process.await();
      if (code == ExitCode.OK) {
        process.deleteScratch();
        return Optional.empty();
      }
      if (code == ExitCode.SOFTWARE) {
        return Optional.of(process.scratch());
      }
      // The process was killed or cannot write its results, so the next one would fail too.
      throw new CommandException(
          code, "The process of measurement " + measurement + " exited with code " + code + ".");
    }
  }

  private List<String> chosen() {
    List<String> names = Measurements.names();
    List<String> unknown =
        only.stream().filter(name -> !names.contains(name) && !REMOVED.contains(name)).toList();
    if (!unknown.isEmpty()) {
      throw CommandException.refused(
          "Unknown measurement "
              + String.join(", ", unknown)
              + ". Known measurements: "
              + String.join(", ", names)
              + ".");
    }
    return names.stream()
        .filter(
            name -> only.isEmpty() ? Measurements.named(name).runsByDefault() : only.contains(name))
        .toList();
  }

  /**
   * The chosen measurements whose servers are installed. A missing server is an error with {@code
   * --only}; otherwise the measurement is skipped.
   */
  private List<String> possible() {
    List<String> possible = new ArrayList<>();
    only.stream()
        .filter(REMOVED::contains)
        .forEach(name -> System.err.println("primacy: measurement " + name + " was removed"));
    for (String name : chosen()) {
      Optional<String> missing = Measurements.named(name).missing();
      if (missing.isPresent() && only.contains(name)) {
        throw CommandException.refused(missing.get());
      }
      if (missing.isPresent()) {
        System.err.println("primacy: skipping measurement " + name + ". " + missing.get());
      } else {
        possible.add(name);
      }
    }
    return possible;
  }

  /** Measures another build and this one in alternation, and prints the comparison. */
  private int measureAgainst(Path checkout) throws IOException, InterruptedException {
    if (!Files.isExecutable(checkout.resolve("primacy"))) {
      throw CommandException.refused(
          checkout + " is not a source tree of Primacy: it has no file primacy.");
    }
    if (rounds < 1) {
      throw CommandException.refused("--rounds must be at least 1.");
    }
    if (only.isEmpty()) {
      only = BuildComparison.MEASUREMENTS;
    }
    Path folder =
        settings.out != null
            ? settings.out
            : BenchSettings.root().resolve("tools/lab/target/comparison");
    List<String> failures =
        new BuildComparison(checkout, BenchSettings.root(), folder)
            .run(possible(), rounds, run -> System.err.println("primacy: " + run));
    if (failures.size() < 2 * rounds * chosen().size()) {
      compare(folder.resolve(BuildComparison.BEFORE), folder.resolve(BuildComparison.AFTER));
    }
    if (!failures.isEmpty()) {
      throw new CommandException(
          ExitCode.SOFTWARE, "Failed runs: " + String.join("; ", failures) + ".");
    }
    return ExitCode.OK;
  }

  private void compare(Path before, Path after) {
    PrintWriter out = requireNonNull(spec).commandLine().getOut();
    out.print(Report.beforeAndAfter(results(before), results(after), Ansi.AUTO));
    out.flush();
  }

  private List<Result> results(Path path) {
    try {
      List<Result> results =
          Files.isDirectory(path)
              ? new ResultFolder(path, chosen()).read()
              : List.of(ResultFolder.readFile(path));
      if (results.isEmpty()) {
        throw CommandException.refused("Folder " + path + " contains no results.");
      }
      return results;
    } catch (IOException e) {
      throw CommandException.refused(
          "The results in " + path + " cannot be read: " + e.getMessage());
    }
  }
}
