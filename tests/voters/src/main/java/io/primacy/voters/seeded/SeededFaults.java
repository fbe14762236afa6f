package io.primacy.voters.seeded;

import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Plays one {@link Episode} for each seed. The test of each store inherits this; its properties are
 * in docs/internals/stores.md. A seed fixes the faults, but not the timing of the threads.
 */
public abstract class SeededFaults {

  protected SeededFaults() {}

  /** Starts a voter that reports to the probe, and lets it carry all messages between voters. */
  protected abstract ObservedVoter open(Probe probe, String members, Path directory);

  @TestFactory
  public Stream<DynamicTest> theInvariantsHoldAndAllVotersServeAgain() {
    long first = Long.getLong("voters.first", 1);
    return LongStream.range(first, first + Long.getLong("voters.seeds", 1))
        .mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, () -> play(seed)));
  }

  private void play(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Trace trace = new Trace();
    try (EpisodeVoters cluster = new EpisodeVoters(this::open, seed % 4 == 0 ? 5 : 3, trace)) {
      if (Boolean.getBoolean("voters.powerCuts")) {
        cluster.mountDisks();
      }
      new Episode(cluster, random).play();
    } catch (IOException | RuntimeException | AssertionError e) {
      throw new AssertionError(
          "With -Dvoters.first=" + seed + ": " + e.getMessage() + "\n" + trace, e);
    }
  }
}
