package io.primacy.election.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ReconnectBackoffTest {

  private static final Duration LEASE = Duration.ofSeconds(10);

  private final ReconnectBackoff backoff = new ReconnectBackoff(LEASE, 0);
  private long now;

  @Test
  void aNodeWithoutALeaseWaitsLongerAfterEachRound() {
    assertEquals(0, pauseMillis(3));
    assertEquals(0, pauseMillis(3));
    assertEquals(0, pauseMillis(3));
    assertBetween(1_000, 1_250, pauseMillis(3));
    assertEquals(0, pauseMillis(3));
    assertEquals(0, pauseMillis(3));
    assertBetween(2_000, 2_500, pauseMillis(3));
    for (int round = 0; round < 100; round++) {
      assertEquals(0, pauseMillis(3));
      assertEquals(0, pauseMillis(3));
      assertBetween(3_200, 4_000, pauseMillis(3));
    }
  }

  @Test
  void aNodeWhoseLeaseMayBeValidWaitsNoLongerThanZookeepersClient() {
    pauseMillis(1);
    backoff.onWriteCommitted(now);
    backoff.onConnected();
    while (now < LEASE.toNanos() - 1) {
      assertEquals(1_000, pauseMillis(1));
    }
    assertBetween(3_200, 4_000, pauseMillis(1));
  }

  @Test
  void theOtherServersAreTriedAtOnceAfterALostConnection() {
    for (int i = 0; i < 20; i++) {
      pauseMillis(3);
    }
    backoff.onConnected();
    assertEquals(0, pauseMillis(3));
    assertEquals(0, pauseMillis(3));
    assertThat(pauseMillis(3)).isGreaterThan(0);
  }

  @Test
  void aNewSessionFollowsAnExpiredOneAtOnce() {
    for (int i = 0; i < 20; i++) {
      pauseMillis(1);
    }
    backoff.onSessionExpired();
    assertEquals(0, pauseMillis(1));
  }

  @Test
  void aNodeThatRefusesEveryServerPausesAfterEachRound() {
    for (int session = 0; session < 10; session++) {
      assertEquals(session > 0 && session % 3 == 0, pauseMillis(3) > 0);
      backoff.onConnected();
      backoff.onServerRejected();
      backoff.onSessionExpired();
    }
  }

  @Test
  void aSessionThatTheClientExpiresDuringAnOutageCostsOnlyOneMoreRound() {
    for (int i = 0; i < 30; i++) {
      pauseMillis(3);
    }
    backoff.onSessionExpired();

    assertEquals(0, pauseMillis(3) + pauseMillis(3) + pauseMillis(3));
    assertBetween(3_200, 4_000, pauseMillis(3));
  }

  /* Lets the pause pass. */
  private long pauseMillis(int servers) {
    Duration pause = backoff.beginAttempt(servers, now);
    now += pause.toNanos();
    return pause.toMillis();
  }

  private static void assertBetween(long least, long most, long found) {
    assertThat(least).isLessThanOrEqualTo(found);
    assertThat(found).isLessThanOrEqualTo(most);
  }
}
