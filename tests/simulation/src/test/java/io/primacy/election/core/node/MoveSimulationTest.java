package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.primacy.election.core.record.KeyList;
import io.primacy.election.core.record.MoveMark;
import io.primacy.election.core.record.StoreState;
import io.primacy.election.core.safety.MoveSafety;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.testing.NeedsItsSeeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Moves simulated clusters to another store, and shows that the simulation detects a wrong variant
 * of each premise in {@link MoveSafety}.
 *
 * <p>{@code -Dsimulation.first=N -Dsimulation.seeds=1} replays one run.
 */
@Tag("slow")
class MoveSimulationTest {

  private static final long FEW = 16;
  private static final long MANY = 10_000;

  /** A wrong variant must be detected within this many runs. */
  private static final long SEEDS_FOR_A_MUTANT = 2_000;

  @Test
  void noSeedBreaksAProperty() {
    requireSound(Long.getLong("simulation.first", 1), Long.getLong("simulation.seeds", FEW));
  }

  @Test
  @Tag("soak")
  void noneOfManySeedsBreaksAProperty() {
    assumeTrue(Long.getLong("simulation.seeds") == null, "the seeds are given");
    requireSound(1, MANY);
  }

  private static void requireSound(long first, long seeds) {
    long begun = System.nanoTime();
    long leaderships = 0;
    List<String> violations = new ArrayList<>();
    for (long seed = first; seed < first + seeds && violations.size() < 10; seed++) {
      MoveSimulation simulation = new MoveSimulation(seed, MoveSafety.CHECKS);
      String name = "seed " + seed + ": ";
      simulation.run().ifPresent(violation -> violations.add(name + violation));
      leaderships += simulation.leaderships();
    }
    System.out.printf(
        "simulation of moves: %d seeds, %d leaderships, %.0f s%n",
        seeds, leaderships, (System.nanoTime() - begun) / 1e9);
    assertThat(violations).isEmpty();
  }

  @Test
  @NeedsItsSeeds
  void aMarkThatIgnoresALaterWriteIsDetected() {
    requireDetected(
        new MoveSafety() {
          @Override
          public Optional<StoredRecord> toCarry(
              Optional<StoredRecord> copied, Optional<StoredRecord> present) {
            return MoveMark.recordIn(present).isPresent() && copied.isPresent()
                ? Optional.of(new StoredRecord(present.get().version(), copied.get().value()))
                : present;
          }
        });
  }

  @Test
  @NeedsItsSeeds
  void aMoveWithoutKeyListsIsDetected() {
    requireDetected(
        new MoveSafety() {
          @Override
          public boolean isListed(KeyList list, RecordKey key) {
            return true;
          }
        });
  }

  @Test
  @Tag("soak")
  @NeedsItsSeeds
  void followingAMarkIntoAnyStoreIsDetected() {
    requireDetected(
        new MoveSafety() {
          @Override
          public boolean isDestination(StoreState old, StoreState next) {
            return true;
          }
        });
  }

  @Test
  @NeedsItsSeeds
  void aBaseThatEndsWithTheMoveIsDetected() {
    requireDetected(
        new MoveSafety() {
          @Override
          public long base(StoreState state) {
            return 0;
          }
        });
  }

  @Test
  @Tag("soak")
  @NeedsItsSeeds
  void aCopyThatNeedsNoPlaceholderIsDetected() {
    requireDetected(
        new MoveSafety() {
          @Override
          public boolean mayFill(Optional<StoredRecord> inNewStore, MoveMark forwarding) {
            boolean isMissing = inNewStore.isEmpty() && !forwarding.placeholder().isEmpty();
            return isMissing || super.mayFill(inNewStore, forwarding);
          }
        });
  }

  @Test
  @NeedsItsSeeds
  void versionsAboveTheCeilingAreDetected() {
    requireDetected(
        MoveSimulation::hasJump,
        new MoveSafety() {
          @Override
          public boolean isBelowCeiling(long version, StoreState old) {
            return true;
          }
        });
  }

  private static void requireDetected(MoveSafety wrong) {
    requireDetected(seed -> true, wrong);
  }

  private static void requireDetected(LongPredicate seeds, MoveSafety wrong) {
    Optional<String> found =
        LongStream.rangeClosed(1, SEEDS_FOR_A_MUTANT)
            .filter(seeds)
            .mapToObj(seed ->
                new MoveSimulation(seed, wrong).run().map(what -> "seed " + seed + ": " + what))
            .flatMap(Optional::stream)
            .findFirst();
    System.out.println("wrong variant of a move: " + found.orElse("not detected"));
    assertThat(found).isPresent();
  }
}
