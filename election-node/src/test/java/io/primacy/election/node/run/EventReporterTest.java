package io.primacy.election.node.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventReporterTest {

  @Test
  void aSinkThatThrowsDoesNotKeepTheContenderFromStopping() {
    VirtualTime time = VirtualTime.seeded(3);
    SimulatedStore store = SimulatedStore.in(time);
    Elections elections = store.elections("n1");
    List<EndReason> stopped = new ArrayList<>();
    Contender contender =
        new Contender() {
          @Override
          public void granted(Leadership leadership) {}

          @Override
          public void revoked(Leadership leadership, EndReason reason) {
            stopped.add(reason);
          }
        };
    EventReporter reporter =
        new EventReporter(
            elections,
            event -> {
              if (event.kind().equals("ended")) {
                throw new IllegalStateException("thrown by the test");
              }
            });
    elections.election("ledger").campaign(Candidacy.plain(), reporter.wrap("ledger", contender));
    time.advance(Duration.ofSeconds(60));

    elections.closeAsync();
    time.advance(Duration.ofSeconds(60));

    assertEquals(List.of(EndReason.CLOSED), stopped);
    store.close();
  }

  @Test
  void aNodeThatHandsOverLeadsUntilItsWorkHasStopped() {
    VirtualTime time = VirtualTime.seeded(3);
    SimulatedStore store = SimulatedStore.in(time);
    Elections elections = store.elections("n1");
    List<String> order = new ArrayList<>();
    Contender contender =
        new Contender() {
          @Override
          public void granted(Leadership leadership) {}

          @Override
          public void revoked(Leadership leadership, EndReason reason) {
            order.add("work stopped");
          }
        };
    EventReporter reporter = new EventReporter(elections, event -> order.add(event.kind()));
    elections.election("ledger").campaign(Candidacy.plain(), reporter.wrap("ledger", contender));
    time.advance(Duration.ofSeconds(60));

    elections.closeAsync();
    time.advance(Duration.ofSeconds(60));

    order.retainAll(List.of("work stopped", "ended"));
    assertEquals(List.of("work stopped", "ended"), order);
    store.close();
  }
}
