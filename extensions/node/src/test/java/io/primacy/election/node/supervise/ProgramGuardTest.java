package io.primacy.election.node.supervise;

import static io.primacy.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.node.console.NodeEvent;
import io.primacy.election.node.exec.FakeControlGroup;
import io.primacy.election.node.exec.ProcessGroup;
import io.primacy.election.service.health.internal.ProcessTree;
import io.primacy.election.spi.Environment;
import io.primacy.testing.Fields;
import io.primacy.testing.NeedsLinux;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests when the supervisor kills the program of a node that has gone silent. */
@Timeout(300)
@NeedsLinux("/proc")
class ProgramGuardTest {

  private static final Duration LEASE = Duration.ofMinutes(10);

  @TempDir private Path directory;
  private final List<NodeEvent> events = new CopyOnWriteArrayList<>();
  private final ProcessGroup group = ProcessGroup.withoutCgroup();
  private Process program;
  private NodeConfig config;
  private ProgramGuard guard;

  @BeforeEach
  void start() throws Exception {
    program = new ProcessBuilder("sh", "-c", "sleep 600 & wait").start();
    Path file =
        Files.writeString(
            directory.resolve("node.conf"),
            """
            primacy {
              election { node = n1, provider = zookeeper, zookeeper.connect = "127.0.0.1:1" }
              election.timing.lease = %dms
              elections = [ { name = ledger } ]
              exec { kill-before = 2s, stop-command = [stop-ledger] }
            }
            """
                .formatted(LEASE.toMillis()));
    config = NodeConfig.read(file);
    guard = ProgramGuard.start(config, group, events::add);
  }

  @AfterEach
  void stop() {
    guard.killAndAwait();
    guard.close();
    ProcessTree.kill(program.toHandle());
  }

  @Test
  @Tag("slow")
  void aProgramIsKilledBeforeTheLeaseEnds() throws Exception {
    long end = lease(Duration.ofSeconds(3), Duration.ofSeconds(3));
    assertEquals(
        Optional.of("guarded " + program.pid()), guard.handleMessage("program " + program.pid()));
    List<ProcessHandle> children = program.descendants().toList();

    assertTrue(program.waitFor(120, TimeUnit.SECONDS));

    assertTrue(System.nanoTime() < end, "it ended before the lease");
    assertTrue(group.awaitEmpty(Duration.ofSeconds(5)));
    assertEquals(1, children.size());
    children.get(0).onExit().get(120, TimeUnit.SECONDS);
    await().until(() -> events.size() > 1); // The guard kills first, and then reports.
    assertEquals("program-killed-by-supervisor", events.get(0).kind());
    assertEquals("program-stop-command-skipped", events.get(1).kind());
  }

  @Test
  void theEndOfANodeSkipsTheStopCommandOnlyIfItsProgramRuns() {
    lease(LEASE, LEASE);
    guard.handleMessage("program " + program.pid());

    guard.kill();
    guard.killAndAwait();
    guard.kill();

    assertEquals(
        List.of("program-stop-command-skipped"), events.stream().map(NodeEvent::kind).toList());
  }

  @Test
  @Tag("slow")
  void aSearchForProcessesDoesNotDelayTheKill() throws Exception {
    lease(Duration.ofSeconds(4), Duration.ofSeconds(4));
    guard.handleMessage("program " + program.pid());
    synchronized (group) { // As during a search on a busy machine.
      assertTrue(program.waitFor(120, TimeUnit.SECONDS));
    }
  }

  /* The periodic search would find the child too, but up to a second later. */
  @Test
  void aChildThatNoSearchHasFoundYetIsKilledAfterItsParentHasExited() throws Exception {
    Fields.set(group, "searching", true); // So that no periodic search begins.
    ProcessHandle child =
        await("the child runs")
            .until(() -> program.children().findAny(), Optional::isPresent)
            .orElseThrow();
    guard.handleMessage("timing " + LEASE.toMillis() + " 80");
    lease(LEASE, LEASE);
    guard.handleMessage("program " + program.pid());
    program.destroyForcibly().waitFor();

    lease(Duration.ZERO, LEASE);

    child.onExit().get(120, TimeUnit.SECONDS);
  }

  @Test
  @Tag("slow")
  void aRenewedLeaseKeepsTheProgram() throws Exception {
    lease(Duration.ofMillis(2_600), Duration.ofMillis(2_600));
    guard.handleMessage("program " + program.pid());
    lease(LEASE, LEASE);

    assertTrue(!program.waitFor(1, TimeUnit.SECONDS), "it still runs");
  }

