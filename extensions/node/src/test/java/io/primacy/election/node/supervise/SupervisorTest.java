package io.primacy.election.node.supervise;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.Timing;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.NodeEvent;
import io.primacy.election.node.exec.FakeControlGroup;
import io.primacy.election.node.run.SupervisorConnection;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.testing.NeedsLinux;
import io.primacy.testing.OwnThread;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a supervisor does when its process ends, with scripts instead of nodes. */
@Tag("service")
@NeedsLinux("/proc")
class SupervisorTest {

  @TempDir Path directory;

  private final List<NodeEvent> events = new ArrayList<>();
  private final List<Path> lifelines = new ArrayList<>();
  private String lease = "10s";
  private String lastMessage = "";
  private int failedStarts;

  @Test
  void aNodeThatEndsByItselfIsNotStartedAgain() throws Exception {
    assertEquals(ExitCode.OK, supervise("exit 0", ""));
    assertEquals(List.of("supervised", "died"), kinds());
  }

  @Test
  void aCommandLineThatIsNotUnderstoodIsNotTriedAgain() throws Exception {
    assertEquals(ExitCode.USAGE, supervise("exit 2", ""));
    assertEquals(List.of("supervised", "died"), kinds());
  }

  @Test
  void aNodeThatWasAskedToEndIsNotStartedAgainWhateverItsExitCodeIs() throws Exception {
    lastMessage = SupervisorConnection.ASKED_TO_END;
    assertEquals(7, supervise("exit 7", "restart.most = 0"));
    assertEquals(List.of("supervised", "died"), kinds());
  }

  @Test
  void theSessionOfADeadNodeStaysOpenUntilAllItsProcessesHaveEnded() throws Exception {
    Timing timing = Timing.ofLease(Timing.LONGEST_LEASE);
    try (SimulatedStore store = SimulatedStore.in(Environment.system());
        Elections client = store.elections("n1", timing);
        Elections dead = store.elections("free-name", timing)) {
      dead.election("ledger").campaign(Candidacy.plain());
      dead.election("ledger").awaitLeadership(Duration.ofMinutes(2));
      lastMessage = "run " + dead.runId() + "\nnode free-name";
      NodeConfig file = node("start-limit = 300ms, stall-limit = 200ms, restart.most = 0");
      Path pids = directory.resolve("pids");
      ChildProcess.Program hangs =
          lifeline -> {
            Process node = program("sleep 600 & echo $! >" + pids + "; wait").start(lifeline);
            await("its child runs").until(() -> pids.toFile().length() > 0);
            return node;
          };
      FakeControlGroup cgroup = new FakeControlGroup(directory);
      Supervisor supervisor =
          new Supervisor(
              file.with(client.config(), file.exec()),
              event -> {},
              hangs,
              Optional.of(cgroup.group()));
      FutureTask<Integer> exitCode = new FutureTask<>(supervisor::supervise);
      OwnThread.start(exitCode);

      cgroup.awaitKills(4);
      awaitEndOfAll(pids, 1);
      assertTrue(client.operations().node("free-name").toCompletableFuture().get().open());
      cgroup.setPopulated(false);

      assertEquals(ExitCode.GAVE_UP, exitCode.get());
      assertFalse(client.operations().node("free-name").toCompletableFuture().get().open());
    }
  }

  @Test
  void aNodeThatDiesAgainAndAgainIsGivenUp() throws Exception {
    String restart = "restart { first-pause = 10ms, longest-pause = 30ms, most = 3 }";
    assertEquals(ExitCode.GAVE_UP, supervise("exit 78", restart));

    List<Long> pauses = new ArrayList<>();
    for (NodeEvent event : events) {
      if (event.kind().equals("restarts")) {
        pauses.add((Long) event.fields().get("inMillis"));
      }
    }
    assertEquals(List.of(10L, 20L, 30L), pauses);
    assertEquals(4, kinds().stream().filter("died"::equals).count());
    assertEquals("not-restarted", kinds().getLast());
    assertEquals(
        "is not restarted: 3 restarts within 600 s are the limit (primacy.watchdog.restart)",
        events.getLast().sentence());
  }

  @Test
  void aProcessThatCannotBeStartedIsTriedAgain() throws Exception {
    failedStarts = 2;
    assertEquals(ExitCode.OK, supervise("exit 0", "restart.first-pause = 10ms"));
    assertEquals(List.of("restarts", "restarts", "supervised", "died"), kinds());
  }

