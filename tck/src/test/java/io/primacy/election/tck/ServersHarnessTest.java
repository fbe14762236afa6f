package io.primacy.election.tck;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.internal.cluster.ServerLoss;
import io.primacy.election.tck.internal.cluster.StoreServers;
import io.primacy.election.tck.internal.cluster.TckCluster;
import io.primacy.election.tck.internal.servers.ServerProcess;
import io.primacy.election.tck.internal.timing.MachineLoad;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.testing.JavaCommand;
import io.primacy.testing.NeedsLinux;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts, stops and disturbs small servers, which write to a file when a client connects. */
@Tag("service")
@NeedsLinux("ServersHarness reads /proc, and runs prlimit and setpriv")
class ServersHarnessTest {

  private static final class Harness extends ServersHarness {

    private final boolean isBroken;
    private boolean namesTheSecond;

    Harness(boolean isBroken) {
      super(SimulatedStore.in(VirtualTime.seeded(1)), 3);
      this.isBroken = isBroken;
    }

    @Override
    protected List<String> command(Server server) {
      return isBroken
          ? List.of("sh", "-c", "echo cannot read the configuration; exit 1")
          : JavaCommand.of(Program.class)
              .arguments(Integer.toString(server.port()), file(server.number()).toString())
              .toList();
    }

    @Override
    protected Server leader() throws Exception {
      return namesTheSecond ? servers().get(1) : super.leader();
    }

    Path file(int number) {
      return servers().get(number - 1).directory().resolve("connections");
    }

    boolean isReady(int number) throws Exception {
      return isReady(servers().get(number - 1));
    }

    @Override
    public Duration lease() {
      return Duration.ofMillis(100);
    }

    @Override
    protected String version() {
      return "test";
    }

    @Override
    public void deleteRecord(String namespace, RecordKey key) {}
  }

  /** Adds a byte to a file for each connection. Ends some time after it could not write. */
  static final class Program {
    static final long DYING_MILLIS = 500;

    public static void main(String[] args) throws Exception {
      Path file = Path.of(args[1]);
      byte[] before = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
      try (ServerSocket server = new ServerSocket(Integer.parseInt(args[0]))) {
        for (int i = before.length + 1; ; i++) {
          server.accept().close();
          Files.write(file, new byte[i]);
        }
      } catch (IOException diskIsFull) {
        Thread.sleep(DYING_MILLIS);
        throw diskIsFull;
      }
    }
  }

  private final Harness harness = new Harness(false);

  @AfterEach
  void close() throws Exception {
    harness.close();
  }

  @Test
  void serversKeepTheirPortsAndDataWhenTheyStopAndStart() throws Exception {
    harness.start();
    String addresses = harness.connect();
    for (int server = 1; server <= 3; server++) {
      awaitData(harness.file(server)); // A server accepts a connection before it writes.
    }
    Outage outage = harness.stopService();
    for (int server = 1; server <= 3; server++) {
      assertFalse(harness.isReady(server));
      assertThat(Files.size(harness.file(server))).isGreaterThan(0);
    }

    outage.end();

    for (int server = 1; server <= 3; server++) {
      assertTrue(harness.isReady(server), harness.servers().get(server - 1).lastOutput());
    }
    assertEquals(addresses, harness.connect());
  }

  private void awaitData(Path file) throws Exception {
    await("the server writes")
        .atMost(harness.eventually())
        .until(() -> Files.exists(file) && Files.size(file) > 0);
  }

  @Test
  void oneServerStopsAndTheOthersContinue() throws Exception {
    harness.start();
    Outage outage = harness.stopOneServer();

    assertFalse(harness.isReady(1));
    assertTrue(harness.isReady(2) && harness.isReady(3));

    outage.end();
    assertTrue(harness.isReady(1));
  }

