package io.primacy.election.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.primacy.election.core.node.Simulation.Scenario;
import io.primacy.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs a {@link Simulation} of the core for many seeds.
 *
 * <p>{@code -Dsimulation.seeds=5000000} runs more of them. {@code -Dsimulation.first=N
 * -Dsimulation.seeds=1} replays one, and prints its history if it fails.
 */
class SimulationTest {

  /** A few seconds: enough to notice a broken rule while developing. */
  private static final long SAMPLE = 25;

  private static final long FEW = 1_000;
  private static final long MANY = 5_000;

  @ParameterizedTest
  @EnumSource
  void aSampleOfSeedsBreaksNoProperty(Scenario scenario) {
    requireSound(scenario, 1, SAMPLE);
  }

  @Test
  @Tag("slow")
  void noSeedBreaksAPropertyOfTheElection() {
    requireSound(
        Scenario.PLAIN, Long.getLong("simulation.first", 1), Long.getLong("simulation.seeds", FEW));
  }

  @Test
  @Tag("slow")
  void noSeedBreaksAPropertyIfLeasesChange() {
    requireSound(
        Scenario.CHANGING_LEASES,
        Long.getLong("simulation.first", 1),
        Long.getLong("simulation.seeds", FEW));
  }

  @Test
  @Tag("slow")
  void noSeedBreaksAPropertyIfOldRecordsAreWrittenBack() {
    requireSound(
        Scenario.OLD_RECORDS,
        Long.getLong("simulation.first", 1),
        Long.getLong("simulation.seeds", FEW));
  }

  @Test
  @Tag("slow")
  void noSeedBreaksAPropertyIfWritesAreSlow() {
    requireSound(
        Scenario.SLOW_WRITES,
        Long.getLong("simulation.first", 1),
        Long.getLong("simulation.seeds", FEW / 4));
  }

  @Test
  @Tag("slow")
  void noSeedBreaksAPropertyIfHintsAreLost() {
    requireSound(
        Scenario.LOST_HINTS,
        Long.getLong("simulation.first", 1),
        Long.getLong("simulation.seeds", FEW / 10));
  }

  @Test
  @Tag("slow")
  void noSeedBreaksAPropertyIfWorkIsSlowOrHangs() {
    requireSound(
        Scenario.SLOW_WORK,
        Long.getLong("simulation.first", 1),
        Long.getLong("simulation.seeds", FEW / 4));
  }

  @Test
  @Tag("soak")
  void noSeedBreaksAPropertyIfWritesAreBatched() {
    requireSound(
        Scenario.BATCHED_WRITES,
        Long.getLong("simulation.first", 1),
        Long.getLong("simulation.seeds", FEW));
  }

  @Test
  @Tag("soak")
  void noneOfManySeedsBreaksAPropertyOfTheElection() {
    assumeTrue(Long.getLong("simulation.seeds") == null, "the seeds are given");
    requireSound(Scenario.PLAIN, FEW + 1, MANY - FEW);
    requireSound(Scenario.CHANGING_LEASES, FEW + 1, MANY - FEW);
    requireSound(Scenario.OLD_RECORDS, FEW + 1, MANY - FEW);
    requireSound(Scenario.SLOW_WRITES, FEW / 4 + 1, MANY - FEW);
    requireSound(Scenario.LOST_HINTS, FEW / 10 + 1, FEW);
    requireSound(Scenario.SLOW_WORK, FEW / 4 + 1, MANY - FEW);
  }

  private static void requireSound(Scenario scenario, long first, long seeds) {
    long begun = System.nanoTime();
    List<Long> grants = new ArrayList<>();
    Optional<Long> broken =
        LongStream.range(first, first + seeds)
            .parallel()
            .filter(seed -> {
              Simulation simulation = new Simulation(seed, scenario, Mutations.NONE, false);
              boolean violated = simulation.run().isPresent();
              synchronized (grants) {
                grants.add(simulation.checker().grants);
              }
              return violated;
            })
            .boxed()
            .findFirst();
    double minutes = (System.nanoTime() - begun) / 6e10;
    long total = grants.stream().mapToLong(Long::longValue).sum();
    System.out.printf(
        "simulation: %d seeds of %s, %d leaderships, %.0f seeds a minute%n",
        grants.size(), scenario, total, grants.size() / minutes);
    assertEquals("", broken.map(seed -> replay(seed, scenario)).orElse(""));
  }

  private static String replay(long seed, Scenario scenario) {
    Simulation simulation = new Simulation(seed, scenario, Mutations.NONE, true);
    Optional<String> violation = simulation.run();
    StringBuilder text =
        new StringBuilder("seed " + seed + ": " + violation.orElse("no violation"));
    text.append("\nreplay: ./mvnw test -am -pl tests/simulation -Dtest=SimulationTest")
        .append(" -Dsimulation.seeds=1")
        .append(" -Dsimulation.first=")
        .append(seed)
        .append(' ')
        .append(Seeds.option())
        .append('\n');
    simulation.checker().notes().forEach(note -> text.append(note).append('\n'));
    return text.append(simulation.describe()).toString();
  }
}
