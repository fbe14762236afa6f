package io.primacy.election.tck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.internal.text.Release;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Setting;
import io.primacy.election.tck.internal.history.HistoryChecker;
import io.primacy.election.tck.internal.history.HistoryFile;
import io.primacy.election.tck.internal.history.Violation;
import io.primacy.election.tck.internal.report.TckReport;
import io.primacy.election.tck.internal.timing.LoadMeter;
import io.primacy.election.tck.internal.timing.MachineLoad;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.testing.Seeds;
import io.primacy.testing.ShiftInFailures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.testkit.engine.EngineExecutionResults;

/** Reports and failures of the kit. */
@ExtendWith(ShiftInFailures.class)
class KitTest {

  @TempDir Path reports;

  @Test
  void theSimulatedStorePassesInVirtualTime() throws Exception {
    theSimulatedStorePassesInVirtualTimeWhateverTheSeed(1);
  }

  @ParameterizedTest
  @ValueSource(longs = {2, 3, 4, 5, 6, 7, 8, 9, 10})
  @Tag("slow")
  void theSimulatedStorePassesInVirtualTimeWhateverTheSeed(long seed) throws Exception {
    Whole.seed = Seeds.shifted(seed);

    run(Whole.class, "*");

    String json = Files.readString(reports.resolve("simulated.json"));
    assertThat(json).contains("\"status\": \"PASSED\"");
    assertThat(json).contains("\"complete\": true");
    assertThat(json)
        .containsIgnoringWhitespaces(
            "{\"name\": \"leaks a thread\", \"verdict\": \"KILLED\","
                + " \"by\": [\"CLOSE-5\", \"FAULT-8\"]}");
    assertThat(json).contains("\"passed\": " + TckRun.rules().size() + ",");
    assertThat(json).contains("\"REMOTE_CLIENTS\": \"verified\"");
    for (String field : List.of("version", "kit", "date")) {
      assertThat(json).contains("\"" + field + "\": \"");
    }
    assertThat(Files.readString(reports.resolve("simulated.md")))
        .contains("PASSED: ", Release.name());
    assertThat(json).contains("\"release\": \"" + Release.name());
    assertTrue(Pattern.compile("\"date\": \"[0-9-]{10}T[0-9:]{8}Z").matcher(json).find(), json);
  }

  @Test
  void aRunOfSomeRulesIsNotComplete() throws Exception {
    run(Whole.class, "WRITE-1,READ-*");

    String json = Files.readString(reports.resolve("simulated.json"));
    assertThat(json).contains("\"status\": \"PARTIAL\"");
    assertThat(json).contains("\"complete\": false");
    assertThat(json).contains("\"passed\": 7,");
    assertThat(Files.readString(reports.resolve("simulated.md")))
        .contains("PARTIAL (certifies nothing)");
  }

  @Test
  void theReportIsWrittenAfterEveryRuleAndAnOldOneIsDeleted() throws IOException {
    Watching.report = Files.createFile(reports.resolve("simulated.json"));
    Watching.found.clear();

    run(Watching.class, "WRITE-1,WRITE-2");

    assertEquals(List.of(false, true), Watching.found.stream().distinct().toList());
  }

  @Test
  void aFaultThatTheHarnessCannotInjectIsNotClaimed() throws Exception {
    run(WithoutFaults.class, "CALL-8");

    String json = Files.readString(reports.resolve("simulated.json"));
    assertThat(json)
        .containsIgnoringWhitespaces(
            "\"verdict\": \"NOT_CLAIMED\", \"millis\": 0,"
                + " \"detail\": \"the harness cannot inject STOP_ONE_SERVER\"");
  }

