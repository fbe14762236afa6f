package io.primacy.election.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Renewals;
import io.primacy.election.core.safety.Lease;
import io.primacy.election.core.safety.Lease.Moment;
import io.primacy.election.core.session.SessionStatus;
import io.primacy.election.tck.sim.ManualLoop;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the statistics that a lease keeps about its renewals. */
class RenewalLogTest {

  private static final Duration SECOND = Duration.ofSeconds(1);

  private final ManualLoop clock = new ManualLoop();
  private final Lease lease = new Lease(clock, SECOND.toNanos(), Moment.now(clock), () -> {});

  @Test
  void theHeadroomIsTheWholeLeaseBeforeTheFirstRenewal() {
    assertEquals(new Renewals(0, Duration.ZERO, Duration.ZERO, SECOND), lease.renewals());
  }

  @Test
  void renewalLatencyIsMeasuredFromSendingToConfirmation() {
    renew(400, 50);
    renew(300, 150);

    assertEquals(
        new Renewals(2, millis(200), millis(150), millis(500)),
        lease.renewals(),
        "latencies 50 and 150 ms; 450 and 500 ms after the sending before");
  }

  @Test
  void theLeastHeadroomIsForgottenAfterManyRenewals() {
    renew(700, 200);
    for (int i = 1; i < Renewals.REMEMBERED; i++) {
      renew(100, 0);
      assertEquals(millis(100), lease.renewals().leastHeadroom(), "after " + i);
    }
    for (int i = 0; i <= Renewals.REMEMBERED; i++) {
      renew(100, 0);
    }
    assertEquals(millis(900), lease.renewals().leastHeadroom());
    assertEquals(2 * Renewals.REMEMBERED + 1, lease.renewals().count());
  }

  @Test
  void aRenewalExtendsTheLease() {
    Moment early = Moment.now(clock);
    renew(100, 0);
    assertTrue(lease.extend(early, SECOND.toNanos()));
    clock.pass(SECOND);
    assertFalse(lease.extend(Moment.now(clock), SECOND.toNanos()));

    assertEquals(1, lease.renewals().count());
  }

  /** Otherwise, a lease that was short before would look like one that almost expired. */
  @Test
  void aLongerLeaseLengthensTheLeastHeadroom() {
    renew(700, 200);
    assertEquals(millis(100), lease.renewals().leastHeadroom());

    clock.pass(100);
    lease.extend(Moment.now(clock), 3 * SECOND.toNanos());

    assertEquals(millis(2_100), lease.renewals().leastHeadroom());
    assertEquals(3 * SECOND.toNanos(), lease.remainingNanos());
  }

  @Test
  void aSessionThatIsNotOpenReportsNoRenewals() {
    assertEquals(
        Renewals.NONE, SessionStatus.NONE.view(Optional.empty(), Optional.empty()).renewals());
  }

  private void renew(long after, long latency) {
    clock.pass(after);
    Moment sent = Moment.now(clock);
    clock.pass(latency);
    assertTrue(lease.extend(sent, SECOND.toNanos()));
  }

  private static Duration millis(long millis) {
    return Duration.ofMillis(millis);
  }
}
