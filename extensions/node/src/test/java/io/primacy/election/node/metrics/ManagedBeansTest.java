package io.primacy.election.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Elections;
import io.primacy.election.service.LifecycleState;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import javax.management.JMException;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;

class ManagedBeansTest {

  private static final LifecycleState STANDBY =
      new LifecycleState(LifecycleState.Phase.STANDBY, OptionalLong.empty(), Instant.EPOCH, "why");

  private final MBeanServer server = MBeanServerFactory.newMBeanServer();
  private final Elections elections = SimulatedStore.in(VirtualTime.seeded(1)).elections("n1");
  private final NodeStatus status =
      new NodeStatus(elections, List.of("ledger"), name -> STANDBY, List::of);
  private final ManagedBeans beans = new ManagedBeans(server);

  @Test
  void aNodeAndItsElectionsAreShownAndEveryAttributeCanBeRead() throws JMException {
    beans.open(status);

    String namespace = elections.config().namespace();
    String common = "namespace=" + namespace + ",node=n1";
    ObjectName node = new ObjectName("io.primacy:type=Node," + common);
    ObjectName ledger = new ObjectName("io.primacy:type=Election," + common + ",election=ledger");
    assertEquals(Set.of(node, ledger), server.queryNames(new ObjectName("io.primacy:*"), null));
    assertEquals("NONE", server.getAttribute(node, "SessionState"));
    assertEquals("STANDBY", server.getAttribute(ledger, "State"));
    assertEquals("why", server.getAttribute(ledger, "Detail"));
    assertEquals(false, server.getAttribute(ledger, "Leading"));
    for (ObjectName name : List.of(node, ledger)) {
      MBeanAttributeInfo[] attributes = server.getMBeanInfo(name).getAttributes();
      assertThat(attributes.length).as(name.toString()).isGreaterThanOrEqualTo(8);
      for (MBeanAttributeInfo attribute : attributes) {
        server.getAttribute(name, attribute.getName());
      }
    }

    beans.close();
    assertEquals(Set.of(), server.queryNames(new ObjectName("io.primacy:*"), null));
  }

  @Test
  void aSecondNodeOfThatNameRunsWithoutBeingShown() throws JMException {
    beans.open(status);
    ManagedBeans again = new ManagedBeans(server);

    again.open(status);
    again.close();

    assertEquals(2, server.queryNames(new ObjectName("io.primacy:*"), null).size());
  }
}
