package io.primacy.spring.internal.methods;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StartAttemptTest {

  @ParameterizedTest
  @CsvSource({
    "1, 70, 60, true", // The listener was interrupted.
    "1, 70, 71, true", // It returned only when the transaction had ended.
    "1, 61, 59, false", // It was slow, but in time.
    "1, 30, 60, false",
    "61, 70, 71, false"
  })
  void aStartWasBlockedOnlyIfATransactionWaitedAtItsLimit(
      long waitsFrom, long waitsUntil, long startEnds, boolean blocked) {
    StartAttempt start = new StartAttempt(60, false);
    start.transactionWaits(waitsFrom);
    start.transactionContinues(waitsUntil);

    assertThat(start.wasBlocked(startEnds)).isEqualTo(blocked);
  }
}
