package io.primacy.election.tck.internal.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.tck.internal.report.TckReport.Result;
import io.primacy.election.tck.internal.report.TckReport.Verdict;
import io.primacy.election.tck.internal.timing.Leniency;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReportFilesTest {

  @Test
  void aStoresTextAddsNoTagsOrLinesToTheMarkdown(@TempDir Path folder) throws IOException {
    Result failed =
        new Result(
            "WRITE-1",
            "Writes",
            "A title",
            Verdict.FAILED,
            1,
            "expected <a|b>",
            List.of(),
            Leniency.forRepetition("<b> was late"));
    Duration second = Duration.ofSeconds(1);
    TckReport report =
        new TckReport(
            "store",
            "<unknown>",
            Instant.EPOCH,
            List.of(),
            Map.of("<key>", "one\n<!-- two"),
            List.of(failed),
            new TestedSetup(OptionalInt.empty(), second, second, Set.of(), List.of()),
            Optional.empty());

    ReportFiles.write(report, folder);

    assertThat(folder.resolve("store.md"))
        .content()
        .contains("* &lt;key>: one &lt;!-- two\n", "expected &lt;a\\|b>")
        .doesNotContain("<");
  }
}
