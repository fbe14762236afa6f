package io.primacy.election.kubernetes.internal.leases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.kubernetes.internal.leases.VersionHistory.Seen;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class VersionHistoryTest {

  private final VersionHistory history = new VersionHistory();

  @Test
  void aReadOvertakenByAWriteIsNotMistakenForARestore() {
    history.onCommitted("ledger", new Seen(7, 0), 0);
    long least = history.minResourceVersion("ledger");
    history.onCommitted("ledger", new Seen(8, 0), 7);

    history.onRead("ledger", new Seen(7, 0), least);

    assertFalse(history.isRestored());
    assertEquals(8, history.minResourceVersion("ledger"));
  }

  @Test
  void aLaggingListIsNotMistakenForARestore() {
    history.onCommitted("ledger", new Seen(8, 0), 0);

    history.onListed(7);

    assertFalse(history.isRestored());
    assertEquals(8, history.latestResourceVersion());
  }

  @Test
  void aWriteWithALowerVersionThanAnEarlierOneIsARestoredBackup() {
    history.onCommitted("ledger", new Seen(8, 0), 0);

    history.onCommitted("orders", new Seen(7, 0), history.latestResourceVersion());

    assertTrue(history.isRestored());
  }

  @Test
  void onlyAFloorAboveEverythingSeenEndsARestore() {
    history.onCommitted("ledger", new Seen(8, 100), 0);
    history.onRead("ledger", new Seen(7, 100), 8);

    assertFalse(history.applyFloor(107));
    assertTrue(history.isRestored());
    assertTrue(history.applyFloor(1_000));

    assertEquals(
        1_007, history.onRead("ledger", new Seen(7, 1_000), history.minResourceVersion("ledger")));
  }

  @Test
  void offsetsLeaveRoomForVersionsBelowTheLimitOfJsonReaders() {
    assertThat(VersionHistory.offsetAt(Instant.parse("9999-01-01T00:00:00Z")))
        .isLessThan((1L << 53) / 2);
  }

  @Test
  void aLowerVersionThanBeforeTheReadIsARestoredBackup() {
    history.onCommitted("ledger", new Seen(8, 0), 0);

    history.onRead("ledger", new Seen(7, 0), history.minResourceVersion("ledger"));

    assertTrue(history.isRestored());
  }
}
