package io.primacy.election.tck.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.function.ToIntFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SeededSchedulerTest {

  private static final int SEEDS = 4_000;
  private static final int CHOICES = 8;

  /** Otherwise thousands of seeds simulate the same few situations. */
  @Test
  void neighbouringSeedsMakeDifferentChoices() {
    requireSpread(scheduler -> scheduler.random.nextInt(CHOICES));
    requireSpread(scheduler -> (int) (scheduler.random.nextDouble() * CHOICES));
  }

  @Test
  void theSecondChoiceDoesNotDependOnTheFirst() {
    requireSpread(scheduler -> scheduler.chance(0.5) ? scheduler.random.nextInt(CHOICES) : -1);
  }

  private static void requireSpread(ToIntFunction<SeededScheduler> choice) {
    long[] counts = new long[CHOICES];
    LongStream.rangeClosed(1, SEEDS)
        .mapToInt(seed -> choice.applyAsInt(new SeededScheduler(seed)))
        .filter(chosen -> chosen >= 0)
        .forEach(chosen -> counts[chosen]++);
    double expected = (double) LongStream.of(counts).sum() / CHOICES;
    for (long count : counts) {
      assertEquals(expected, (double) count, expected / 4);
    }
  }
}
