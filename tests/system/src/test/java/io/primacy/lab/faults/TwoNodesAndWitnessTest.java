package io.primacy.lab.faults;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.node.Commands;
import io.primacy.election.node.Commands.Answer;
import io.primacy.lab.cluster.EmbeddedCluster;
import io.primacy.lab.cluster.EmbeddedStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The loss of one and of two processes of a cluster with two nodes and a witness. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TwoNodesAndWitnessTest {

  @TempDir Path directory;

  @Test
  @Tag("service")
  void oneNodeLeadsAfterTheLossOfAnyProcess() throws Exception {
    try (EmbeddedCluster cluster = new EmbeddedCluster(directory, EmbeddedStore.Provider.RAFT)) {
      cluster.shortenLease("n1"); // It leads first, and only its lease has to expire.
      cluster.startAll();
      cluster.stop("n2");
      assertEquals("n1", cluster.awaitLeader());
      restart(cluster, "n2");
      cluster.awaitReady(EmbeddedCluster.WITNESS);
      cluster.kill("n1");
      assertEquals("n2", cluster.awaitLeader());
      restart(cluster, "n1");

      for (String victim : List.of("n1", EmbeddedCluster.WITNESS)) {
        String before = cluster.leader() + cluster.tokens();
        cluster.kill(victim);
        // The victim may still have acknowledged the first of them.
        double enough = renewals(cluster, "n2") + 3;
        await("renewals without " + victim)
            .pollInterval(Duration.ofMillis(100))
            .until(() -> renewals(cluster, "n2") >= enough);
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
        int port = cluster.port(killed) + 1;
        // The reason is in the system's language.
        IOException reason =
            assertThrows(
                IOException.class,
                () -> new Socket(InetAddress.getLoopbackAddress(), port).close());
        String refused = "127.0.0.1:" + port + ": " + reason.getMessage();
        assertThat(status.err()).contains(refused);
      }

      cluster.start(EmbeddedCluster.WITNESS);
      assertEquals(remaining, cluster.awaitLeader());
      assertTokensIncrease(cluster);
    }
  }

  private EmbeddedCluster started() throws Exception {
    EmbeddedCluster cluster = new EmbeddedCluster(directory, EmbeddedStore.Provider.RAFT);
    for (String node : EmbeddedCluster.NODES) {
      cluster.shortenLease(node);
    }
    cluster.startAll();
    return cluster;
  }

  private static double renewals(EmbeddedCluster cluster, String node) throws IOException {
    try (var metrics = cluster.uri(node, "/metrics").toURL().openStream()) {
      return new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith("primacy_session_renewal_seconds_count"))
          .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
          .sum();
    }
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