  @Test
  @Tag("slow")
  void aPromiseThatTheHarnessCannotPutToTheTestFails() throws Exception {
    run(WithoutFaults.class, "*");

    String json = Files.readString(reports.resolve("simulated.json"));
    assertThat(json).contains("\"status\": \"FAILED\"");
    String md = Files.readString(reports.resolve("simulated.md"));
    assertTrue(
        md.lines()
            .anyMatch(line ->
                line.startsWith("| VERSION-3 |")
                    && line.contains("| FAILED |")
                    && line.contains(
                        "VERSION-3 failed: The provider declares SURVIVES_FULL_RESTART, but the harness cannot"
                            + " inject RESTART_SERVICE")),
        md);
  }

  @Test
  @Tag("slow")
  void aHarnessWithoutFaultsPassesIfNothingThatNeedsThemIsPromised() throws Exception {
    run(WithoutPromises.class, "*");

    String json = Files.readString(reports.resolve("simulated.json"));
    assertThat(json).contains("\"status\": \"PASSED\"");
  }

  @Test
  void aRuleThatFailsLeavesItsWholeHistory() throws Exception {
    LeadershipMutants.all().stream()
        .filter(mutant -> mutant.name().equals("reports every leadership as held forever"))
        .findFirst()
        .orElseThrow()
        .select();

    run(Mutant.Kit.class, "LEAD-4");

    Path kept = reports.resolve("simulated-LEAD-4.history.jsonl");
    List<Violation> violations = HistoryChecker.check(HistoryFile.read(List.of(kept)));
    assertThat(violations).anyMatch(v -> v.property().equals("S2"));
    String report = Files.readString(reports.resolve("simulated.md"));
    assertThat(report).contains("| LEAD-4 | A leader that is cut off stops");
    String json = Files.readString(reports.resolve("simulated.json"));
    assertThat(json).contains("Complete history: " + kept);
    assertThat(json).contains("both led for");
    assertTrue(
        Pattern.compile("answered \\d+ of \\d+ calls .* \\d+ ms at most").matcher(json).find(),
        json);
  }

  @Test
  void aFailureOfAStoreRuleStatesCallsResultsRequirementAndWhatToCheck() throws Exception {
    WriteMutants.all().stream()
        .filter(mutant -> mutant.name().equals("overwrites an existing record with a create"))
        .findFirst()
        .orElseThrow()
        .select();

    run(Mutant.Kit.class, "WRITE-2");

    String json = Files.readString(reports.resolve("simulated.json"));
    for (String expected :
        List.of(
            "WRITE-2 failed: b wrote 'second' to tck/write, expected version 0. Expected Conflict,"
                + " but the store returned Committed, version ",
            "Required: An existing record is not created again. A write with expected version 0 MUST"
                + " return `Conflict`",
            "Check: use the store's conditional create",
            "a writes 'first' to tck/write, expected version 0 -> Committed, version ")) {
      assertThat(json).contains(expected);
    }
  }

  @Test
  void aFailureAfterFullDisksStatesThatCommittedWritesHaveDisappeared() throws Exception {
    WriteMutants.all().stream()
        .filter(mutant -> mutant.name().equals("loses all records in a restart"))
        .findFirst()
        .orElseThrow()
        .select();

    run(Mutant.Kit.class, "FAULT-12");

    String json = Files.readString(reports.resolve("simulated.json"));
    assertThat(json).contains("FAULT-12 failed: Committed writes have disappeared: the last");
  }

  @Test
  void aStoreThatKeepsNothingGrantsATokenTwice() throws Exception {
    run(KeepingNothing.class, "TOKEN-8");

    String json = Files.readString(reports.resolve("simulated.json"));
    assertThat(json).contains("TOKEN-8 failed: Expected a token larger than ");
  }

