package io.primacy.election.node.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.ElectionException;
import io.primacy.election.Elections;
import io.primacy.election.Interruptions;
import io.primacy.election.Renewals;
import io.primacy.election.SessionView;
import io.primacy.election.Timing;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.testing.NeedsLinux;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.Proxy;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/**
 * Tests what a supervised node sends to its supervisor, and how it notices that the supervisor is
 * gone.
 */
@Timeout(300)
@ResourceLock(Resources.SYSTEM_PROPERTIES)
class SupervisorConnectionTest {

  private static final Duration REMAINING = Duration.ofMinutes(5);

  private final BlockingQueue<CompletableFuture<Void>> pulses = new LinkedBlockingQueue<>();
  private final CountDownLatch orphaned = new CountDownLatch(1);
  private Path socket = Path.of("");
  private ServerSocketChannel server;
  private volatile long leaseReadAt;

  @BeforeEach
  void listen() throws IOException {
    socket = Files.createTempDirectory("primacy-").resolve("lifeline");
    server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    server.bind(UnixDomainSocketAddress.of(socket));
    System.setProperty(SupervisorConnection.PROPERTY, socket.toString());
  }

  @AfterEach
  void stop() throws IOException {
    System.clearProperty(SupervisorConnection.PROPERTY);
    server.close();
    Files.deleteIfExists(socket);
    Files.deleteIfExists(socket.getParent());
  }

  @Test
  void aNodeSendsItsRunIdAndThenHeartbeatsWhileItsLoopRuns() throws Exception {
    SupervisorConnection.connect(elections(), Duration.ofMillis(1), orphaned::countDown);
    try (SocketChannel channel = server.accept();
        BufferedReader lines = lines(channel)) {
      assertEquals("run 5eed", lines.readLine());
      pulses.take().complete(null);
      assertEquals("beat", lines.readLine());

      CompletableFuture<Void> stuck = pulses.take();
      channel.configureBlocking(false);
      Thread.sleep(100); // To show that nothing is said.
      assertEquals(0, channel.read(ByteBuffer.allocate(1)), "the loop stands still");
      channel.configureBlocking(true);
      stuck.complete(null);
      assertEquals("beat", lines.readLine());

      pulses.take().completeExceptionally(new ElectionException("The elections are closed."));
      assertEquals("closed", lines.readLine());
      assertEquals(1, orphaned.getCount());
    }
    assertTrue(orphaned.await(120, TimeUnit.SECONDS), "it hears that its supervisor is gone");
  }

  @Test
  void aNodeReportsWhatRemainsOfItsLease() throws Exception {
    Duration lease = Duration.ofMinutes(1);
    VirtualTime time = VirtualTime.seeded(1);
    SimulatedStore store = SimulatedStore.in(time);
    Elections node = store.elections("n1", Timing.ofLease(lease));
    node.election("ledger").campaign(Candidacy.plain());
    time.advance(lease);
    store.disconnect("n1");
    time.advance(lease.dividedBy(2));
    long remaining = node.session().remaining().toNanos();
    assertThat(remaining).isBetween(1L, lease.toNanos() / 2);
    SupervisorConnection connection =
        SupervisorConnection.connect(node, lease, orphaned::countDown).orElseThrow();

    try (SocketChannel channel = server.accept();
        BufferedReader lines = lines(channel)) {
      channel.write(StandardCharsets.US_ASCII.encode("guarded 7\n"));
      long before = System.nanoTime();
      assertTrue(connection.guard("n1", 7, lease, Duration.ofSeconds(1)));
      String report =
          lines.lines().filter(line -> line.startsWith("lease ")).findFirst().orElseThrow();

      assertThat(Long.parseLong(report.split(" ", -1)[1]) - remaining)
          .isBetween(before, System.nanoTime());
    } finally {
      node.closeAsync();
      time.advance(lease); // Answers the pulse for which the heartbeat's thread waits.
      store.close();
    }
  }

  @Test
  @NeedsLinux("the uptime")
  void eachHeartbeatOfANodeWithAProgramReportsAnEndThatIsNotTooLate() throws Exception {
    SupervisorConnection connection =
        SupervisorConnection.connect(elections(), Duration.ofHours(1), orphaned::countDown)
            .orElseThrow();
    try (SocketChannel channel = server.accept();
        BufferedReader lines = lines(channel)) {
      channel.write(StandardCharsets.US_ASCII.encode("guarded 7\n"));
      assertTrue(connection.guard("n1", 7, Duration.ofMinutes(10), Duration.ofSeconds(2)));
      assertThat(lines.lines().takeWhile(line -> !line.equals("program 7")))
          .contains("node n1", "timing 600000 2000");

      pulses.take().complete(null);

      String[] byUptime = lines.readLine().split(" ", -1);
      assertEquals("lease-by-uptime", byUptime[0]);
      String[] lease = lines.readLine().split(" ", -1);
      assertThat(Long.parseLong(byUptime[1]) - REMAINING.toNanos())
          .isLessThanOrEqualTo(Environment.system().time().uptimeNanos().orElseThrow());
      assertThat(Long.parseLong(lease[1]) - REMAINING.toNanos()).isLessThanOrEqualTo(leaseReadAt);
      assertThat(Long.parseLong(lease[2]) - REMAINING.toMillis())
          .isLessThanOrEqualTo(System.currentTimeMillis());
    }
  }

  @Test
  void aLateConfirmationOfAnEarlierProgramDoesNotCount() throws Exception {
    SupervisorConnection connection =
        SupervisorConnection.connect(elections(), Duration.ofHours(1), orphaned::countDown)
            .orElseThrow();
    try (SocketChannel channel = server.accept()) {
      channel.write(StandardCharsets.US_ASCII.encode("guarded 71\n"));
    }
    orphaned.await(); // The reply has been read.

    assertFalse(connection.guard("n1", 7, Duration.ZERO, Duration.ZERO));
  }

  @Test
  void aSupervisorThatIsGoneBeforeTheNodeConnectsIsNoticed() throws Exception {
    server.close();
    SupervisorConnection.connect(elections(), Duration.ofMillis(1), orphaned::countDown);
    assertTrue(orphaned.await(120, TimeUnit.SECONDS));
  }

  @Test
  void aNodeWithoutASupervisorSendsNoHeartbeat() {
    System.clearProperty(SupervisorConnection.PROPERTY);
    SupervisorConnection.connect(elections(), Duration.ofMillis(1), orphaned::countDown);
    assertEquals(0, pulses.size());
    assertEquals(1, orphaned.getCount());
  }

  private static BufferedReader lines(SocketChannel channel) {
    return new BufferedReader(
        new InputStreamReader(Channels.newInputStream(channel), StandardCharsets.US_ASCII));
  }

  private Elections elections() {
    return (Elections)
        Proxy.newProxyInstance(
            Elections.class.getClassLoader(),
            new Class<?>[] {Elections.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "runId" -> "5eed";
                  case "pulse" -> {
                    CompletableFuture<Void> pulse = new CompletableFuture<>();
                    pulses.add(pulse);
                    yield pulse;
                  }
                  case "session" -> {
                    leaseReadAt = System.nanoTime();
                    yield new SessionView(
                        SessionView.State.OPEN,
                        1,
                        REMAINING,
                        Renewals.NONE,
                        "",
                        Optional.empty(),
                        Optional.empty(),
                        Interruptions.NONE,
                        Duration.ZERO);
                  }
                  default -> throw new UnsupportedOperationException(method.getName());
                });
  }
}
