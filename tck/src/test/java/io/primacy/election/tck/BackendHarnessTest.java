package io.primacy.election.tck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.Environment;
import io.primacy.testing.DefaultMethods;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** A harness that overrides nothing optional. */
class BackendHarnessTest {

  private final BackendHarness harness = DefaultMethods.of(BackendHarness.class);

  @Test
  void aMinimalHarnessClaimsNoFaultAndRunsInRealTime() {
    assertThat(harness.faults()).isEmpty();
    assertThat(harness.faultsOfEachServer()).isEmpty();
    assertThat(harness.environment()).isSameAs(Environment.system());
    assertThat(harness.quietly()).isPositive();
    assertThat(harness.lease()).isPositive().isLessThan(harness.eventually());
  }

  /* If it did nothing instead, a rule would pass without its fault. */
  @Test
  void aMinimalHarnessRefusesEachFaultByName() {
    assertRefused(
        Fault.DELETE_RECORD, () -> harness.deleteRecord("bank", new RecordKey("elections", "x")));
    assertRefused(Fault.RESTART_SERVICE, harness::stopService);
    assertRefused(Fault.FILL_DISKS, harness::fillDisks);
    assertRefused(Fault.STOP_ONE_SERVER, harness::stopOneServer);
    assertRefused(Fault.CUT_OFF_CLIENT, () -> harness.cutOff("n1"));
    assertRefused(Fault.COUNT_REQUESTS, () -> harness.countRequests("n1", new byte[1]));
    assertRefused(Fault.FREEZE_ONE_SERVER, harness::freezeOneServer);
    assertRefused(Fault.POWER_OFF_ONE_SERVER, harness::powerOffOneServer);
    assertRefused(Fault.COMPACT_LOG, harness::compactLog);
    assertRefused(Fault.REFUSE_WRITES, () -> harness.refuseWrites("bank"));
    for (Fault fault : Fault.values()) {
      assertRefused(fault, () -> harness.disturb("n1", fault));
    }
  }

  private static void assertRefused(Fault fault, ThrowingCallable injection) {
    assertThatThrownBy(injection)
        .isInstanceOf(UnsupportedOperationException.class)
        .hasMessage(fault.name());
  }
}
