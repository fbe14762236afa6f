package io.primacy.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.primacy.testing.Modules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks docs/vendors/results.md against the specification and the reports of this build. */
class ResultsPageTest {

  private static final Path ROOT = Path.of("..", "..").toAbsolutePath().normalize();
  private static final Path PAGE = ROOT.resolve("docs/vendors/results.md");
  private static final String SERVICE =
      "src/main/resources/META-INF/services/io.primacy.election.spi.ElectionProvider";

  private static final Pattern RULE_OF_SPEC = Pattern.compile("(?m)^\\*\\*([A-Z]+-\\d+): ");
  private static final Pattern RULE = Pattern.compile("[A-Z]+-\\d+");
  private static final Pattern ROW_OF_README = Pattern.compile("\\.md\\) \\| `(\\w+)` \\|");
  private static final Pattern ROW =
      Pattern.compile("(?m)^\\| (\\S+) \\|[^|]*\\| passed: \\d+ of \\d+ \\|[^|]*\\|([^|]*)\\|$");

  @Test
  void thePageNamesOnlyExistingRules() throws IOException {
    Set<String> rules = found(RULE_OF_SPEC, Files.readString(ROOT.resolve("docs/vendors/spec.md")));
    List<MatchResult> rows = ROW.matcher(Files.readString(PAGE)).results().toList();
    assertThat(rules).isNotEmpty();
    assertThat(rows).isNotEmpty();
    for (MatchResult row : rows) {
      Set<String> notClaimed = found(RULE, row.group(2));
      assertThat(notClaimed).as(row.group()).isSubsetOf(rules);
    }
  }

  @Test
  void thePageListsTheExistingStores() throws IOException {
    Set<String> stores = found(ROW, Files.readString(PAGE));

    assertThat(stores.stream().map(store -> Modules.folderOf("election-" + store)))
        .containsAll(publishedStores());
  }

  @Test
  void theReadmeListsTheStoresThatHavePassed() throws IOException {
    List<MatchResult> rows =
        ROW_OF_README.matcher(Files.readString(ROOT.resolve("README.md"))).results().toList();
    List<String> page = Files.readAllLines(PAGE);

    assertThat(rows.stream().map(row -> Modules.folderOf("election-" + row.group(1))))
        .containsExactlyInAnyOrderElementsOf(publishedStores());
    for (MatchResult row : rows) {
      assertThat(page)
          .filteredOn(line -> line.startsWith("| " + row.group(1) + " |"))
          .singleElement()
          .asString()
          .contains("| passed: ");
    }
  }

  @Test
  @Tag("service")
  void thePageMatchesTheReportOfEachBackend() throws IOException {
    List<TckComparison.KitReport> reports = new ArrayList<>();
    for (Path module : modules()) {
      for (Path file : reports(module)) {
        reports.add(TckComparison.KitReport.read(file));
      }
    }
    reports.removeIf(report -> report.status().equals("PARTIAL")); // From a run of single rules.
    assumeFalse(reports.isEmpty(), "the whole kit has not run on any store");
    List<String> page = Files.readAllLines(PAGE);
    for (TckComparison.KitReport report : reports) {
      String row = TckComparison.row(report).strip();
      // The result of a run on a busy machine neither confirms nor contradicts the page.
      UnaryOperator<String> compared =
          report.status().equals("INCONCLUSIVE")
              ? line -> line.replaceFirst("\\| \\w+: \\d+ of \\d+[^|]*", "")
              : UnaryOperator.identity();
      assertThat(page.stream().map(compared))
          .as("If the report is right, write this into docs/vendors/results.md: %s", row)
          .contains(compared.apply(row));
    }
  }

  private static Set<String> found(Pattern pattern, String text) {
    return pattern
        .matcher(text)
        .results()
        .map(found -> found.group(Math.min(1, found.groupCount())))
        .collect(Collectors.toSet());
  }

  private static List<Path> publishedStores() {
    return modules().stream()
        .filter(module -> !module.startsWith(ROOT.resolve("examples")))
        .filter(module -> Files.exists(module.resolve(SERVICE)))
        .toList();
  }

  private static List<Path> modules() {
    return Stream.of(ROOT, ROOT.resolve("extensions"), ROOT.resolve("examples"))
        .flatMap(folder -> children(folder).stream())
        .filter(module -> Files.exists(module.resolve("pom.xml")))
        .toList();
  }

  private static List<Path> reports(Path module) {
    Path folder = module.resolve("target/tck");
    return Files.isDirectory(folder)
        ? children(folder).stream().filter(file -> file.toString().endsWith(".json")).toList()
        : List.of();
  }

  private static List<Path> children(Path folder) {
    try (Stream<Path> found = Files.list(folder)) {
      return found.sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
