package io.primacy.election.core.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Interruptions;
import io.primacy.election.Timing;
import io.primacy.election.core.session.LeaseRules.Choice;
import io.primacy.election.core.session.LeaseRules.State;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Which lease a node chooses, and how often it renews it. */
class LeaseRulesTest {

  private static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(10));
  private static final long MILLI = 1_000_000;

  private final LeaseRules adaptive = new LeaseRules(TIMING, Optional.of(Duration.ofSeconds(1)));

  @Test
  void aFixedLeaseNeverChanges() {
    LeaseRules fixed = new LeaseRules(TIMING, Optional.empty());
    for (boolean leads : new boolean[] {false, true}) {
      assertChoice(10_000, 2_500, "it is configured", fixed.choose(state(leads, 40, 2, 1)));
    }
  }

  @Test
  void aLeadersLeaseGrowsWithTheLongestInterruption() {
    String why = "renewals were interrupted for at most ";
    assertChoice(1_000, 250, why + "40 ms", adaptive.choose(state(true, 40, 2, 1)));
    assertChoice(4_200, 250, why + "1400 ms", adaptive.choose(state(true, 1_400, 2, 1)));
    assertChoice(10_000, 250, why + "7000 ms", adaptive.choose(state(true, 7_000, 2, 1)));
  }

  @Test
  void aNodeThatDoesNotLeadUsesTheLongestLease() {
    assertChoice(10_000, 2_500, "this node does not lead", adaptive.choose(state(false, 40, 2, 1)));
  }

  @Test
  void manyCandidatesReadNoMoreThanWithAFixedLease() {
    String why = " candidates read each renewal";
    assertChoice(4_000, 1_000, 40 + why, adaptive.choose(state(true, 40, 40, 1)));
    assertChoice(10_000, 2_500, 100 + why, adaptive.choose(state(true, 40, 100, 1)));
    assertChoice(10_000, 2_500, 1_000 + why, adaptive.choose(state(true, 40, 1_000, 1)));
  }

  @Test
  void aLoadedStoreGetsFewerRenewals() {
    assertChoice(4_000, 1_000, "a renewal takes 50 ms", adaptive.choose(state(true, 40, 2, 50)));
    assertChoice(10_000, 2_500, "a renewal takes 900 ms", adaptive.choose(state(true, 40, 2, 900)));
  }

  @Test
  void aLeaseContainsFourIntervalsInAllSituations() {
    for (long shortest : new long[] {100, 500, 1_000, 10_000}) {
      LeaseRules rules = new LeaseRules(TIMING, Optional.of(Duration.ofMillis(shortest)));
      for (long interruption : new long[] {0, 100, 1_000, 7_500}) {
        for (int candidates : new int[] {1, 7, 33, 99, 5_000}) {
          for (long renewal : new long[] {0, 3, 77, 2_000}) {
            State state = state(true, interruption, candidates, renewal);
            Choice choice = rules.choose(state);
            boolean fits =
                choice.leaseMillis() >= shortest
                    && choice.leaseMillis() <= 10_000
                    && choice.renewNanos() * 4 <= choice.leaseMillis() * MILLI
                    && choice.renewNanos() >= 25 * MILLI;
            assertTrue(fits, () -> choice + " for " + state);
          }
        }
      }
    }
  }

  private static State state(boolean leads, long interruption, int candidates, long renewal) {
    Interruptions observed = new Interruptions(Duration.ofMillis(interruption), Duration.ofDays(7));
    return new State(leads, observed, candidates, renewal * MILLI);
  }

  private static void assertChoice(long lease, long interval, String why, Choice found) {
    assertEquals(new Choice(lease, interval * MILLI, why), found);
  }
}