  @Test
  void aConnectionThatCannotBeReplacedIsKept() throws Exception {
    lease = "1s";
    AtomicInteger opened = new AtomicInteger();
    Function<ElectionsConfig, Elections> failing =
        visitor -> {
          if (opened.incrementAndGet() > 1) {
            throw new IllegalStateException("the file with the key cannot be read");
          }
          Elections elections = Elections.open(visitor);
          elections.close(); // It answers no question.
          return elections;
        };
    try (SessionCloser closer = new SessionCloser(node("").clientConfig(), events::add, failing)) {
      keepWarmUntil(closer, () -> opened.get() >= 3);
    }
    assertEquals(List.of("session-unreadable"), kinds());
  }

  @Test
  void aBrokenConnectionIsReplacedButNotWhileItClosesASession() throws Exception {
    lease = "1s";
    VirtualTime time = VirtualTime.seeded(1);
    List<Elections> opened = new ArrayList<>();
    try (SimulatedStore store = SimulatedStore.in(time)) {
      Function<ElectionsConfig, Elections> connect =
          config -> {
            Elections next = store.elections("client" + opened.size());
            opened.add(next);
            return next;
          };
      SessionCloser closer = new SessionCloser(node("").clientConfig(), events::add, connect);
      store.disconnect("client0");
      closer.keepWarm();
      time.advance(Duration.ofMinutes(1));

      closer.reap("n1", "a", 7);
      keepWarmUntil(closer, () -> !events.isEmpty());
      assertThat(opened).hasSize(1);

      time.advance(Duration.ofMinutes(1));
      keepWarmUntil(closer, () -> opened.size() == 2);
      closer.reap("n1", "a", 7);
      time.advance(Duration.ofMinutes(1));
    }
    assertEquals(List.of("session-unreadable", "session-not-closed", "session-closed"), kinds());
  }

  private static void keepWarmUntil(SessionCloser closer, BooleanSupplier condition) {
    await()
        .until(() -> {
          closer.keepWarm();
          return condition.getAsBoolean();
        });
  }

  @Test
  void aNodeThatNeverGivesASignOfLifeIsKilled() throws Exception {
    String limits = "start-limit = 300ms, stall-limit = 200ms, restart.most = 0";
    assertEquals(ExitCode.GAVE_UP, supervise("exec sleep 60", limits));

    assertEquals(List.of("supervised", "stalled", "died", "not-restarted"), kinds());
    assertEquals(137, events.get(2).fields().get("exitCode"));
  }

  @Test
  void aSilentStoreIsReportedOnce() throws Exception {
    lease = "1s";
    assertEquals(ExitCode.OK, supervise("sleep 8; exit 0", "stall-limit = 500ms"));
    assertEquals(List.of("supervised", "session-unreadable", "died"), kinds());
  }

  @Test
  void theProcessesOfAKilledNodeAreKilled() throws Exception {
    Path pids = directory.resolve("pids");
    String tree = "sh -c 'sleep 300 & echo $! >> PIDS; wait' & echo $! >> PIDS; exec sleep 60";
    String limits = "start-limit = 1s, stall-limit = 500ms, restart.most = 0";

    assertEquals(ExitCode.GAVE_UP, supervise(tree.replace("PIDS", pids.toString()), limits));

    assertEquals(
        List.of("supervised", "stalled", "child-processes-killed", "died", "not-restarted"),
        kinds());
    awaitEndOfAll(pids, 2);
  }

  @Test
  void theProcessesOfADeadNodeAreKilled() throws Exception {
    Path pids = directory.resolve("pids");
    String script = "sleep 300 & echo $! > " + pids + "; sleep 3; kill -9 $$";

    supervise(script, "stall-limit = 500ms, restart.most = 0");

    assertEquals(List.of("supervised", "child-processes-killed", "died", "not-restarted"), kinds());
    String first = Files.readAllLines(pids).get(0);
    NodeEvent ends = events.get(1);
    assertThat(List.<Object>copyOf((List<?>) ends.fields().get("orphans")))
        .as(ends.sentence())
        .contains(Long.parseLong(first));
    awaitEndOfAll(pids, 1);
  }

  @Test
  void detachedProcessesOfANodeContinue() throws Exception {
    Path pids = directory.resolve("pids");

    supervise("sleep 300 & echo $! > " + pids + "; sleep 3; exit 0", "stall-limit = 500ms");

    assertEquals(List.of("supervised", "died"), kinds());
    ProcessHandle left = processes(pids).get(0);
    assertTrue(left.isAlive());
    left.destroyForcibly();
  }

