package io.primacy.election.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.function.ToIntFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SimAgendaTest {

  private static final int SEEDS = 4_000;
  private static final int CHOICES = 8;

  /** Otherwise thousands of seeds simulate the same few situations. */
  @Test
  void neighbouringSeedsMakeDifferentChoices() {
    requireSpread(agenda -> agenda.random.nextInt(CHOICES));
    requireSpread(agenda -> (int) (agenda.random.nextDouble() * CHOICES));
  }

  @Test
  void theSecondChoiceDoesNotDependOnTheFirst() {
    requireSpread(agenda -> agenda.chance(0.5) ? agenda.random.nextInt(CHOICES) : -1);
  }

  private static void requireSpread(ToIntFunction<SimAgenda> choice) {
    long[] counts = new long[CHOICES];
    LongStream.rangeClosed(1, SEEDS)
        .mapToInt(seed -> choice.applyAsInt(new SimAgenda(seed)))
        .filter(chosen -> chosen >= 0)
        .forEach(chosen -> counts[chosen]++);
    double expected = (double) LongStream.of(counts).sum() / CHOICES;
    for (long count : counts) {
      assertEquals(expected, (double) count, expected / 4);
    }
  }
}
