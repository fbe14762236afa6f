package io.primacy.election.core.node;

import static io.primacy.election.core.node.LockChecker.GENERATION;
import static io.primacy.election.core.node.LockChecker.LATE_COMMIT;
import static io.primacy.election.core.node.LockChecker.NO_PROGRESS;
import static io.primacy.election.core.node.LockChecker.ORPHAN;
import static io.primacy.election.core.node.LockChecker.TOKEN;
import static io.primacy.election.core.node.LockChecker.TWO_HOLDERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.primacy.election.LastRecovery;
import io.primacy.election.core.node.LockSimulation.World;
import io.primacy.election.core.safety.Lease;
import io.primacy.election.core.safety.LockSafety;
import io.primacy.election.core.safety.Peer;
import io.primacy.testing.NeedsItsSeeds;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs locks in many simulated lives of a cluster, and shows that each wrong premise is found.
 * {@code -Dsimulation.first=N -Dsimulation.seeds=1} replays one seed.
 */
class LockSimulationTest {

  private static final long SEARCHED_SEEDS = 1_000;

  @ParameterizedTest
  @EnumSource
  void noSeedBreaksAPropertyOfLocks(World world) {
    requireSound(world, Long.getLong("simulation.first", 1), Long.getLong("simulation.seeds", 3));
  }

  @Test
  @Tag("soak")
  void noneOfManySeedsBreaksAPropertyOfLocks() {
    assumeTrue(Long.getLong("simulation.seeds") == null, "the seeds are given");
    requireSound(World.FAULTS, 1, 10_000);
    requireSound(World.DELETIONS, 1, 500);
    requireSound(World.DOUBTS, 1, 1_000);
    requireSound(World.RECOVERIES, 1, 1_000);
  }

  private static void requireSound(World world, long first, long seeds) {
    long grants = 0;
    long refused = 0;
    for (long seed = first; seed < first + seeds; seed++) {
      LockSimulation simulation = new LockSimulation(seed, world, LockSafety.CHECKS);
      assertThat(simulation.run()).as("seed %d of %s", seed, world).isEmpty();
      grants += simulation.checker.grants;
      refused += simulation.checker.refusedCommits;
    }
    System.out.printf(
        "locks: %d seeds of %s, %d grants, %d commits refused%n", seeds, world, grants, refused);
  }

  /**
   * A wrong premise, and what it must break.
   *
   * @param seed known to find it; after a change of the simulation, later seeds are searched
   */
  record Mutant(String name, World world, long seed, Set<String> breaks, LockSafety checks) {
    @Override
    public String toString() {
      return name;
    }
  }

  @ParameterizedTest
  @MethodSource
  @Tag("slow")
  @NeedsItsSeeds
  void eachWrongPremiseIsFound(Mutant mutant) {
    Optional<Long> found =
        LongStream.range(mutant.seed(), mutant.seed() + SEARCHED_SEEDS)
            .boxed()
            .filter(seed ->
                new LockSimulation(seed, mutant.world(), mutant.checks())
                    .run()
                    .filter(mutant.breaks()::contains)
                    .isPresent())
            .findFirst();
    assertThat(found).as("a seed that breaks one of %s", mutant.breaks()).isPresent();
    if (found.get() != mutant.seed()) {
      System.out.printf("'%s' is now found with seed %d%n", mutant, found.get());
    }
  }

  static Stream<Mutant> eachWrongPremiseIsFound() {
    return Stream.of(
        mutant("ignores the lease", 8, new IgnoresTheLease(), TWO_HOLDERS),
        mutant("does not close an expired session", 9, new ExpiredIsGone(), TWO_HOLDERS),
        mutant("closes the session before its locks", 78, new SessionClosesFirst(), TWO_HOLDERS),
        mutant("continues in a new session", 60, new NeverStartsOver(), TWO_HOLDERS, TOKEN),
        mutant("reuses the number of an attempt", 136, new ReusesAttempts(), TWO_HOLDERS, TOKEN),
        mutant("passes the buckets in any order", 21, new AnyOrder(), NO_PROGRESS),
        mutant("forgets writes with an unknown outcome", 1, new ForgetsWrites(), ORPHAN),
        mutant("forgets lost sessions", 8, new ForgetsLostSessions(), LATE_COMMIT),
        mutant("releases after an unknown commit", 14, new TrustsEveryRelease(), LATE_COMMIT),
        mutant("releases inside a transaction", 1, new IgnoresPins(), LATE_COMMIT),
        mutant("counts generations freely", 53, new AnyGeneration(), GENERATION),
        new Mutant(
            "ignores a recovery",
            World.RECOVERIES,
            87,
            Set.of(LATE_COMMIT),
            new IgnoresTheFloor()));
  }

  private static Mutant mutant(String name, long seed, LockSafety checks, String... breaks) {
    return new Mutant(name, World.FAULTS, seed, Set.of(breaks), checks);
  }

  private static final class IgnoresTheLease extends LockSafety {
    @Override
    public boolean isHeld(Lease lease) {
      return true;
    }
  }

  private static final class ExpiredIsGone extends LockSafety {
    @Override
    public boolean isGone(Peer.Status status) {
      return super.isGone(status) || status instanceof Peer.Status.Expired;
    }
  }

  private static final class SessionClosesFirst extends LockSafety {
    @Override
    public boolean keepsSessionForHeldLocks() {
      return false;
    }
  }

  private static final class NeverStartsOver extends LockSafety {
    @Override
    public boolean startsOver() {
      return false;
    }
  }

  private static final class ReusesAttempts extends LockSafety {
    @Override
    public long nextAttempt(long previous, long fresh) {
      return previous > 0 ? previous : fresh;
    }
  }

  private static final class AnyOrder extends LockSafety {
    @Override
    public List<Integer> order(Set<Integer> buckets, String owner) {
      return owner.hashCode() % 2 == 0
          ? super.order(buckets, owner)
          : buckets.stream().sorted(Comparator.reverseOrder()).toList();
    }
  }

  private static final class ForgetsWrites extends LockSafety {
    @Override
    public boolean mayTakeEffect(long expectedVersion, long seenVersion) {
      return false;
    }
  }

  private static final class ForgetsLostSessions extends LockSafety {
    @Override
    public boolean isLost(boolean ofThisSession, long generation, long presentGeneration) {
      return ofThisSession && super.isLost(true, generation, presentGeneration);
    }
  }

  private static final class TrustsEveryRelease extends LockSafety {
    @Override
    public boolean isLost(boolean ofThisSession, long generation, long presentGeneration) {
      return !ofThisSession;
    }
  }

  private static final class IgnoresPins extends LockSafety {
    @Override
    public boolean mayWithdraw(int pins) {
      return true;
    }
  }

  private static final class AnyGeneration extends LockSafety {
    @Override
    public boolean isUsable(long generation, long incarnation, long sessionVersion) {
      return true;
    }
  }

  private static final class IgnoresTheFloor extends LockSafety {
    @Override
    public long floor(Optional<LastRecovery> recovery) {
      return 0;
    }
  }
}
