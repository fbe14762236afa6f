package io.primacy.spring.internal.methods;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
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

    assertThat(start.wasBlocked(startEnds, null)).isEqualTo(blocked);
  }

  @ParameterizedTest
  @CsvSource({"HY000, 1205, true", "55P03, 0, true", "57014, 0, false", "08006, 0, false"})
  void ofTheEarlierFailuresOnlyALockTimeoutCounts(String state, int code, boolean blocked) {
    Exception failure = new IllegalStateException(new SQLException("failed", state, code));
    StartAttempt start = new StartAttempt(60, false);
    assertThat(start.wasBlocked(50, failure)).as("without a waiting transaction").isFalse();

    start.transactionWaits(1);

    assertThat(start.wasBlocked(50, failure)).isEqualTo(blocked);
  }
}
