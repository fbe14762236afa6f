package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Leadership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A process can be frozen between any two of its steps. The simulation freezes it only between two
 * tasks of its event loop.
 */
class FreezeTest {

  private static final Duration LONGER_THAN_THE_LEASE = Duration.ofMillis(4_001);

  @Test
  void aFreezeAtAnyMomentCostsNoMoreThanTheLeadership() {
    int readings = 0;
    World world;
    do {
      world = new World();
      world.loop.freezeAfter(readings, LONGER_THAN_THE_LEASE);
      world.live(readings);
      readings++;
    } while (world.loop.hasFrozen());
    assertThat(readings).as("the clock was read " + readings + " times").isGreaterThan(100);
  }

  private static final class World extends ManualNodeFixture {

    private final List<String> told = new ArrayList<>();
    private final Contender contender =
        new Callbacks(
            leadership -> told.add("granted " + leadership.token()),
            (leadership, reason) -> told.add("revoked " + leadership.token()));

    /** Fails if a task of the event loop throws an exception. */
    void live(int readings) {
      node.election("ledger").campaign(Candidacy.plain(), contender);
      passQuickly(200);
      node.election("ledger").eligible(false);
      passQuickly(1_200); // It renews its session before it stops.
      node.election("ledger").eligible(true);
      passQuickly(5_000);
      Leadership leadership = node.election("ledger").leadership().orElse(null);
      if (leadership == null) { // It was frozen while it was asked.
        passQuickly(5_000);
        leadership = node.election("ledger").leadership().orElseThrow();
      }
      assertEquals("granted " + leadership.token(), told.getLast(), "frozen after " + readings);
      for (int i = 0; i + 1 < told.size(); i += 2) {
        assertEquals(told.get(i).replace("granted", "revoked"), told.get(i + 1), told.toString());
      }
    }

    private void passQuickly(long millis) {
      for (long i = 0; i < millis; i += 100) {
        loop.pass(100);
        threads.pass(100);
        loop.run();
      }
    }
  }
}
