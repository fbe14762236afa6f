package io.primacy.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.primacy.kubernetes.KubernetesServer;
import io.primacy.lab.bench.report.Report;
import io.primacy.lab.bench.report.Result;
import io.primacy.lab.bench.report.ResultFolder;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BenchTest {

  private static final Path ROOT = Path.of("..", "..").toAbsolutePath().normalize();

  @TempDir Path folder;

  @Test
  void anUnknownNameIsAnsweredWithTheKnownOnes() {
    StringWriter errors = new StringWriter();
    int code = run(new StringWriter(), errors, "--only", "handover,handovers");
    assertEquals(2, code);
    String text = errors.toString();
    assertThat(text).startsWith("Unknown measurement handovers. Known measurements: handover, ");
    assertEquals(1, text.lines().count(), text);
  }

  @Test
  void aMissingServerIsNamed() {
    assumeFalse(
        KubernetesServer.isInstalled(), "needs a machine without the API server of Kubernetes");
    StringWriter errors = new StringWriter();
    int code = run(new StringWriter(), errors, "--only", "kubernetes");
    assertEquals(2, code);
    assertThat(errors.toString()).contains("Run .ci/kubernetes-server");
  }

  /** A user asks for the measurement of two hours by its name. */
  @Test
  void theCompleteRunTakesLessThanAnHour() {
    assertThat(Measurements.names()).contains("stability");
    assertEquals(
        List.of("stability"),
        Measurements.all().stream()
            .filter(one -> !one.runsByDefault())
            .map(Measurement::name)
            .toList());
  }

  @Test
  void namesAreUnique() {
    List<String> names = Measurements.names();
    assertEquals(names.size(), new HashSet<>(names).size());
  }

  /** The pages contain the stored figures. If not, run {@code bench --tables}. */
  @Test
  void thePublishedPagesMatchTheStoredResults() throws IOException {
    Path published = ROOT.resolve("docs/bench");
    for (String name : Measurements.names()) {
      Path result = published.resolve(name + ".json");
      if (Files.exists(result)) { // A new measurement has no published result yet.
        Files.copy(result, folder.resolve(name + ".json"));
      }
    }
    Path page = folder.resolve(ResultFolder.PAGE);
    Files.copy(published.resolve(ResultFolder.PAGE), page);
    ResultFolder results = new ResultFolder(folder, Measurements.names());
    Report report = Measurements.report(results.read());
    results.writePage(report);
    List<String> files = names(published);
    assertEquals(files, names(folder));
    for (String file : files) {
      assertEquals(
          Files.readString(folder.resolve(file)), Files.readString(published.resolve(file)), file);
    }
    assertEquals(report.readme(), ResultFolder.generated(ROOT.resolve("README.md")));
    assertEquals(
        report.alternatives(), ResultFolder.generated(ROOT.resolve("docs/start/alternatives.md")));
  }

  /** Older versions stored other texts and more fields with the same figures. */
  @Test
  void resultsOfTwoVersionsAreCompared() throws IOException {
    Path before = Files.writeString(folder.resolve("before.json"), result("[20, 40, 30, 30]"));
    Path after = Files.createDirectory(folder.resolve("after"));
    Files.writeString(after.resolve("crash.json"), result("[45, 44, 46]"));
    StringWriter output = new StringWriter();
    int code = run(output, new StringWriter(), "--compare", before.toString(), after.toString());
    assertEquals(0, code);
    String text = output.toString();
    assertThat(text).matches("(?s).*kill -9, ms +Primacy +30 +45 +1\\.50 +worse.*");
    assertThat(text).contains("spread:%n  Crash, kill -9, Primacy: 1.50".formatted());
  }

  @Test
  void aDifferenceWithinTheSpreadIsNotMarked() throws IOException {
    Path before = Files.writeString(folder.resolve("before.json"), result("[20, 40, 30, 30]"));
    Path after = Files.writeString(folder.resolve("after.json"), result("[39, 44, 46]"));
    StringWriter output = new StringWriter();
    run(output, new StringWriter(), "--compare", before.toString(), after.toString());
    assertThat(output.toString()).contains("No figure is worse");
  }

  @Test
  void twoBuildsAreMeasuredInAlternation() throws Exception {
    Path order = folder.resolve("order");
    BuildComparison comparison =
        new BuildComparison(
            checkout("old", "echo old >> " + order + "; " + writing(result("[20]"))),
            checkout("new", "echo new >> " + order + "; " + writing(result("[30]"))),
            folder);
    assertEquals(List.of(), comparison.run(List.of("crash"), 2, run -> {}));
    assertEquals(List.of("old", "new", "new", "old"), Files.readAllLines(order));
    Result after = ResultFolder.readFile(folder.resolve("after/crash.json"));
    assertEquals(List.of(30.0, 30.0), after.figures().get(0).values());
  }

  @Test
  void aFailedRunOfABuildIsReported() throws Exception {
    BuildComparison comparison =
        new BuildComparison(
            checkout("old", "echo broken; exit 70"),
            checkout("new", writing(result("[30]"))),
            folder);
    Path log = folder.resolve("before-crash-1.log");
    assertEquals(
        List.of("round 1 of 1, crash, before: exit code 70, see " + log),
        comparison.run(List.of("crash"), 1, run -> {}));
    assertEquals("broken\n", Files.readString(log));
  }

  /** A source tree whose launcher is a script. */
  private Path checkout(String name, String script) throws IOException {
    Path checkout = Files.createDirectory(folder.resolve(name));
    Path launcher = Files.writeString(checkout.resolve("primacy"), "#!/bin/sh\n" + script + "\n");
    assertTrue(launcher.toFile().setExecutable(true));
    return checkout;
  }

  /** Writes a result to the folder that follows the option --out. */
  private static String writing(String json) {
    return "for last; do :; done; cat > $last/crash.json <<'END'\n" + json + "END";
  }

  private static String result(String values) {
    return """
    {"name": "crash", "title": "Crash", "about": "", "baseline": "LeaderLatch",
     "setting": {"date": "2026-01-02", "quick": false, "java": "", "system": "",
      "processor": "", "processors": 2, "loadBefore": 0, "versions": {}},
     "figures": [{"peer": "Primacy", "quantity": "kill -9", "unit": "ms", "values": %s}],
     "goals": [{"peer": "Primacy", "quantity": "kill -9", "against": "", "atMost": 1,
      "removed": 0}]}
    """
        .formatted(values);
  }

  private static int run(StringWriter output, StringWriter errors, String... arguments) {
    List<String> all = new ArrayList<>(List.of("bench"));
    all.addAll(List.of(arguments));
    return BenchMain.commandLine()
        .setOut(new PrintWriter(output))
        .setErr(new PrintWriter(errors))
        .execute(all.toArray(String[]::new));
  }

  private static List<String> names(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }
}
