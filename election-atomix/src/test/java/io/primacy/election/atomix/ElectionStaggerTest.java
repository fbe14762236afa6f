package io.primacy.election.atomix;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.atomix.cluster.MemberId;
import io.primacy.election.atomix.LeaderWatch.ElectionStagger;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which voter starts an election when the leader is gone, and how often it may do so. */
final class ElectionStaggerTest {

  private static final Duration TIMEOUT = Duration.ofMillis(800);
  private static final MemberId N1 = MemberId.from("n1");
  private static final MemberId N2 = MemberId.from("n2");
  private static final MemberId W = MemberId.from("w");
  private static final long NOW = -5; // The monotonic clock may be negative.

  @Test
  void theFirstVoterStartsAnElectionAtOnceAndTheSecondWaits() {
    assertEquals(Duration.ZERO, stagger(N1).delayAfterDeathOf(W, TIMEOUT));
    assertEquals(Duration.ofMillis(200), stagger(N2).delayAfterDeathOf(W, TIMEOUT));
  }

  @Test
  void noCandidateWaitsForADeadOne() {
    assertEquals(Duration.ZERO, stagger(N2).delayAfterDeathOf(N1, TIMEOUT));
    assertEquals(Duration.ofMillis(200), stagger(W).delayAfterDeathOf(N1, TIMEOUT));
  }

  @Test
  void aVoterStartsAtMostOneElectionPerTimeout() {
    ElectionStagger stagger = stagger(N1);

    assertTrue(stagger.tryAcquire(NOW, TIMEOUT));
    assertFalse(stagger.tryAcquire(NOW, TIMEOUT));
    assertFalse(stagger.tryAcquire(NOW + TIMEOUT.toNanos() - 1, TIMEOUT));
    assertTrue(stagger.tryAcquire(NOW + TIMEOUT.toNanos(), TIMEOUT));
  }

  @Test
  void aVoterWaitsOneTimeoutIfAnotherAskedForVotesFirst() {
    ElectionStagger stagger = stagger(N2);

    stagger.holdBack(NOW, TIMEOUT);

    assertFalse(stagger.tryAcquire(NOW + TIMEOUT.toNanos() - 1, TIMEOUT));
    assertTrue(stagger.tryAcquire(NOW + TIMEOUT.toNanos(), TIMEOUT));
  }

  private static ElectionStagger stagger(MemberId self) {
    return new ElectionStagger(self, List.of(W, N2, N1), NOW);
  }

  @Test
  void onlyTheStartupElectionDoesNotDelayTheNextElection() {
    MemberId self = MemberId.from("n1");
    Duration timeout = Duration.ofSeconds(1);
    ElectionStagger stagger = new ElectionStagger(self, List.of(self), 0);

    stagger.holdBack(1, timeout);
    stagger.onLeaderKnown(2);
    assertTrue(stagger.tryAcquire(3, timeout));

    stagger.onLeaderKnown(4);
    assertFalse(stagger.tryAcquire(5, timeout));
  }
}
