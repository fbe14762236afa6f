package io.primacy.election.core.node;

import static io.primacy.election.core.node.RecoveryCluster.LEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.core.node.RecoveryCluster.Instance;
import io.primacy.election.core.safety.RecoverySafety;
import io.primacy.election.core.session.Peers;
import io.primacy.testing.LogCapture;
import java.util.Set;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;

class ExpiredSessionLogTest {

  @Test
  void aSessionIsLoggedAsClosedOnlyAfterTheCloseSucceeds() {
    RecoveryCluster cluster = new RecoveryCluster(1, RecoverySafety.CHECKS);
    Instance leader = cluster.start("n1", Set.of());
    cluster.run(LEASE);
    Instance standby = cluster.start("n2", Set.of());
    cluster.run(LEASE);
    try (LogCapture log = LogCapture.of(Level.INFO, Peers.class)) {
      leader.machine.kill();
      cluster.run(LEASE * 2 / 3);
      standby.unreachable.add(cluster.newest());
      cluster.run(LEASE / 2);
      assertThat(log.messages()).isEmpty();

      standby.unreachable.clear();
      cluster.awaitLeader();
      assertThat(log.messages())
          .singleElement()
          .asString()
          .startsWith("Closed the expired session of node n1");
    }
  }
}
