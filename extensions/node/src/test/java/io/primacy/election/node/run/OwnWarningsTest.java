package io.primacy.election.node.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Directives.Directive;
import io.primacy.election.Operations;
import io.primacy.election.node.console.NodeEvent;
import io.primacy.election.node.console.NodeEvents;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a node says about itself when its elections do not do what people expect. */
class OwnWarningsTest {

  private final VirtualTime time = VirtualTime.seeded(3);
  private final SimulatedStore store = SimulatedStore.in(time);
  private final List<NodeEvent> events = new ArrayList<>();

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void aNodeOfRunWarnsOnceThatItKeepsAProgramFromWorking() {
    ApplicationWarning warning =
        new ApplicationWarning(start("operator", NodeCommand.RUN), events::add);
    start("sidecar", NodeCommand.RUN);
    warning.check();
    assertEquals(List.of(), events);

    start("n1", NodeCommand.EXEC);
    warning.check();
    warning.check();

    assertEquals(
        List.of(NodeEvents.blocksApplication("ledger", "n1 (a program under 'primacy exec')")),
        events);
  }

  @Test
  void aNodeThatInheritsADrainSaysSo() {
    Operations operator = store.elections("operator").operations();
    operator.set("ledger", Directive.drain("n1", new Actor("alice", "new disk"), 0));
    time.advance(Duration.ofSeconds(1));

    NodeStatus node = start("n1", NodeCommand.RUN);

    String why =
        "drained by alice (new disk); end the drain with 'primacy undrain n1 --reason maintenance-done -n default'";
    assertEquals(Optional.of("Node n1 may not lead ledger: " + why), node.warning());
    assertEquals(why, node.election("ledger").state().detail());
    assertEquals(Optional.empty(), start("n2", NodeCommand.RUN).warning());
  }

  private NodeStatus start(String node, NodeCommand command) {
    ElectionService service =
        ElectionService.builder(store.elections(node))
            .environment(time)
            .candidate("ledger", command.mark(Candidacy.plain()))
            .build();
    service.start();
    time.advance(Duration.ofSeconds(10));
    return service.status();
  }
}