  @Test
  void aHybridLogicalClockOfTheStoreIsAccepted() throws Exception {
    run(Hybrid.class, "VERSION-*");

    String json = Files.readString(reports.resolve("simulated.json"));
    assertThat(json).contains("\"passed\": 7,");
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "20, 1"})
  void aRuleIsRepeatedIfTheMachineWasTooSlow(double load, int passed) throws Exception {
    LateOnce.slowdown = load;

    run(LateOnce.class, "WRITE-1");

    String json = Files.readString(reports.resolve("simulated.json"));
    assertThat(json).contains("\"passed\": " + passed + ",");
    assertThat(json).contains("\"repeated\": " + passed + ",");
  }

  @Test
  void everyReportSaysWhatWasStretchedAndWhyARuleWasRepeated() throws Exception {
    LateOnce.slowdown = 5;

    run(LateOnce.class, "WRITE-1");

    String reason = "the machine was too slow: threads ran 5.0 times slower";
    String json = Files.readString(reports.resolve("simulated.json"));
    assertThat(json).contains("\"stretched\": 1,");
    assertThat(json)
        .containsIgnoringWhitespaces(
            "\"leaseFactor\": 2.5, \"limitFactor\": 2.5, \"repetitions\": [\"" + reason);
    for (String file : List.of("simulated.md", "simulated.html")) {
      String text = Files.readString(reports.resolve(file));
      for (String expected :
          List.of(
              "not run. Replication is untested. Rules with a stretched lease or time limit: 1. Repeated rules: 1.",
              "0.5 s (up to 1.25 s while the machine was busy)",
              "Lease stretched by a factor of 2.5.",
              "Time limits stretched by a factor of 2.5.",
              "Repeated because " + reason)) {
        assertThat(text).contains(expected);
      }
    }
  }

  @Test
  void aReportOfAnIdleMachineMentionsNoLeniency() throws Exception {
    run(Whole.class, "WRITE-1");

    String json = Files.readString(reports.resolve("simulated.json"));
    assertThat(json).contains("\"stretched\": 0,\n  \"repeated\": 0,");
    assertThat(Files.readString(reports.resolve("simulated.md")))
        .contains(" not run. Replication is untested.\n");
  }

  @Test
  void aChapterStillRunsIfTheVendorsNestedClassHasItsName() throws Exception {
    assertThat(containerFailures(run(Shadowing.class, "READ-*"))).isEmpty();

    assertThat(Files.readString(reports.resolve("simulated.md"))).contains(": 6 passed, 0 failed,");
  }

  @ParameterizedTest
  @CsvSource({
    "WRTE-1, Closest: WRITE-1.",
    "write-1, Closest: WRITE-1.",
    "'READ-1,CAL-*', Closest: CALL-*.",
    "nothing, 'There are WRITE-*, VERSION-*, READ-*,'"
  })
  void aPatternThatMatchesNoRuleFailsTheRun(String rules, String help) {
    String message = containerFailures(run(Whole.class, rules));

    assertThat(message).contains("tck.rules: no rule matches '");
    assertThat(message).contains(help);
  }

  @Test
  void theReportForABrowserShowsWhatEachRuleDemandsAndWhatItCatches() throws Exception {
    run(Whole.class, "WRITE-1");

    String html = Files.readString(reports.resolve("simulated.html"));
    assertThat(html).contains("PARTIAL (certifies nothing): 1 passed");
    assertThat(html).contains("<td>WRITE-1</td><td>A missing record is created. The expected");
    assertThat(html).contains("<th>makes every candidate leader</th><td>LEAD-1, LEAD-2");
  }

  @Test
  void noRuleIdIsUsedTwice() {
    List<String> ids = TckRun.rules().stream().map(TckReport.Result::id).toList();

    assertEquals(ids.size(), Set.copyOf(ids).size());
  }

  private static String containerFailures(EngineExecutionResults results) {
    return results.containerEvents().failed().stream()
        .flatMap(event -> event.getPayload().stream())
        .map(String::valueOf)
        .reduce("", String::concat);
  }

  private EngineExecutionResults run(Class<?> kit, String rules) {
    return KitRuns.run(kit, rules, reports);
  }

  static class Whole extends ElectionTck {
    static long seed = 1;

    @Override
    protected BackendHarness harness() {
      return new SimulatedHarness(VirtualTime.seeded(seed));
    }
  }

  /** The store, not the writer, chooses times as versions. */
  static class Hybrid extends ElectionTck {
    @Override
    protected BackendHarness harness() {
      return TimeVersions.harness(
          VirtualTime.seeded(1), true, (c, h) -> h.time.time().wallMillis(), false);
    }
  }

  /** Answers the first write too late. */
  static class LateOnce extends ElectionTck {
    static double slowdown;

    @Override
    LoadMeter startMeter(Environment environment) {
      return (last, part) -> new MachineLoad(slowdown, 0, 1);
    }

    @Override
    protected BackendHarness harness() {
      AtomicBoolean wasLate = new AtomicBoolean();
      return new SimulatedHarness(Environment.system()) {
        private final ElectionProvider provider =
            new Changed(
                super.provider(),
                super.provider().capabilities(),
                (backend, context) ->
                    new MutantBackend(backend, context) {
                      @Override
                      public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v) {
                        return wasLate.getAndSet(true)
                            ? right.write(k, e, v)
                            : CompletableFuture.completedStage(
                                new WriteOutcome.Unknown(new BackendException("late")));
                      }
                    });

        @Override
        public ElectionProvider provider() {
          return provider;
        }
      };
    }
  }

  /** Looks for the report whenever a client is opened. */
  static class Watching extends ElectionTck {
    static final List<Boolean> found = new ArrayList<>();
    static Path report = Path.of("");

    @Override
    protected BackendHarness harness() {
      return new SimulatedHarness(VirtualTime.seeded(1)) {
        @Override
        public Map<String, String> settings(String node) {
          found.add(Files.exists(report));
          return super.settings(node);
        }
      };
    }
  }

  /** Its servers are empty after each restart. */
  static class KeepingNothing extends ElectionTck {
    @Override
    protected BackendHarness harness() {
      VirtualTime time = VirtualTime.seeded(1);
      return new SimulatedHarness(time) {
        private SimulatedStore servers = SimulatedStore.in(time);

        @Override
        public ElectionProvider provider() {
          return servers;
        }

        @Override
        public Outage stopService() {
          servers.stop();
          return () -> servers = SimulatedStore.in(time);
        }
      };
    }
  }

  static class WithoutFaults extends ElectionTck {
    @Override
    protected BackendHarness harness() {
      return new SimulatedHarness(VirtualTime.seeded(3)) {
        @Override
        public Set<Fault> faults() {
          return EnumSet.noneOf(Fault.class);
        }

        @Override
        public Map<String, String> about() {
          return Map.of("client", "none");
        }
      };
    }
  }

  static class WithoutPromises extends ElectionTck {
    @Override
    protected BackendHarness harness() {
      return new StoreMutantHarness(VirtualTime.seeded(3), (b, c, h) -> b) {
        private final ElectionProvider provider =
            new Changed(storeItself(), EnumSet.noneOf(Capability.class), (b, c) -> b);

        @Override
        public ElectionProvider provider() {
          return provider;
        }

        @Override
        public Set<Fault> faults() {
          return EnumSet.noneOf(Fault.class);
        }
      };
    }
  }

  /** A provider with other capabilities or another backend. */
  private record Changed(
      ElectionProvider right,
      Set<Capability> capabilities,
      BiFunction<ElectionBackend, BackendContext, ElectionBackend> change)
      implements ElectionProvider {

    @Override
    public String name() {
      return right.name();
    }

    @Override
    public List<Setting<?>> settings() {
      return right.settings();
    }

    @Override
    public ElectionBackend open(BackendContext context) {
      return change.apply(right.open(context), context);
    }
  }

  static class Shadowing extends Whole {
    @Nested
    class Reads {
      @Test
      void nothing() {}
    }
  }
}
