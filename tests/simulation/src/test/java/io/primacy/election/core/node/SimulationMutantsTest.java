package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.core.node.Mutations.Defect;
import io.primacy.election.core.node.Simulation.Scenario;
import io.primacy.election.core.safety.Safety;
import io.primacy.testing.NeedsItsSeeds;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Shows that the simulation detects errors: each mutant breaks a property that it must break.
 *
 * <p>Each mutant names a seed that is known to detect it. That only saves time: if the core or the
 * simulation changes and the seed no longer does, the test searches for another one and prints it.
 */
@Tag("slow")
@NeedsItsSeeds
class SimulationMutantsTest {

  private static final long SEARCHED_SEEDS = 20_000;

  private record Mutant(
      String name, long seed, Scenario scenario, Mutations mutations, Set<String> breaks) {}

  private static Mutant mutant(String name, long seed, Safety proof, String... breaks) {
    return mutant(name, seed, Mutations.of(proof), breaks);
  }

  private static Mutant mutant(String name, long seed, Mutations mutations, String... breaks) {
    return new Mutant(name, seed, Scenario.PLAIN, mutations, Set.of(breaks));
  }

  /** A mutant that shows only if leases change. */
  private static Mutant ofChangingLeases(String name, long seed, Safety proof) {
    return new Mutant(name, seed, Scenario.CHANGING_LEASES, Mutations.of(proof), Set.of("S2"));
  }

  /** A mutant that shows only if old records are written back. */
  private static Mutant ofOldRecords(String name, long seed, Safety proof, String... breaks) {
    return new Mutant(name, seed, Scenario.OLD_RECORDS, Mutations.of(proof), Set.of(breaks));
  }

  private static final List<Mutant> MUTANTS =
      List.of(
          mutant("a missing session counts as gone", 10, new Mutations.AbsentIsGone(), "S2"),
          mutant("an earlier incarnation counts as gone", 10, new Mutations.EarlierIsGone(), "S2"),
          mutant("an open session counts as gone", 1, new Mutations.OpenIsGone(), "S2"),
          mutant("the lease counts from the answer", 723, new Mutations.LeaseFromTheAnswer(), "S2"),
          mutant("the challenger waits 0.85 leases", 1, new Mutations.Impatient(), "S2"),
          mutant("the challenger trusts the clocks", 982, new Mutations.TrustsClocks(), "S2"),
          mutant("the challenger waits its own lease", 27, new Mutations.OwnLeaseForAll(), "S2"),
          ofChangingLeases("a lease is shortened at once", 46, new Mutations.ShortensAtOnce()),
          ofChangingLeases(
              "a renewal counts for the longest lease", 12, new Mutations.LongestLeaseCounts()),
          ofChangingLeases(
              "a renewal counts for the latest lease", 585, new Mutations.LatestLeaseCounts()),
          ofChangingLeases(
              "the election record contains the present lease",
              32,
              new Mutations.RecordsPresentLease()),
          mutant("nobody ever fences", 2, new Mutations.NeverFences(), "L1", "L2", "L9"),
          mutant(
              "a token is given out twice", 2, new Mutations.TokenReused(), "S1", "S3", "S4", "L1"),
          mutant(
              "tokens restart with the record",
              1039,
              new Mutations.TokenRestarts(),
              "S3",
              "S4",
              "S1"),
          ofOldRecords(
              "tokens follow an old record", 2, new Mutations.TokenTrustsTheContent(), "S21"),
          ofOldRecords(
              "incarnations follow an old record",
              38,
              new Mutations.IncarnationTrustsTheContent(),
              "S1",
              "S3"),
          mutant("an epoch is used again", 89, new Mutations.SpentIsForgotten(), "S1", "S4"),
          mutant("the floor of a resource is ignored", 1, new Mutations.NoFloor(), "S20", "L14"),
          mutant(
              "a node leads with a token below the floor",
              317,
              new Mutations.LeadsBelowFloor(),
              "S20",
              "L14"),
          mutant("a pause is ignored", 152, new Mutations.NoPause(), "S16"),
          mutant(
              "a restarted leader ignores a pause", 32, new Mutations.AnyProcessResumes(), "S16"),
          mutant("a drained node leads", 15, new Mutations.NoDrain(), "S17"),
          mutant("a leader never fails back", 17, new Mutations.NoGivingWay(), "L12"),
          mutant("a leader fails back at once", 75, new Mutations.NoHoldOff(), "S18"),
          mutant("a dead process counts as alive", 62, new Mutations.DeadIsAlive(), "S19"),
          mutant(
              "a supervisor closes another run's session", 440, new Mutations.AnyRunIsDead(), "S2"),
          mutant(
              "a supervisor closes a session before the death is certain",
              6,
              Mutations.of(Defect.SUPERVISOR_CLOSES_TOO_EARLY),
              "S2"),
          mutant(
              "a supervisor never closes a session",
              28,
              Mutations.of(Defect.SUPERVISOR_NEVER_CLOSES),
              "L13"),
          mutant(
              "the clocks hide a suspension",
              150,
              Mutations.of(Defect.CLOCKS_HIDE_SUSPENSIONS),
              "S2"),
          mutant(
              "the store ignores the expected version",
              6,
              Mutations.of(Defect.STORE_IGNORES_VERSIONS),
              "S1",
              "S2",
              "S3",
              "S4",
              "S9",
              "S14",
              "S16",
              "S17",
              "L7"),
          mutant(
              "the store forgets a hint",
              1,
              Mutations.of(Defect.STORE_LOSES_HINTS),
              "L1",
              "L2",
              "L5",
              "L6",
              "L12",
              "L13"));

  @TestFactory
  Stream<DynamicTest> eachMutantBreaksAPropertyThatItMustBreak() {
    return MUTANTS.stream()
        .map(mutant -> DynamicTest.dynamicTest(mutant.name(), () -> requireDetected(mutant)));
  }

  private static void requireDetected(Mutant mutant) {
    if (detects(mutant.seed(), mutant)) {
      return;
    }
    OptionalLong found =
        LongStream.rangeClosed(1, SEARCHED_SEEDS)
            .parallel()
            .filter(seed -> detects(seed, mutant))
            .findFirst();
    assertThat(found)
        .as("a seed up to %d with which this mutant breaks %s", SEARCHED_SEEDS, mutant.breaks())
        .isPresent();
    System.out.printf(
        "simulation: seed %d no longer detects '%s'; write seed %d into this class%n",
        mutant.seed(), mutant.name(), found.getAsLong());
  }

  private static boolean detects(long seed, Mutant mutant) {
    return new Simulation(seed, mutant.scenario(), mutant.mutations(), false)
        .run()
        .map(violation -> violation.split(":", 2)[0])
        .filter(mutant.breaks()::contains)
        .isPresent();
  }
}
