package io.primacy.election.tck;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.primacy.election.tck.internal.report.Specification;
import io.primacy.election.tck.internal.report.Specification.RuleText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The specification and the kit contain the same rules. */
class SpecTest {

  private static final List<String> STORE_RULES =
      List.of("WRITE", "VERSION", "READ", "HINT", "KEY", "CALL", "CLOSE", "FAULT");

  @Test
  void everyRuleHasOneTestWithTheSameTitleInTheSameOrder() throws IOException {
    String tests =
        TckRun.rules().stream().map(rule -> rule.id() + " " + rule.title()).collect(joining("\n"));

    String documented =
        documented().stream().map(rule -> rule.id() + " " + rule.title()).collect(joining("\n"));

    assertEquals(tests, documented);
  }

  @Test
  void everyRuleStatesItsReason() throws IOException {
    for (RuleText rule : documented()) {
      assertFalse(rule.reason().isBlank(), rule.id());
    }
  }

  @Test
  void everyStoreRuleStatesWhatToCheck() throws IOException {
    for (RuleText rule : documented()) {
      boolean isStoreRule = STORE_RULES.contains(rule.id().replaceAll("-\\d+", ""));
      assertEquals(isStoreRule, !rule.check().isBlank(), rule.id());
    }
  }

  private static Collection<RuleText> documented() throws IOException {
    Collection<RuleText> rules =
        Specification.rules(Files.readAllLines(Path.of("../docs/vendors/spec.md"))).values();
    assertThat(rules).isNotEmpty();
    return rules;
  }
}
