package io.primacy.lab.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.node.Commands;
import io.primacy.election.node.Commands.Answer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The loss of one and of two processes of a cluster with two nodes and a witness. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TwoNodesAndWitnessTest {

  @TempDir Path directory;

  @Test
  @Tag("service")
  void oneNodeLeadsAfterTheLossOfAnyProcess() throws Exception {
    try (EmbeddedCluster cluster = started()) {
      String leader = cluster.awaitLeader();
      cluster.kill(leader);
      assertEquals(EmbeddedCluster.other(leader), cluster.awaitLeader());
      restart(cluster, leader);

      for (String victim :
          List.of(EmbeddedCluster.other(cluster.leader()), EmbeddedCluster.WITNESS)) {
        String before = cluster.leader() + cluster.tokens();
        cluster.kill(victim);

        // Without renewals, the leadership would have ended by now.
        Thread.sleep(EmbeddedCluster.TIMING.lease().multipliedBy(3).dividedBy(2).toMillis());
        assertEquals(before, cluster.leader() + cluster.tokens(), "without " + victim);
        restart(cluster, victim);
      }
      assertTokensIncrease(cluster);
    }
  }

  @Test
  @Tag("soak")
  void noNodeLeadsAfterTheLossOfTwoProcessesAndStatusNamesThem() throws Exception {
    try (EmbeddedCluster cluster = started()) {
      String remaining = cluster.awaitLeader();
      cluster.kill(EmbeddedCluster.other(remaining));
      cluster.kill(EmbeddedCluster.WITNESS);

      cluster.awaitNoLeader();
      Answer status =
          Commands.run("status", "--config", cluster.config(remaining).toString(), "--wait", "1");
      assertEquals(69, status.code(), status.err());
      String expected =
          "127.0.0.1:"
              + (cluster.port(remaining) + 1)
              + ": the voter "
              + remaining
              + " sees ["
              + remaining;
      assertThat(status.err()).contains(expected);
      for (String killed : List.of(EmbeddedCluster.other(remaining), EmbeddedCluster.WITNESS)) {
        String refused = "127.0.0.1:" + (cluster.port(killed) + 1) + ": Connection refused";
        assertThat(status.err()).contains(refused);
      }

      cluster.start(EmbeddedCluster.WITNESS);
      assertEquals(remaining, cluster.awaitLeader());
      assertTokensIncrease(cluster);
    }
  }

  private EmbeddedCluster started() throws Exception {
    EmbeddedCluster cluster = new EmbeddedCluster(directory, EmbeddedStore.Provider.RAFT);
    cluster.startAll();
    return cluster;
  }

  private static void restart(EmbeddedCluster cluster, String name) throws InterruptedException {
    cluster.start(name);
    cluster.awaitReady(name);
  }

  private static void assertTokensIncrease(EmbeddedCluster cluster) {
    List<Long> tokens = cluster.tokens();
    assertEquals(tokens.stream().sorted().distinct().toList(), tokens);
    assertThat(cluster.overlaps()).isEmpty();
  }
}
