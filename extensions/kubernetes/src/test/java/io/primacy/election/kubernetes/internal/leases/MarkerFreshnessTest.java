package io.primacy.election.kubernetes.internal.leases;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class MarkerFreshnessTest {

  private final MarkerFreshness freshness = new MarkerFreshness(Duration.ofNanos(10));

  @Test
  void aWriteExtendsAReadOnlyWhenTheWatchHasPassedIt() {
    freshness.onWatchStarted(100);
    assertFalse(freshness.isFresh(0));
    freshness.beginRead(0).run();
    freshness.onWrite(101, 5);
    assertTrue(freshness.isFresh(9));
    assertFalse(freshness.isFresh(10));

    freshness.onWatchEvent(101);

    assertTrue(freshness.isFresh(14));
    assertFalse(freshness.isFresh(15));
  }

  @Test
  void aWatchThatContinuesFromBeforeARestoreProvesNothing() {
    freshness.onWatchStarted(100);
    freshness.beginRead(0).run();

    freshness.onWrite(50, 5);

    assertFalse(freshness.isFresh(10));
  }

  @Test
  void aChangeDuringTheReadNeedsAnotherRead() {
    Runnable unmarked = freshness.beginRead(0);
    freshness.invalidate();
    unmarked.run();

    assertFalse(freshness.isFresh(1));
  }
}
