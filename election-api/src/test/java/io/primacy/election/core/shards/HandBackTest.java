package io.primacy.election.core.shards;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.core.shards.Assignment.Place;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HandBackTest {

  private static final Candidate OWNER = owner(1);

  private final HandBack first = HandBack.create(OWNER, Optional.empty(), 0);

  @Test
  void theIntervalDoublesUpToTenMinutes() {
    assertThat(
            Stream.iterate(
                    first, last -> HandBack.create(OWNER, Optional.of(last), last.nextAllowedAt()))
                .limit(6)
                .map(HandBackTest::minutes))
        .containsExactly(1L, 2L, 4L, 8L, 10L, 10L);
  }

  @Test
  void aRestartAnotherOwnerOrTenQuietMinutesResetIt() {
    long quiet = first.nextAllowedAt() + MINUTES.toNanos(10);
    assertThat(minutes(HandBack.create(OWNER, Optional.of(first), quiet - 1))).isEqualTo(2);
    assertThat(minutes(HandBack.create(OWNER, Optional.of(first), quiet))).isEqualTo(1);
    assertThat(minutes(HandBack.create(owner(2), Optional.of(first), 1))).isEqualTo(1);
    assertThat(first.appliesTo(Optional.of(new Place("n2", Optional.of("n1"))))).isFalse();
  }

  private static long minutes(HandBack last) {
    return Duration.ofNanos(last.intervalNanos()).toMinutes();
  }

  private static Candidate owner(long incarnation) {
    return new Candidate("n1", incarnation, ShardRules.OWNER_PRIORITY, true, 1, Map.of());
  }
}
