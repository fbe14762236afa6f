package io.primacy.election.service.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Interruptions;
import io.primacy.election.NodeView;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Whether a node is alive does not depend on its wall clock. */
class RenewalTimesTest {

  private static final Duration LEASE = Duration.ofSeconds(10);

  private final RenewalTimes times = new RenewalTimes();
  private long now = 1_700_000_000_000L; // On both clocks of this machine, in milliseconds.

  /* Reads a session that was renewed at a time on the clock of the node. */
  private SessionState read(long version, long renewedAt) {
    NodeView read =
        new NodeView(
            "n2",
            true,
            version,
            1,
            true,
            LEASE,
            OptionalLong.of(renewedAt),
            Optional.empty(),
            Optional.empty(),
            Map.of(),
            Interruptions.NONE);
    NodeView corrected = times.correct(read, now * 1_000_000, now);
    return SessionState.of(corrected, 1, now);
  }

  @Test
  void aPlausibleTimeIsBelievedAtOnce() {
    assertEquals(SessionState.RENEWED, read(1, now - 9_000));
    assertTrue(times.isLivenessKnown());
    assertEquals(Optional.empty(), times.behind("n2"));
    long renewedAt = now - 9_000;
    now += 1_000;
    assertEquals(SessionState.SILENT, read(1, renewedAt));
  }

  @Test
  void aNodeWhoseClockIsAMinuteBehindIsAlive() {
    read(1, now - 61_000);
    assertFalse(times.isLivenessKnown());
    now += 500;
    read(1, now - 61_500);
    assertFalse(times.isLivenessKnown());
    now += 2_000;
    assertEquals(SessionState.RENEWED, read(2, now - 60_000));
    assertTrue(times.isLivenessKnown());
    assertEquals(Optional.of(Duration.ofMinutes(1)), times.behind("n2"));
    long last = now - 60_000;
    now += 9_999;
    assertEquals(SessionState.RENEWED, read(2, last));
    now += 1;
    assertEquals(SessionState.SILENT, read(2, last), "it died");
  }

  @Test
  void aNodeWithAnOldTimestampCountsAsSilentOnceItMissesARenewal() {
    long renewedAt = now - 61_000;
    read(1, renewedAt);
    now += 4_999;
    read(1, renewedAt);
    assertFalse(times.isLivenessKnown());
    now += 1;
    assertEquals(SessionState.SILENT, read(1, renewedAt));
    assertTrue(times.isLivenessKnown());
  }

  @Test
  void aDeadNodeWhoseClockWasAheadIsDeadAfterItsLease() {
    long renewedAt = now + 3_600_000;
    assertEquals(SessionState.RENEWED, read(1, renewedAt));
    assertFalse(times.isLivenessKnown());
    now += 9_999;
    assertEquals(SessionState.RENEWED, read(1, renewedAt));
    now += 1;
    assertEquals(SessionState.SILENT, read(1, renewedAt));
    assertTrue(times.isLivenessKnown());
  }
}
