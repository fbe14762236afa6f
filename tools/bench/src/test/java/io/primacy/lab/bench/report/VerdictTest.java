package io.primacy.lab.bench.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.lab.bench.report.Result.Figure;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class VerdictTest {

  @Test
  void aDifferenceWithinTheNoiseIsATie() {
    assertVerdicts(Verdict.TIE, Verdict.TIE, figure(1, 2, 3, 5), figure(4, 6, 7, 8), 0);
  }

  @Test
  void fourValuesDecideIfAllAreLower() {
    assertVerdicts(Verdict.BETTER, Verdict.WORSE, figure(1, 2, 3, 4), figure(5, 6, 7, 8), 0);
  }

  @Test
  void lessThanTwoPercentIsATieWithoutAnyNoise() {
    assertVerdicts(Verdict.TIE, Verdict.TIE, figure(99, 99, 99, 99), figure(100, 100, 100, 100), 0);
    assertVerdicts(Verdict.TIE, Verdict.TIE, figure(0, 0, 0, 0), figure(0, 0, 0, 0), 0);
  }

  @Test
  void manyValuesDecideAlthoughTheirRangesOverlap() {
    Figure lower = figure(IntStream.range(0, 100).asDoubleStream().toArray());
    Figure higher = figure(IntStream.range(30, 130).asDoubleStream().toArray());
    assertVerdicts(Verdict.BETTER, Verdict.WORSE, lower, higher, 0);
  }

  /** Tables of the test give 23 as the critical U for ten values each, at 5 %. */
  @Test
  void theSignificanceThresholdMatchesTheExactTest() {
    Figure other = figure(11, 12, 13, 14, 15, 16, 17, 18, 19, 20);
    assertVerdicts(
        Verdict.BETTER, Verdict.WORSE, figure(1, 2, 3, 4, 5, 6, 7, 13.5, 21, 22), other, 0);
    assertVerdicts(Verdict.TIE, Verdict.TIE, figure(1, 2, 3, 4, 5, 6, 7, 14.5, 21, 22), other, 0);
  }

  @Test
  void threeValuesDecideNothing() {
    Verdict none = Verdict.TOO_FEW_VALUES;
    assertVerdicts(none, none, figure(1, 1, 1), figure(50, 50, 50, 50), 0);
  }

  @Test
  void countsMustDifferByMoreThanChance() {
    assertVerdicts(Verdict.TIE, Verdict.TIE, figure(0), figure(0), 1);
    assertVerdicts(Verdict.TIE, Verdict.TIE, figure(0), figure(4), 1);
    assertVerdicts(Verdict.BETTER, Verdict.WORSE, figure(0), figure(5), 1);
  }

  @Test
  void aRateIsComparedByTheEventsBehindIt() {
    assertVerdicts(Verdict.TIE, Verdict.TIE, figure(2), figure(3), 10);
    assertVerdicts(Verdict.BETTER, Verdict.WORSE, figure(2), figure(3), 100);
  }

  /** The rule must favour neither side. */
  private static void assertVerdicts(
      Verdict ofFirst, Verdict ofSecond, Figure first, Figure second, long eventsPerUnit) {
    assertEquals(ofFirst, Verdict.of(first, second, eventsPerUnit));
    assertEquals(ofSecond, Verdict.of(second, first, eventsPerUnit));
  }

  private static Figure figure(double... values) {
    return new Figure("a", "b", "ms", Arrays.stream(values).boxed().toList());
  }
}
