package io.primacy.election.node.http;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Interruptions;
import io.primacy.election.Renewals;
import io.primacy.election.SessionView;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LoopMonitorTest {

  private static final Duration LEASE = Duration.ofSeconds(3);
  private static final SessionView RENEWED = open(1, Duration.ofSeconds(2));
  private static final SessionView OVERDUE = open(1, Duration.ZERO);

  private long now = Long.MAX_VALUE - Duration.ofSeconds(2).toNanos();
  private final LoopMonitor pulse = new LoopMonitor(() -> now, LEASE);

  @Test
  void aLoopCountsAsStalledOnceItsSessionIsOverdueForALease() {
    assertTrue(pulse.checkLoopIsRunning(RENEWED));
    assertTrue(pulse.checkLoopIsRunning(OVERDUE));
    now += LEASE.toNanos() - 1;
    assertTrue(pulse.checkLoopIsRunning(OVERDUE));
    now += 1;
    assertFalse(pulse.checkLoopIsRunning(OVERDUE));
  }

  @Test
  void aStalledLoopCountsAsAliveAgainAfterARenewal() {
    pulse.checkLoopIsRunning(OVERDUE);
    now += LEASE.toNanos();
    assertFalse(pulse.checkLoopIsRunning(OVERDUE));
    assertTrue(pulse.checkLoopIsRunning(RENEWED));
    assertTrue(pulse.checkLoopIsRunning(OVERDUE), "a second time: counted from here");
  }

  @Test
  void aLaterSessionCountsSeparately() {
    pulse.checkLoopIsRunning(OVERDUE);
    now += LEASE.toNanos();
    assertTrue(pulse.checkLoopIsRunning(open(2, Duration.ZERO)));
  }

  @Test
  void aSessionThatIsStillOpeningDoesNotCountAsAStall() {
    SessionView waits =
        new SessionView(
            SessionView.State.OPENING,
            1,
            Duration.ZERO,
            Renewals.NONE,
            "",
            Optional.empty(),
            Optional.empty(),
            Interruptions.NONE,
            Duration.ZERO);
    pulse.checkLoopIsRunning(waits);
    now += 10 * LEASE.toNanos();
    assertTrue(pulse.checkLoopIsRunning(waits));
  }

  private static SessionView open(long incarnation, Duration remaining) {
    return new SessionView(
        SessionView.State.OPEN,
        incarnation,
        remaining,
        Renewals.NONE,
        "",
        Optional.empty(),
        Optional.empty(),
        Interruptions.NONE,
        Duration.ZERO);
  }
}
