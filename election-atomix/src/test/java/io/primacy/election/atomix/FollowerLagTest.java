package io.primacy.election.atomix;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class FollowerLagTest {

  private static final Duration LIMIT = Duration.ofNanos(10);

  private final FollowerLag lag = new FollowerLag();

  @Test
  void aFollowerThatKeepsPaceNeverNeedsTheLatestEntry() {
    for (int now = 0; now <= 100; now++) {
      lag.recordProgress(now, now + 3, now);
    }

    assertThat(lag.isBelow(LIMIT, 100)).isTrue();
    assertThat(lag.isBelow(LIMIT, 110)).as("after the leader fell silent").isFalse();
  }

  @Test
  void aFollowerThatFallsBehindLags() {
    for (int now = 0; now <= 100; now++) {
      lag.recordProgress(now, 2L * now, now);
    }

    assertThat(lag.isBelow(LIMIT, 100)).isFalse();
  }
}