  /* The node still sends heartbeats, but can neither renew its lease nor kill its program. */
  @Test
  @Tag("slow")
  void reportsOfAnExpiredLeaseDoNotPostponeTheKill() {
    lease(LEASE, LEASE);
    guard.handleMessage("program " + program.pid());

    await("the program is killed")
        .pollInterval(Duration.ofMillis(5))
        .until(() -> {
          lease(Duration.ZERO, Duration.ZERO);
          return !program.isAlive();
        });
  }

  @Test
  void theWallClockCanEndTheLeaseEarlier() throws Exception {
    lease(LEASE, LEASE);
    guard.handleMessage("program " + program.pid());
    lease(LEASE, Duration.ZERO); // As after a time in which the machine was suspended.

    assertTrue(program.waitFor(120, TimeUnit.SECONDS));
  }

  @Test
  @Tag("slow")
  void theProgramOfARestartedNodeIsKilledAgainAndAgain() throws Exception {
    FakeControlGroup cgroup = new FakeControlGroup(directory);
    cgroup.setPopulated(false);
    guard.close();
    guard = ProgramGuard.start(config, cgroup.group(), events::add);
    guard.killAndAwait(); // The first node has died.
    cgroup.setPopulated(true);
    try {
      guard.handleMessage("timing " + LEASE.toMillis() + " 80");
      lease(LEASE, LEASE);
      guard.handleMessage("program " + program.pid());

      lease(Duration.ZERO, LEASE);

      cgroup.awaitKills(2);
    } finally {
      cgroup.setPopulated(false);
    }
  }

  @Test
  void anEndByUptimeBelongsToOneReportOnly() {
    guard.handleMessage("lease-by-uptime " + (uptime().getAsLong() + LEASE.toNanos()));
    lease(LEASE, LEASE);

    lease(LEASE, Duration.ZERO);

    assertEquals(Optional.empty(), guard.handleMessage("program " + program.pid()));
  }

  @Test
  void aProcessThatCannotBeFoundIsNotConfirmed() {
    lease(LEASE, LEASE);

    assertEquals(Optional.empty(), guard.handleMessage("program 999999999"));
  }

  @Test
  @Tag("slow")
  void aWallClockThatIsSetForwardDoesNotCountIfTheUptimeIsKnown() throws Exception {
    lease(LEASE, LEASE);
    guard.handleMessage("program " + program.pid());
    guard.handleMessage("lease-by-uptime " + (uptime().getAsLong() + LEASE.toNanos()));
    lease(LEASE, Duration.ZERO);
    assertTrue(!program.waitFor(1, TimeUnit.SECONDS), "it still runs");

    guard.handleMessage("lease-by-uptime " + uptime().getAsLong()); // As after a suspension.
    lease(LEASE, LEASE);
    assertTrue(program.waitFor(10, TimeUnit.SECONDS));
  }

  private static OptionalLong uptime() {
    return Environment.system().time().uptimeNanos();
  }

  @Test
  @Tag("slow")
  void noProgramIsConfirmedWithoutTimeToKillIt() {
    assertEquals(Optional.empty(), guard.handleMessage("program " + program.pid()), "no lease");
    lease(Duration.ofMillis(1_900), LEASE);
    assertEquals(Optional.empty(), guard.handleMessage("program " + program.pid()), "almost over");
    lease(LEASE.multipliedBy(2), LEASE);
    assertEquals(
        Optional.empty(), guard.handleMessage("program " + program.pid()), "another clock");
  }

  @Test
  void theTimingOfARestartedNodeReplacesTheConfiguredOne() {
    String request = "program " + program.pid();
    guard.handleMessage("timing 4000 1000");
    lease(LEASE, LEASE);
    assertEquals(Optional.empty(), guard.handleMessage(request), "more than its lease");

    guard.handleMessage("timing " + LEASE.toMillis() + " " + LEASE.dividedBy(2).toMillis());
    lease(LEASE.dividedBy(3), LEASE);
    assertEquals(Optional.empty(), guard.handleMessage(request), "less than its kill-before");

    lease(LEASE, LEASE);
    assertEquals(Optional.of("guarded " + program.pid()), guard.handleMessage(request));
  }

  /** Reports the remaining time on both clocks, as a node does. */
  private long lease(Duration monotonic, Duration wall) {
    long end = System.nanoTime() + monotonic.toNanos();
    guard.handleMessage("lease " + end + " " + (System.currentTimeMillis() + wall.toMillis()));
    return end;
  }
}
