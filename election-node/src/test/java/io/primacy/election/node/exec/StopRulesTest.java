package io.primacy.election.node.exec;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StopRulesTest {

  private static final Set<String> OUTPUT = Set.of("pipe:log");

  private final ProcessFacts service = process(2, "", "pipe:filter", true);
  private final ProcessFacts filter = process(3, "pipe:filter", "pipe:log", false);
  private final ProcessFacts logger = process(4, "pipe:log", "file", false);
  private final ProcessFacts upload = process(5, "", "pipe:log", false);
  private final List<ProcessFacts> all = List.of(service, filter, logger, upload);

  @Test
  void aServiceComesFirstAndTheReaderOfTheOutputNever() {
    assertThat(new StopRules(List.of(service, filter, logger), all, OUTPUT).rounds(true))
        .isEqualTo(List.of(Set.of(2L), Set.of(5L), Set.of(3L)));
  }

  @Test
  void aChildWithoutAHandlerGetsTimeIfItsParentShutDown() {
    StopRules rules = new StopRules(List.of(upload), List.of(upload), OUTPUT);
    assertThat(rules.rounds(true).get(0)).isEmpty();
    assertThat(rules.rounds(false).get(0)).containsExactly(5L);
  }

  @Test
  void aFailoverWaitsOnlyForTheReaderOfTheOutput() {
    StopRules rules = new StopRules(List.of(), all, OUTPUT);
    assertThat(rules.killedAfterExit(true)).containsOnly(2L, 3L, 5L);
    assertThat(rules.killedAfterExit(false)).containsOnly(2L, 5L);
  }

  private static ProcessFacts process(long pid, String input, String output, boolean handles) {
    return new ProcessFacts(
        pid,
        1,
        Optional.of(input).filter(name -> !name.isEmpty()),
        Set.of(output),
        Set.of(output),
        handles);
  }
}
