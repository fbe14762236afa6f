package io.primacy.election.tck;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.tck.internal.report.Specification;
import io.primacy.election.tck.internal.report.TckReport;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the kit itself: exactly the rules in {@code mutants.txt} detect each mutant, and each rule
 * detects a mutant.
 */
class MutantTest {

  private static final String STORE_RULES =
      "WRITE-*,VERSION-*,READ-*,HINT-*,KEY-*,CALL-*,CLOSE-*,FAULT-*";
  private static final String ELECTION_RULES =
      "LEAD-*,TOKEN-*,STAND-*,HAND-*,ORDER-*,REAP-*,TELL-*,HEAL-*,MEND-*,PROC-*,SHARD-*,LOCK-*";

  private static final Map<String, String> LISTED = listed();
  private static final Logger LOGGER = Logger.getLogger("io.primacy");

  @BeforeAll
  static void disableLog() {
    LOGGER.setLevel(Level.OFF);
  }

  @AfterAll
  static void enableLog() {
    LOGGER.setLevel(null);
  }

  static List<Mutant> storeMutants() {
    return Stream.of(
            WriteMutants.all(),
            ReadMutants.all(),
            HintMutants.all(),
            KeyAndCallMutants.all(),
            FaultMutants.all(),
            ConcurrencyMutants.all(),
            WriterMutants.all())
        .flatMap(List::stream)
        .toList();
  }

  static List<Mutant> electionMutants() {
    return Stream.of(
            LeadershipMutants.all(),
            CandidateMutants.all(),
            OperatorMutants.all(),
            CallbackMutants.all(),
            WaitingMutants.all(),
            RecoveryMutants.all(),
            ProcessMutants.all(),
            ShardGroupMutants.all(),
            LockMutants.all())
        .flatMap(List::stream)
        .toList();
  }

  @ParameterizedTest
  @MethodSource("storeMutants")
  @Tag("soak")
  void theListedRulesDetectAStoreMutant(Mutant mutant) {
    requireDetected(mutant, STORE_RULES);
  }

  @ParameterizedTest
  @MethodSource("electionMutants")
  @Tag("soak")
  void theListedRulesDetectAnElectionMutant(Mutant mutant) {
    requireDetected(mutant, ELECTION_RULES);
  }

  private static List<Mutant> allMutants() {
    return Stream.concat(storeMutants().stream(), electionMutants().stream()).toList();
  }

  static List<Mutant> someMutants() {
    List<Mutant> all = allMutants();
    return IntStream.range(0, all.size()).filter(i -> i % 10 == 0).mapToObj(all::get).toList();
  }

  /* All mutants need several minutes, for which every store would wait. */
  @ParameterizedTest
  @MethodSource("someMutants")
  @Tag("service")
  void theListedRulesDetectEveryTenthMutant(Mutant mutant) {
    boolean isOfStore = storeMutants().stream().map(Mutant::name).anyMatch(mutant.name()::equals);
    requireDetected(mutant, isOfStore ? STORE_RULES : ELECTION_RULES);
  }

  /* The full check runs all rules on each mutant, to find rules that are missing in the list. A few
  rules detect a mutant only with the timing that they have in a complete run. */
  private static void requireDetected(Mutant mutant, String allRules) {
    String listed = LISTED.get(mutant.name());
    boolean isFullCheck = System.getProperty("soak") != null;
    if (isFullCheck || !listed.equals(row(mutant.failing(listed.replace(" ", ""))))) {
      assertEquals(listed, row(mutant.failing(allRules)));
    }
  }

  @Test
  void theListContainsAllMutants() {
    Set<String> names =
        allMutants().stream().map(Mutant::name).collect(Collectors.toCollection(TreeSet::new));

    assertEquals(names, new TreeSet<>(LISTED.keySet()));
  }

  @Test
  void everyRuleDetectsAMutant() {
    Set<String> detecting =
        LISTED.values().stream()
            .flatMap(rules -> Stream.of(rules.split(", ")))
            .collect(Collectors.toSet());

    List<String> unused =
        TckRun.rules().stream()
            .map(TckReport.Result::id)
            .filter(id -> !detecting.contains(id))
            .toList();

    assertEquals(List.of(), unused, "Rules that detect no mutant");
  }

  /** Rules in the order of the specification. */
  static String row(Set<String> broken) {
    return TckRun.rules().stream()
        .map(TckReport.Result::id)
        .filter(broken::contains)
        .collect(Collectors.joining(", "));
  }

  private static Map<String, String> listed() {
    return Specification.mutants().stream()
        .collect(
            Collectors.toMap(
                Specification.KnownMutant::name, m -> String.join(", ", m.detectedBy())));
  }
}