  @Test
  void withoutANamedLeaderEachServerIsStruckInTurn() throws Exception {
    harness.start();
    StoreServers servers =
        new StoreServers(harness, Optional.of(((GroupHarness) harness).group()), false);
    TckCluster cluster =
        new TckCluster(servers, (last, part) -> MachineLoad.NONE, "turns", 0, null);
    List<Integer> stopped = new ArrayList<>();

    ServerLoss.runInTurns(
        cluster,
        Fault.STOP_ONE_SERVER,
        loss -> {
          Outage outage = loss.begin();
          for (int server = 1; server <= 3; server++) {
            if (!harness.isReady(server)) {
              stopped.add(server);
            }
          }
          outage.end();
        });

    assertThat(cluster.finish(null).problems()).isEmpty();
    assertThat(stopped).containsExactly(1, 2, 3);
  }

  @Test
  void theNamedLeaderIsStoppedFirstAndThenTheOthers() throws Exception {
    harness.namesTheSecond = true;
    harness.start();
    StoreServers servers =
        new StoreServers(harness, Optional.of(((GroupHarness) harness).group()), false);
    TckCluster cluster =
        new TckCluster(servers, (last, part) -> MachineLoad.NONE, "turns", 0, null);
    List<Integer> remaining = new ArrayList<>(List.of(2, 1, 3));

    ServerLoss.runForEveryServer(
        cluster,
        loss -> {
          Outage outage = loss.begin();
          assertFalse(harness.isReady(remaining.remove(/* index */ 0)));
          outage.end();
        });

    assertThat(cluster.finish(null).problems()).isEmpty();
    assertThat(remaining).isEmpty();
    assertThat(TakenOnTrust.of(servers)).singleElement().asString().startsWith("leader()");
  }

  @Test
  void aPairThatSignalsDoNotReachClaimsNoLag(@TempDir Path reports) {
    VirtualTime time = VirtualTime.seeded(1);
    KitRuns.run(
        new ServersHarness(SimulatedStore.in(time), 2) {
          @Override
          protected List<String> command(Server server) {
            return List.of("sleep", "300");
          }

          @Override
          protected boolean isReady(Server server) {
            return true;
          }

          @Override
          public VirtualTime environment() {
            return time;
          }

          @Override
          public void deleteRecord(String namespace, RecordKey key) {}
        },
        "READ-6",
        reports);

    assertThat(reports.resolve("simulated.md"))
        .content()
        .contains("0 passed, 0 failed, 1 not claimed", "Replication is untested.");
  }

  @Test
  void aServerWhoseChildrenKeepExitingCanBeFrozen() throws Exception {
    ServerProcess server =
        new ServerProcess("forking", 1, () -> List.of("sh", "-c", "while sleep 0.001; do :; done"));
    server.start();
    try {
      for (int i = 0; i < 20; i++) {
        server.pause();
        server.resume();
      }
      assertTrue(server.isRunning());
    } finally {
      server.remove();
    }
  }

  @Test
  void noServerCanWriteWhileTheDisksAreFull() throws Exception {
    harness.start();
    Outage outage = harness.fillDisks();
    harness.isReady(2); // The server accepts the connection, cannot write, and ends.
    long end = System.nanoTime() + harness.eventually().toNanos();
    while (harness.isReady(2)) {
      assertTrue(System.nanoTime() < end, "The server can write");
    }

    outage.end();

    assertTrue(harness.isReady(2));
  }

  @Test
  void aServerThatWouldEndSoonAfterAFullDiskIsStartedAgain() throws Exception {
    harness.start();
    Outage outage = harness.fillDisks();
    harness.isReady(2);

    outage.end();

    Thread.sleep(2 * Program.DYING_MILLIS);
    assertTrue(harness.isReady(2), "The server ended after the outage");
  }

  @Test
  void aServerThatDoesNotStartIsReportedWithItsOutput() throws Exception {
    Harness broken = new Harness(true);

    String message = assertThrows(IllegalStateException.class, broken::start).getMessage();

    broken.close();
    assertThat(message).contains("simulated server 1 exited");
    assertThat(message).contains("cannot read the configuration");
  }
}