  /* Killed is soon gone; a sleep that nobody killed would be there for minutes. */
  private static void awaitEndOfAll(Path pids, int count) throws Exception {
    assertEquals(count, Files.readAllLines(pids).size());
    for (ProcessHandle process : processes(pids)) {
      process.onExit().get(120, TimeUnit.SECONDS);
    }
  }

  /** Those that are still there. */
  private static List<ProcessHandle> processes(Path pids) throws IOException {
    return Files.readAllLines(pids).stream()
        .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
        .toList();
  }

  @Test
  void theWatchdogIsResetWhileTheNodeIsHealthyAndDisarmedAtTheEnd() throws Exception {
    Path device = Files.createFile(directory.resolve("watchdog"));
    supervise("sleep 1; exit 0", "stall-limit = 500ms, device = \"" + device + "\"");

    String written = Files.readString(device);
    assertThat(written).matches("\\.{5,}V");
  }

  @Test
  void aNodeThatSurvivesItsKillIsAwaitedWithoutResettingTheWatchdog() throws Exception {
    Path device = Files.createFile(directory.resolve("watchdog"));
    String limits = "start-limit = 300ms, stall-limit = 200ms, restart.most = 0, device = \"%s\"";
    List<Long> resets = new ArrayList<>();
    ChildProcess.Program program =
        lifeline ->
            new SlowToDie(
                program("exec sleep 600").start(lifeline),
                () -> resets.add(device.toFile().length()) && resets.size() > 4);

    new Supervisor(node(limits.formatted(device)), events::add, program, Optional.empty())
        .supervise();

    assertThat(kinds()).containsSubsequence("stalled", "still-exists", "died");
    assertThat(resets).hasSize(5).containsOnly(resets.get(0));
  }

  @Test
  void noFileIsLeft() throws Exception {
    supervise("exit 1", "restart { first-pause = 10ms, most = 2 }");
    assertEquals(3, lifelines.size());
    for (Path lifeline : lifelines) {
      assertFalse(Files.exists(lifeline.getParent()), () -> lifeline + " is left");
    }
  }

  private NodeConfig node(String watchdog) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("node.conf"),
            """
            primacy {
              election { node = n1, provider = zookeeper, zookeeper.connect = "127.0.0.1:1" }
              election.timing.lease = %s
              elections = [ { name = ledger } ]
              watchdog { %s }
            }
            """
                .formatted(lease, watchdog));
    return NodeConfig.read(file);
  }

  private int supervise(String script, String watchdog) throws IOException, InterruptedException {
    return new Supervisor(node(watchdog), events::add, program(script), Optional.empty())
        .supervise();
  }

  private ChildProcess.Program program(String script) {
    return lifeline -> {
      lifelines.add(lifeline);
      if (lifelines.size() <= failedStarts) {
        throw new CommandException(ExitCode.SOFTWARE, "no memory");
      }
      try {
        if (!lastMessage.isEmpty()) {
          say(lastMessage, lifeline);
        }
        return new ProcessBuilder("/bin/sh", "-c", script).start();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    };
  }

  private static void say(String message, Path lifeline) throws IOException {
    try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(lifeline))) {
      channel.write(ByteBuffer.wrap((message + "\n").getBytes(StandardCharsets.US_ASCII)));
    }
  }

  private List<String> kinds() {
    return events.stream().map(NodeEvent::kind).toList();
  }

  /** A process whose end is not reported until a condition holds, as if it hung in the kernel. */
  private static final class SlowToDie extends Process {
    private final Process process;
    private final BooleanSupplier isReported;

    SlowToDie(Process process, BooleanSupplier isReported) {
      this.process = process;
      this.isReported = isReported;
    }

    @Override
    public boolean waitFor(long timeout, TimeUnit unit) throws InterruptedException {
      return process.waitFor(timeout, unit) && isReported.getAsBoolean();
    }

    @Override
    public int waitFor() {
      throw new UnsupportedOperationException();
    }

    @Override
    public ProcessHandle toHandle() {
      return process.toHandle();
    }

    @Override
    public int exitValue() {
      return process.exitValue();
    }

    @Override
    public void destroy() {
      process.destroy();
    }

    @Override
    public OutputStream getOutputStream() {
      return process.getOutputStream();
    }

    @Override
    public InputStream getInputStream() {
      return process.getInputStream();
    }

    @Override
    public InputStream getErrorStream() {
      return process.getErrorStream();
    }
  }
}
