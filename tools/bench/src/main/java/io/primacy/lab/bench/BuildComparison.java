package io.primacy.lab.bench;

import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.service.health.internal.ProcessTree;
import io.primacy.lab.bench.report.Result;
import io.primacy.lab.bench.report.ResultFolder;
import io.primacy.lab.cluster.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.commons.io.file.PathUtils;

/**
 * Measures two builds of Primacy alternately, so that changes in machine load affect both. Each
 * build runs its own benchmark program in short runs, whose values are merged.
 */
final class BuildComparison {

  /** The measurements that are compared by default. */
  static final List<String> MEASUREMENTS = List.of("handover", "crash", "elections", "calls");

  /** The folder with the collected results of the older build. */
  static final String BEFORE = "before";

  /** The folder with the collected results of the newer build. */
  static final String AFTER = "after";

  private record Build(String name, Path checkout, ResultFolder results) {}

  private final Path folder;
  private final List<Build> builds;

  /**
   * Prepares a comparison.
   *
   * @param before the source tree of the older build
   * @param after the source tree of the newer build
   * @param folder receives the results; earlier results in it are deleted
   */
  BuildComparison(Path before, Path after, Path folder) throws IOException {
    this.folder = folder;
    this.builds = List.of(build(BEFORE, before), build(AFTER, after));
  }

  private Build build(String name, Path checkout) throws IOException {
    Path results = folder.resolve(name);
    if (Files.exists(results)) {
      PathUtils.deleteDirectory(results);
    }
    Files.createDirectories(results);
    return new Build(name, checkout, new ResultFolder(results, Measurements.names()));
  }

  /**
   * Runs all measurements in each round.
   *
   * @return a sentence for each run that failed
   */
  List<String> run(List<String> measurements, int rounds, Consumer<String> progress)
      throws IOException, InterruptedException {
    List<String> failures = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      for (String measurement : measurements) {
        for (Build build : Steps.order(round, builds)) {
          String run =
              "round %d of %d, %s, %s".formatted(round + 1, rounds, measurement, build.name);
          progress.accept(run);
          Path log = folder.resolve("%s-%s-%d.log".formatted(build.name, measurement, round + 1));
          int code = measure(build, measurement, log);
          if (code == 0) {
            Files.delete(log);
          } else {
            failures.add("%s: exit code %d, see %s".formatted(run, code, log));
          }
        }
      }
    }
    return failures;
  }

  private static int measure(Build build, String measurement, Path log)
      throws IOException, InterruptedException {
    Path output = Files.createTempDirectory("primacy-bench");
    Process process =
        new ProcessBuilder(
                build.checkout.resolve("primacy").toAbsolutePath().toString(),
                "bench",
                "--quick",
                "--only",
                measurement,
                "--out",
                output.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    int code = await(process);
    if (code == 0) {
      for (Result result : new ResultFolder(output, List.of(measurement)).read()) {
        build.results.append(result);
      }
    }
    PathUtils.deleteDirectory(output);
    return code;
  }

  /** Waits for a process to exit. If this program exits first, the process is killed. */
  private static int await(Process process) throws InterruptedException {
    Thread hook = Threads.create("ends-benchmark", () -> ProcessTree.kill(process.toHandle()));
    Runtime.getRuntime().addShutdownHook(hook);
    int code = process.waitFor();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException stopping) {
      throw new CommandException(ExitCode.SOFTWARE, "The comparison was stopped.");
    }
    return code;
  }
}
