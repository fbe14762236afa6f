package io.primacy.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.FencingToken;
import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.postgres.PostgresServer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the server of docs/develop/server-recipes.md through handovers and failures. */
class EmbeddedArtemisTest {

  @ParameterizedTest
  @CsvSource({
    "class FencedBroker, FencedBroker",
    "addShutdownHook, BrokerHost",
    "leaderAddress, BrokerPair"
  })
  void thePageShowsTheTestedCode(String example, String source) throws Exception {
    assertThat(Path.of("src/test/java/io/primacy/ledger", source + ".java"))
        .content()
        .containsIgnoringWhitespaces(Manual.example("server-recipes.md", example));
  }

  @ParameterizedTest
  @ValueSource(strings = {"zookeeper", "raft", "atomix"})
  @Tag("soak")
  void noAcknowledgedMessageIsLostOrDoubled(String store, @TempDir Path data) throws Exception {
    try (PostgresServer postgres = PostgresServer.start();
        BrokerPair pair = new BrokerPair(store, postgres.url(), data);
        var moving = new ResendingWorkload(pair, Duration.ofSeconds(3));
        // Its request waits for the frozen master, which then tries a late write.
        var waiting = new ResendingWorkload(pair, Duration.ofMinutes(1))) {
      List<Workload> both = List.of(moving, waiting);
      startWithAStaleTokenAndTakenPorts(postgres, pair);
      pair.handOverTo("n1");
      Clients clients = new Clients(both, new Random(LedgerTest.FIRST_SEED));
      try {
        applyFaults(pair, moving, both);
      } finally {
        clients.stop();
      }
    }
  }

  private static void applyFaults(BrokerPair pair, Workload moving, List<Workload> both)
      throws Exception {
    judge("The start", both);

    pair.handOverTo("n2");
    judge("A handover", both);

    pair.signal("KILL", "n2");
    judge("A crash", both);
    pair.start("n2");
    pair.handOverTo("n2");
    judge("A restart", both);

    pair.signal("STOP", "n2");
    moving.awaitProgress();
    pair.signal("CONT", "n2");
    judge("A freeze", both);
    pair.handOverTo("n2");
    judge("A leadership after a freeze", both);

    pair.signal("TERM", "n2");
    Timeline.waitFor("n1 leads").until(() -> pair.lastTransition().node().orElse("").equals("n1"));
    assertThat(pair.lastTransition().cause()).isEqualTo("transfer");
    judge("The host's shutdown", both);
  }

  @SuppressWarnings("try") // The sockets only occupy their ports.
  private static void startWithAStaleTokenAndTakenPorts(PostgresServer postgres, BrokerPair pair)
      throws Exception {
    try (Connection connection = postgres.dataSource().getConnection()) {
      JdbcFence.migrate(connection);
    }
    JdbcFence.of(postgres.dataSource(), "broker").enter(new FencingToken(1L << 40), "former");
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (var first = new ServerSocket(pair.port("n1"), 1, loopback);
        var second = new ServerSocket(pair.port("n2"), 1, loopback)) {
      Path n1 = pair.start("n1");
      Path n2 = pair.start("n2");
      Timeline.waitFor("a start fails")
          .until(() ->
              (Files.readString(n1) + Files.readString(n2)).contains("The broker did not start"));
    }
  }

  private static void judge(String step, List<Workload> workloads) throws Exception {
    workloads.forEach(Workload::awaitProgress);
    Verdict verdict = new Verdict();
    for (Workload workload : workloads) {
      workload.judge(verdict);
    }
    verdict.assertClean(step);
  }
}
