package io.primacy.election.internal.stores;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ReconnectPauseTest {

  private static final Duration FIRST = Duration.ofMillis(200);

  private final ReconnectPause pause = new ReconnectPause(FIRST);
  private long now = Long.MAX_VALUE - 1000; // The clock may overflow.

  @Test
  void eachPauseIsTwiceAsLongAsTheOneBeforeUpToTheLimit() {
    assertEquals(200, ReconnectPause.pauseAfter(FIRST, 0, 0).toMillis());
    assertEquals(250, ReconnectPause.pauseAfter(FIRST, 0, 1).toMillis());
    assertEquals(1600, ReconnectPause.pauseAfter(FIRST, 3, 0).toMillis());
    assertEquals(3200, ReconnectPause.pauseAfter(FIRST, 4, 0).toMillis());
    assertEquals(ReconnectPause.MAX_PAUSE, ReconnectPause.pauseAfter(FIRST, 1_000_000, 1));
  }

  @Test
  void aStoreThatRefusesANodeForAMinuteSeesFewAttempts() {
    int attempts = 0;
    for (long start = now; now - start < Duration.ofMinutes(1).toNanos(); attempts++) {
      fail(false);
    }
    assertThat(attempts)
        .as(attempts + " attempts")
        .isGreaterThanOrEqualTo(15)
        .isLessThanOrEqualTo(23);
  }

  @Test
  void aNodeThatMayHaveALeaseUsesTheFirstPauseEachTime() {
    for (int i = 0; i < 50; i++) {
      assertEquals(FIRST, fail(true));
    }
    assertThat(fail(false).toSeconds()).isGreaterThanOrEqualTo(3);
  }

  @Test
  void aConnectionThatLastedBeginsANewSeries() {
    for (int i = 0; i < 50; i++) {
      fail(false);
    }
    now += Duration.ofSeconds(6).toNanos();
    assertThat(fail(false).toMillis()).isLessThanOrEqualTo(250);
  }

  private Duration fail(boolean mayHaveLease) {
    Duration length = pause.begin(now, mayHaveLease);
    now += length.toNanos();
    return length;
  }
}
