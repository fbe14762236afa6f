package io.primacy.election.node.operate;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.ElectionView;
import io.primacy.election.service.internal.ElectionSnapshot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine.Help.Ansi;

/** Compares the commands with situations.txt, and with what the nodes really do. */
class SituationsTest {

  private static final String TABLE = "io.primacy.election.node.operate.Situation#";

  @ParameterizedTest
  @MethodSource(TABLE + "ofLeaders")
  @Tag("slow")
  void theCommandsAnswerAsInTheTable(Situation situation) {
    TreeMap<Integer, Answers> seen = new TreeMap<>();
    situation.play(
        5,
        (pair, second) -> {
          Answers answers = new Answers(pair.status());
          requireTruth(answers, pair.worker());
          seen.put(second, answers);
        });

    assertThat(
            situation.rows().stream()
                .map(row -> cells(List.copyOf(seen.subMap(row.from(), row.to()).values())))
                .toList())
        .as(situation.toString())
        .isEqualTo(situation.rows().stream().map(Situation.Row::commands).toList());
  }

  @ParameterizedTest
  @MethodSource(TABLE + "ofShards")
  @Tag("slow")
  void theCommandsAnswerForShardsAsInTheTable(Situation situation) {
    TreeMap<Integer, List<String>> seen = new TreeMap<>();
    situation.playShards(
        15,
        (workers, second) -> {
          String verdict =
              switch (DoctorCommand.summary(workers.doctor())) {
                case "Nothing is wrong." -> "well";
                case "Something is wrong, see above." -> "bad";
                default -> "note";
              };
          seen.put(
              second,
              List.of(
                  verdict,
                  workers.refusals("n1").isEmpty() ? "yes" : "no",
                  workers.refusals("n3").isEmpty() ? "yes" : "no"));
        });

    assertThat(
            situation.rows().stream()
                .map(row -> columns(seen.subMap(row.from(), row.to()).values()))
                .toList())
        .as(situation.toString())
        .isEqualTo(situation.rows().stream().map(Situation.Row::commands).toList());
  }

  private static String columns(Collection<List<String>> answers) {
    return Stream.of(0, 1, 2)
        .map(column -> answers.stream().map(each -> each.get(column)).distinct().sorted())
        .map(cell -> cell.collect(Collectors.joining(" ")))
        .collect(Collectors.joining(" | "));
  }

  @ParameterizedTest
  @CsvSource({
    "START_FAILS, 8",
    "START_FAILS, 120",
    "SLOW_START_FAILS, 120",
    "WORK_DIES, 120",
    "PROCESS_DIES, 180"
  })
  void aBrokenStandbyTakesOverAsPredicted(SimulatedPair.Fault fault, int second) {
    try (SimulatedPair pair = new SimulatedPair(List.of("big"), fault)) {
      pair.advanceTo(second);
      Answers answers = new Answers(pair.status());

      assertThat(answers.doctor()).contains("without small, the work depends on big");
      assertThat(answers.texts()).noneMatch(text -> text.matches("(?s).*(is|have) no leader.*"));
      assertThat(pair.isReplaced("small")).isTrue();
    }
  }

  /* The cool-down is shorter than the interval at which the table is checked. */
  @Test
  void stopCheckNamesAStandbyThatIsCoolingDown() {
    try (SimulatedPair pair =
        new SimulatedPair(List.of("big"), SimulatedPair.Fault.WORK_DIES_LATE)) {
      List<String> refusals = new ArrayList<>();
      for (int second = 90; second <= 110; second++) {
        pair.advanceTo(second);
        var verdict = new Answers(pair.status()).stopCheck("small");
        if (!verdict.harmless()) {
          refusals.add(verdict.sentence());
        }
      }

      assertThat(refusals)
          .isNotEmpty()
          .allMatch(text -> text.contains("no other node may lead yet. big is cooling down until"));
    }
  }

  @Test
  void theStatusOfAnOutageIsShortAndBeginsWithIt() {
    try (SimulatedPair pair =
        new SimulatedPair(List.of("big", "small"), SimulatedPair.Fault.START_FAILS)) {
      pair.advanceTo(120);
      String status = pair.status().text(Ansi.OFF);
      String prose = status.split("\\R\\R", -1)[1];

      assertThat(prose).startsWith("ledger  nobody works").contains("big failed", "small failed");
      assertThat(prose.lines()).hasSizeLessThanOrEqualTo(8);
      assertThat(status)
          .containsOnlyOnce("primacy resume")
          .containsPattern("big +10 +in \\d+ s")
          .doesNotContain("cooling down");
    }
  }

  private static void requireTruth(Answers answers, Optional<String> worker) {
    ElectionSnapshot election = answers.preview().election();
    for (String text : answers.texts()) {
      assertThat(text.indexOf("primacy resume"))
          .as(text)
          .isEqualTo(text.lastIndexOf("primacy resume"));
      if (worker.isPresent()) {
        assertThat(text).doesNotContain("nobody works", "has no leader", "has no live leader");
      }
      if (election.livingCandidates().size() == 2) {
        assertThat(text)
            .doesNotContain("no candidate is alive", "there is no leader", "would have no leader");
      }
    }
    if (worker.filter(node -> !election.details().failures().containsKey(node)).isPresent()) {
      assertThat(answers.doctor()).doesNotContain("keeps failing");
    }
    for (ElectionView.Candidate each : election.view().candidates()) {
      if (election.failedToStart(each)) {
        assertThat(answers.verdict()).isNotEqualTo("well");
        assertThat(answers.stopCheck(each.node()).harmless()).isTrue();
        worker.ifPresent(node -> assertThat(answers.stopCheck(node).harmless()).isFalse());
      }
    }
    for (String lost : new LostLeaders(election).describeAll()) {
      assertThat(answers.doctor()).contains(lost).doesNotContain("tolerates");
      assertThat(answers.explain()).contains(lost);
      assertThat(answers.stopCheck("small").sentence()).contains(lost);
    }
  }

  private static String cells(List<Answers> seen) {
    return Stream.of(
            seen.stream().map(Answers::verdict), mayStop(seen, "big"), mayStop(seen, "small"))
        .map(cell -> cell.distinct().sorted().collect(Collectors.joining(" ")))
        .collect(Collectors.joining(" | "));
  }

  private static Stream<String> mayStop(List<Answers> seen, String node) {
    return seen.stream().map(each -> each.stopCheck(node).harmless() ? "yes" : "no");
  }

  private record Answers(StatusReport status) {

    SuccessionPreview preview() {
      return new SuccessionPreview(status.snapshot().elections().get(0));
    }

    String verdict() {
      return switch (DoctorCommand.summary(ElectionDiagnosis.findings(preview().election()))) {
        case "Nothing is wrong." -> "well";
        case "Something is wrong, see above." -> "bad";
        default -> doctor().contains("was lost") ? "lost" : "note";
      };
    }

    String doctor() {
      return ElectionDiagnosis.findings(preview().election()).stream()
          .map(Finding::message)
          .collect(Collectors.joining("\n"));
    }

    String explain() {
      return String.join(
          "\n", new ExplainCommand.Explanation(preview(), status.config().timing()).sentences());
    }

    StopCheckCommand.StopVerdict stopCheck(String node) {
      return StopCheckCommand.check(preview(), node);
    }

    List<String> texts() {
      return List.of(
          status.text(Ansi.OFF),
          doctor(),
          explain(),
          stopCheck("big").sentence(),
          stopCheck("small").sentence());
    }
  }
}
