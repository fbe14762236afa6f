package io.primacy.election.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.primacy.election.core.node.Simulation.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the core in many simulated lives of a cluster.
 *
 * <p>{@code -Dsimulation.seeds=5000000} runs more of them, {@code -Dsimulation.first=N
 * -Dsimulation.seeds=1} replays one and prints its history.
 */
class SimulationTest {

  /** A few seconds: enough to notice a broken rule while developing. */
  private static final long FEW = 1_000;

  private static final long MANY = 5_000;

  @Test
  void noSeedBreaksAPropertyOfTheElection() {
    requireSound(
        World.PLAIN, Long.getLong("simulation.first", 1), Long.getLong("simulation.seeds", FEW));
  }

  @Test
  void noSeedBreaksAPropertyIfLeasesChange() {
    requireSound(
        World.CHANGING_LEASES,
        Long.getLong("simulation.first", 1),
        Long.getLong("simulation.seeds", FEW));
  }

  @Test
  void noSeedBreaksAPropertyIfOldRecordsAreWrittenBack() {
    requireSound(
        World.OLD_RECORDS,
        Long.getLong("simulation.first", 1),
        Long.getLong("simulation.seeds", FEW));
  }

  @Test
  void noSeedBreaksAPropertyIfWritesAreSlow() {
    requireSound(
        World.SLOW_WRITES,
        Long.getLong("simulation.first", 1),
        Long.getLong("simulation.seeds", FEW / 4));
  }

  @Test
  @Tag("soak")
  void noneOfManySeedsBreaksAPropertyOfTheElection() {
    assumeTrue(Long.getLong("simulation.seeds") == null, "the seeds are given");
    requireSound(World.PLAIN, FEW + 1, MANY - FEW);
    requireSound(World.CHANGING_LEASES, FEW + 1, MANY - FEW);
    requireSound(World.OLD_RECORDS, FEW + 1, MANY - FEW);
    requireSound(World.SLOW_WRITES, FEW / 4 + 1, MANY - FEW);
  }

  private static void requireSound(World world, long first, long seeds) {
    long begun = System.nanoTime();
    List<Long> grants = new ArrayList<>();
    Optional<Long> broken =
        LongStream.range(first, first + seeds)
            .parallel()
            .filter(
                seed -> {
                  Simulation simulation = new Simulation(seed, world, Mutations.NONE, false);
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
        grants.size(), world, total, grants.size() / minutes);
    assertEquals("", broken.map(seed -> replay(seed, world)).orElse(""));
  }

  private static String replay(long seed, World world) {
    Simulation simulation = new Simulation(seed, world, Mutations.NONE, true);
    Optional<String> violation = simulation.run();
    StringBuilder text =
        new StringBuilder("seed " + seed + ": " + violation.orElse("no violation"));
    text.append("\nreplay: ./mvnw test -am -pl tests/simulation -Dtest=SimulationTest")
        .append(" -Dsimulation.seeds=1")
        .append(" -Dsimulation.first=")
        .append(seed)
        .append('\n');
    simulation.checker().notes().forEach(note -> text.append(note).append('\n'));
    return text.append(simulation.describe()).toString();
  }
}
