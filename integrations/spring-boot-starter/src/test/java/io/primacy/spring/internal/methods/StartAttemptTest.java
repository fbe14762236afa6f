package io.primacy.spring.internal.methods;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.spring.internal.methods.StartAttempt.Patience;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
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
    StartAttempt start = new StartAttempt(0, 60, Patience.ENDLESS);
    start.transactionWaits(waitsFrom);
    start.transactionContinues(waitsUntil);

    assertThat(start.end(startEnds, null))
        .isEqualTo(blocked ? new Patience(30, 15) : Patience.ENDLESS);
  }

  @ParameterizedTest
  @CsvSource({"HY000, 1205, true", "55P03, 0, true", "57014, 0, false", "08006, 0, false"})
  void aStartThatFailsEarlyCountsAsBlockedOnlyAfterALockTimeout(
      String state, int code, boolean blocked) {
    Exception failure = new IllegalStateException(new SQLException("failed", state, code));
    StartAttempt start = new StartAttempt(0, 60, Patience.ENDLESS);
    assertThat(start.end(50, failure)).as("without a transaction").isEqualTo(Patience.ENDLESS);

    start.transactionWaits(1);

    assertThat(start.end(50, failure)).isEqualTo(blocked ? new Patience(25, 12) : Patience.ENDLESS);
  }

  @Test
  void thePatienceHalvesUntilAStartEndsInTime() {
    StartAttempt start = new StartAttempt(0, 60, new Patience(30, 15));
    start.transactionRefused();

    assertThat(start.end(60, null)).isEqualTo(new Patience(15, 15));
    assertThat(start.end(59, null)).isEqualTo(Patience.ENDLESS);
  }
}
