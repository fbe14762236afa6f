package io.primacy.election.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.Timing;
import io.primacy.election.tck.sim.ManualLoop;
import io.primacy.election.tck.sim.ManualStore;
import io.primacy.election.tck.sim.TestProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node keeps its leaderships even if starting its elections takes longer than the lease. */
@Tag("slow")
class BusyMachineTest {

  private static final int ELECTIONS = 1_000;

  private final ManualLoop loop = new ManualLoop();
  private final ManualStore store = new ManualStore();
  private final ManualStore.Connection connection = store.connect();
  private final Node node = open("n1", connection);
  private final List<Leadership> granted = new ArrayList<>();
  private final List<EndReason> revoked = new ArrayList<>();

  private void occupyTheMachineInEachCall(ManualStore.Connection slow, long millis) {
    slow.beforeCall = () -> loop.block(Duration.ofMillis(millis));
  }

  private Node open(String name, ManualStore.Connection backend) {
    occupyTheMachineInEachCall(backend, 5);
    return Node.open(
        ElectionsConfig.builder()
            .node(name)
            .timing(Timing.ofLease(Duration.ofSeconds(4)))
            .provider(new TestProvider(backend))
            .build(),
        loop.environment(loop));
  }

  private void campaign(String election) {
    node.election(election)
        .campaign(
            Candidacy.plain(),
            new Contender() {
              @Override
              public void granted(Leadership leadership) {
                granted.add(leadership);
              }

              @Override
              public void revoked(Leadership leadership, EndReason reason) {
                revoked.add(reason);
              }
            });
  }

  private void campaignInAll() {
    for (int i = 0; i < ELECTIONS; i++) {
      campaign("e" + i);
    }
    loop.pass(Duration.ofMinutes(1));
  }

  @Test
  void aLeaderLosesNothingWhileMoreElectionsStart() {
    campaign("first");
    loop.pass(Duration.ofSeconds(1));
    assertEquals(1, granted.size());

    campaignInAll();

    assertEquals(List.of(), revoked);
    assertEquals(1 + ELECTIONS, granted.stream().filter(Leadership::isHeld).count());
  }

  @Test
  void aNodeLosesNothingWhileItStarts() {
    campaignInAll();

    assertEquals(List.of(), revoked);
    assertEquals(ELECTIONS, granted.stream().filter(Leadership::isHeld).count());
  }

  @Test
  void aLeaderLosesNothingWhileItTakesOverTheElectionsOfAnother() {
    ManualStore.Connection ofOther = store.connect();
    Node other = open("n2", ofOther);
    for (int i = 0; i < ELECTIONS; i++) {
      other.election("e" + i).campaign(Candidacy.plain());
    }
    loop.pass(Duration.ofMinutes(1));
    campaign("first");
    campaignInAll();
    assertEquals(1, granted.size());

    occupyTheMachineInEachCall(connection, 10);
    ofOther.cutOff = true;
    loop.pass(Duration.ofMinutes(1));

    assertEquals(List.of(), revoked);
    assertEquals(1 + ELECTIONS, granted.stream().filter(Leadership::isHeld).count());
  }
}
