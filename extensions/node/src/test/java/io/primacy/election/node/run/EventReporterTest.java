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
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class EventReporterTest {

  private final VirtualTime time = VirtualTime.seeded(3);
  @AutoClose private final SimulatedStore store = SimulatedStore.in(time);
  private final Elections elections = store.elections("n1");

  @Test
  void aSinkThatThrowsDoesNotKeepTheContenderFromStopping() {
    List<EndReason> stopped = new ArrayList<>();
    EventReporter reporter =
        new EventReporter(
            elections,
            event -> {
              if (event.kind().equals("ended")) {
                throw new IllegalStateException("thrown by the test");
              }
            });

    leadAndClose(reporter, stopped::add);

    assertEquals(List.of(EndReason.CLOSED), stopped);
  }

  @Test
  void aNodeThatHandsOverLeadsUntilItsWorkHasStopped() {
    List<String> order = new ArrayList<>();
    EventReporter reporter = new EventReporter(elections, event -> order.add(event.kind()));

    leadAndClose(reporter, reason -> order.add("work stopped"));

    order.retainAll(List.of("work stopped", "ended"));
    assertEquals(List.of("work stopped", "ended"), order);
  }

  private void leadAndClose(EventReporter reporter, Consumer<EndReason> onRevoked) {
    Contender contender =
        new Contender() {
          @Override
          public void granted(Leadership leadership) {}

          @Override
          public void revoked(Leadership leadership, EndReason reason) {
            onRevoked.accept(reason);
          }
        };
    elections.election("ledger").campaign(Candidacy.plain(), reporter.wrap("ledger", contender));
    time.advance(Duration.ofSeconds(60));
    elections.closeAsync();
    time.advance(Duration.ofSeconds(60));
  }
}
