package io.primacy.election.service;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.Candidacy;
import io.primacy.election.ConfigurationException;
import io.primacy.election.Elections;
import io.primacy.election.Timing;
import io.primacy.election.service.LifecycleSettings.WhenStuck;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Components that stop one after the other, within one drain limit. */
class LifecycleSettingsTest {

  private static final Duration DRAIN_LIMIT = Duration.ofSeconds(5);
  private static final Map<String, Integer> COMPONENTS =
      Map.of("ledger", 3, "reports", 2, "empty", 0);

  @Test
  void stopLimitsThatFitIntoTheDrainLimitAreAccepted() {
    assertDoesNotThrow(() -> each(1666).requireTimeToStop(DRAIN_LIMIT, COMPONENTS));
  }

  @Test
  void everyElectionWhoseComponentsDoNotFitIsNamed() {
    assertEquals(
        List.of(problem("ledger", 3, 1667, 5001)), refused(each(1667)), "a millisecond too much");
    assertEquals(
        List.of(problem("ledger", 3, 4999, 14_997), problem("reports", 2, 4999, 9998)),
        refused(each(4999)));
  }

  @Test
  void aStopLimitEqualToTheDrainLimitIsAcceptedForSeveralComponents() {
    assertDoesNotThrow(() -> each(5000).requireTimeToStop(DRAIN_LIMIT, COMPONENTS));
  }

  @Test
  void withoutSettingsAnyDrainLimitIsAccepted() {
    SimulatedStore store = SimulatedStore.in(Environment.system());
    Timing timing = Timing.ofLease(Duration.ofSeconds(15)); // The drain limit is the same.
    try (Elections elections = store.elections("n1", timing)) {
      FakeComponent journal = new FakeComponent("journal", new ArrayList<>());
      FakeComponent listener = new FakeComponent("listener", new ArrayList<>());
      ElectionService.builder(elections)
          .candidate("ledger", Candidacy.plain())
          .components("ledger", journal, listener)
          .build()
          .close();
    }
    store.close();
  }

  private List<String> refused(LifecycleSettings settings) {
    return assertThrows(
            ConfigurationException.class, () -> settings.requireTimeToStop(DRAIN_LIMIT, COMPONENTS))
        .problems();
  }

  private static LifecycleSettings each(long stopMillis) {
    return new LifecycleSettings(
        Duration.ofMinutes(1), Duration.ofMillis(stopMillis), WhenStuck.REPORT);
  }

  private static String problem(String election, int count, int each, int together) {
    return "primacy.lifecycle.stop-limit = "
        + each
        + "ms for each of the "
        + count
        + " components of '"
        + election
        + "' is "
        + together
        + "ms, longer than primacy.election.timing.drain-limit (5000ms), after which the"
        + " leadership is over. Shorten it, or lengthen the drain limit.";
  }
}
