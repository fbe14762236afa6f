package io.primacy.election.node.exec;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Directives.Directive;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.Timing;
import io.primacy.election.internal.admin.Administration;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.internal.admin.ManagedElection;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.node.console.EventSink;
import io.primacy.election.node.console.NodeEvent;
import io.primacy.election.node.run.AnsweringSupervisor;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.internal.HealthMonitor;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.testing.NeedsLinux;
import io.primacy.testing.OwnThread;
import io.primacy.testing.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How the program of a leader starts and ends. */
@Timeout(300)
@ResourceLock(Resources.SYSTEM_PROPERTIES)
@NeedsLinux("/proc and setsid")
class ProgramRunnerTest {

  private static final String PAUSE = "while :; do sleep 0.1; done";
  private static final String WORK = "echo $PRIMACY_TOKEN >started; " + PAUSE;

  @TempDir private Path directory;
  private final List<NodeEvent> events = new CopyOnWriteArrayList<>();
  private final ProcessGroup group = ProcessGroup.withoutCgroup();
  private final TestLeadership leadership = new TestLeadership();
  private OnceOptions options =
      new OnceOptions(false, Optional.empty(), Duration.ZERO, Optional.empty(), 0);
  private String settings = "";
  private AnsweringSupervisor supervisor;

  @BeforeEach
  void start() throws IOException {
    supervisor = new AnsweringSupervisor(directory);
  }

  @AfterEach
  void stop() throws IOException {
    group.killAndAwait(() -> {});
    group.remove();
    supervisor.close();
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(strings = {"", "exec.stop-command = [sh, -c, \"kill $PRIMACY_PID\"]"})
  void aServiceBehindAStartScriptGetsSigterm(String stopCommand) throws Exception {
    Files.writeString(directory.resolve("service"), "trap 'touch saved; exit' TERM; " + WORK);
    settings = "election.timing.drain-limit = 20s, " + stopCommand;
    ProgramRunner runner = runner("sh service; true");
    runner.granted(leadership);
    awaitStart();

    runner.revoked(leadership, EndReason.CLOSED);

    assertThat(directory.resolve("saved")).exists();
    assertThat(kinds()).doesNotContain("program-killed");
  }

  @ParameterizedTest
  @Tag("slow")
  @CsvSource({
    "true, 20s, 0.3, true, program-ended",
    "true, 500ms, 600, false, program-stopping",
    "false, 20s, 600, false, program-killed"
  })
  void theChildrenOfAJobFinishOrAreReported(
      boolean noWait, String drain, String seconds, boolean finishes, String event)
      throws Exception {
    options = new OnceOptions(noWait, Optional.empty(), Duration.ZERO, Optional.empty(), 0);
    settings = "election.timing.drain-limit = " + drain;
    CountDownLatch exit = new CountDownLatch(1);
    ProgramRunner runner = once("(sleep " + seconds + " && touch done) &", exit);
    runner.granted(leadership);
    exit.await();
    runner.revoked(leadership, EndReason.CLOSED);

    assertEquals(finishes, Files.exists(directory.resolve("done")));
    assertThat(kinds()).contains(event);
    assertTrue(group.isEmpty());
  }

  @Test
  @Tag("service")
  void aServiceGetsSigtermEvenIfItsScriptHasATrap() throws Exception {
    Files.writeString(directory.resolve("service"), "trap ': >saved; exit' TERM; " + WORK);
    settings = "election.timing.drain-limit = 8s";
    ProgramRunner runner = runner("trap true TERM; sh service; true");
    runner.granted(leadership);
    awaitStart();

    runner.revoked(leadership, EndReason.CLOSED);

    assertThat(directory.resolve("saved")).exists();
  }

  @Test
  @Tag("slow")
  void theChildrenOfAJobDoNotOutliveTheLease() throws Exception {
    options = new OnceOptions(true, Optional.empty(), Duration.ZERO, Optional.empty(), 0);
    settings = "election.timing.drain-limit = 10m";
    ProgramRunner runner = once("sleep 600 & echo $$ >started", new CountDownLatch(1));
    runner.granted(leadership);
    awaitEnd(awaitStart());

    leadership.remaining = Duration.ofMillis(1_999);

    assertTrue(group.awaitEmpty(Duration.ofSeconds(60)));
    runner.revoked(leadership, EndReason.LEASE_EXPIRED);
  }

  @Test
  @Tag("slow")
  void childrenAreLeftAloneWhileTheirParentStops() throws Exception {
    settings = "election.timing.drain-limit = 20s";
    ProgramRunner runner =
        runner("sleep 600 & trap 'sleep 0.3; kill -0 $! && touch alive; exit' TERM; " + WORK);
    runner.granted(leadership);
    awaitStart();

    runner.revoked(leadership, EndReason.CLOSED);

    assertThat(directory.resolve("alive")).exists();
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(
      strings = {
        "dump | cat | upload",
        "dump | tee log | upload",
        "dump | tee >(upload) >log",
        "dump | tee first | tee log | upload",
        "(dump) > >(upload); true",
        "mkfifo fifo; upload fifo & (dump) >fifo; true",
        "trap 'exit 1' TERM; dump | upload & wait"
      })
  void aJobThatIsStoppedCommitsNothing(String script) throws Exception {
    stopOnceStarted(once(bash(script), new CountDownLatch(1)));

    assertThat(directory.resolve("backup")).doesNotExist();
    assertThat(kinds()).doesNotContain("program-killed");
  }

  @ParameterizedTest
  @Tag("slow")
  @CsvSource({"0, dump | upload &, 1", "1, dump | upload &, 0", "0, nap;, 0"})
  void anAbortIsReportedIfTheExitCodeHidesIt(int code, String work, int lines) throws Exception {
    String script = bash("trap 'exit " + code + "' TERM; " + work + " wait");
    stopOnceStarted(once(script, new CountDownLatch(1)));

    assertThat(kinds()).filteredOn("program-pipeline-aborted"::equals).hasSize(lines);
  }

  @Test
  @Tag("slow")
  void aJobWhoseScriptKeepsWaitingCommitsNothing() throws Exception {
    String script = bash("trap true TERM; mkfifo fifo; (upload <fifo &); (dump) >fifo");
    settings = "election.timing.drain-limit = 4s";
    stopOnceStarted(once(script, new CountDownLatch(1)));

    assertThat(directory.resolve("backup")).doesNotExist();
  }

  @ParameterizedTest
  @Tag("slow")
  @CsvSource({"'', false", "exec.stop-mode = in-order, true"})
  void theStopModeDecidesWhetherThePipelineOfAServiceFinishes(String mode, boolean finishes)
      throws Exception {
    settings = mode;
    stopOnceStarted(runner(bash("dump | upload")));

    assertEquals(finishes, Files.exists(directory.resolve("backup")));
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(
      strings = {
        "job | tee log",
        "(job >&2) > >(tee out) 2> >(tee log >&2); true",
        "job | tee first | tee log",
        "exec > >(cat >log); (job); true"
      })
  void theTrapOfAnAbortedJobCanStillPrint(String script) throws Exception {
    stopOnceStarted(once(bash("exec >console 2>&1; " + script), new CountDownLatch(1)));

    assertThat(directory.resolve("log")).content().contains("cleaned");
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(
      strings = {
        "trap 'exit 0' TERM; nap; wait",
        "dump | (nap; cat >log)",
        "mkfifo f; cat <f >log & trap 'kill $!; wait; exit' TERM; (nap; wait) >f & wait",
        "mkfifo fifo; cat <fifo >log & exec >fifo; trap 'exit 0' TERM; nap; wait",
        "trap 'kill $(<pid); wait; exit' TERM; (echo $BASHPID >pid; nap; wait) | cat & wait"
      })
  void anOrphanedSleepDoesNotDelayTheStop(String script) throws Exception {
    stopOnceStarted(runner(bash(script)));

    assertThat(kinds()).doesNotContain("program-killed");
  }

  @Test
  @Tag("slow")
  void aSleepThatKeepsTheInputOpenLastsUntilTheServerHasSaved() throws Exception {
    String server =
        """
        mkfifo fifo; (sleep infinity >fifo & echo $! >pid); exec <fifo
        trap 'read -t 1; [ $? -gt 128 ] && touch saved; exit' TERM
        started_if grep -q sleep /proc/$(<pid)/comm; idle
        """;
    stopOnceStarted(runner(bash(server)));

    assertThat(directory.resolve("saved")).exists();
    assertThat(kinds()).doesNotContain("program-killed");
  }

  @Test
  @Tag("soak")
  void aServerThatWaitsForTheEndOfItsInputGetsItBeforeTheLimit() throws Exception {
    String server =
        bash(
            """
            mkfifo fifo; (sleep infinity >fifo & echo $! >pid); exec <fifo; trap '' TERM
            started_if grep -q sleep /proc/$(<pid)/comm; read; : >saved
            """);
    settings = "election.timing.drain-limit = 15s";
    stopOnceStarted(runner(server));

    assertThat(directory.resolve("saved")).exists();
  }

  /** Also sets a drain limit so long that a test times out if it waits for a later round. */
  private String bash(String script) throws IOException {
    settings += "\nelection.timing.drain-limit = 1h";
    Files.writeString(
        directory.resolve("script"),
        """
        idle() { while :; do sleep 0.05; done; }
        started_if() { until "$@"; do sleep 0.01; done; echo 1 >started; }
        dump() { echo row; started_if test -s part; idle; }
        upload() { cat "$@" >part && : >backup; }
        job() { trap 'echo cleaned; exit' TERM; echo row; started_if test -s log; idle; }
        nap() { sleep 3600 & started_if grep -q sleep /proc/$!/comm; }
        """
            + script);
    return "exec bash script";
  }

  private void stopOnceStarted(ProgramRunner runner) throws Exception {
    runner.granted(leadership);
    awaitStart();
    runner.revoked(leadership, EndReason.CLOSED);
  }

  @Test
  @Tag("slow")
  void aSingleRunIsPublished() throws Exception {
    assertThat(once("true", new CountDownLatch(1)).adjust(Candidacy.plain()).attributes())
        .containsEntry("primacy.once", "true");
    assertThat(runner("true").adjust(Candidacy.plain()).attributes())
        .containsOnlyKeys("primacy.command");
  }

  @Test
  @Tag("slow")
  void aProgramThatDoesNotStopIsKilledAfterTheDrainLimit() throws Exception {
    ProgramRunner runner = runner("trap '' TERM; " + WORK);
    runner.granted(leadership);
    awaitStart();

    runner.revoked(leadership, EndReason.CLOSED);

    assertTrue(group.isEmpty(), "it has ended before another node can lead");
    assertEquals(
        Set.of(
            "program-started",
            "program-ready",
            "program-stopping",
            "program-killed",
            "program-ended"),
        Set.copyOf(kinds())); // Two threads report the last two.
    assertTrue(runner.exceededDrainLimit());
    assertEquals(137, runner.closed());
  }

  @Test
  @Tag("slow")
  void aProcessOfTheProgramIsKilledAfterItsParentHasEnded() throws Exception {
    assertKilled("setsid sleep 600 & echo $! >started; exit 3");
  }

  @Test
  @Tag("slow")
  void aProcessWithoutTheEnvironmentOfTheProgramIsKilled() throws Exception {
    assertKilled("setsid env -i sleep 600 & echo $! >started; " + PAUSE);
  }

  /* Servers that show a title overwrite their environment, which has the same effect. */
  @Test
  @Tag("slow")
  void aProcessWithoutEnvironmentAndParentIsKilled() throws Exception {
    assertKilled("(setsid env -i sleep 600 & echo $! >started); " + PAUSE);
  }

  /* For example, with "su - postgres". Its parent ends before a search can find it. */
  @Test
  @Tag("slow")
  void aDetachedProcessOfAnotherUserIsKilledIfThisNodeIsRoot() throws Exception {
    Platform.require(Platform.isRoot(), "root");
    assertKilled(
        "(ulimit -m 4096; setsid setpriv --reuid=4711 --clear-groups env -i sleep 600 &"
            + " echo $! >started); "
            + PAUSE);
  }

  /** Checks that the process whose id the script writes does not outlive the leadership. */
  private void assertKilled(String script) throws Exception {
    ProgramRunner runner = runner(script);
    runner.granted(leadership);
    long left = awaitStart();

    runner.revoked(leadership, EndReason.HANDED_OVER);

    awaitEnd(left);
  }

  @Test
  @Tag("slow")
  void aSearchForProcessesDoesNotDelayTheKill() throws Exception {
    Process program = new ProcessBuilder("sleep", "600").start();
    group.add(program.toHandle());
    synchronized (group) { // As during a search on a busy machine.
      new Thread(group::kill).start();
      assertTrue(program.waitFor(120, TimeUnit.SECONDS));
    }
  }

  @Test
  @Tag("slow")
  void theExitCodeIsPassedOnUnlessTheSignalEndedTheProgram() throws Exception {
    settings = "election.timing.drain-limit = 20s";
    ProgramRunner runner = runner("trap 'exit 7' TERM; " + WORK);
    runner.granted(leadership);
    awaitStart();
    runner.revoked(leadership, EndReason.CLOSED);
    assertEquals(7, runner.closed());
    assertFalse(runner.exceededDrainLimit());

    ProgramRunner obedient = runner(WORK);
    obedient.granted(leadership);
    awaitStart();
    obedient.revoked(leadership, EndReason.CLOSED);
    assertEquals(0, obedient.closed());
  }

  @Test
  @Tag("slow")
  void aNodeWhoseProgramEndedMustNotLead() throws Exception {
    ProgramRunner runner = runner("exit 3");
    assertTrue(runner.check(Duration.ZERO).healthy());

    runner.granted(leadership);

    await("the program ends").until(() -> !runner.check(Duration.ZERO).healthy());
    assertEquals("the program ended with exit code 3", runner.check(Duration.ZERO).detail());
    runner.revoked(leadership, EndReason.NOT_ELIGIBLE);
    await("the pause is over").until(() -> runner.check(Duration.ZERO).healthy());
    assertEquals(0, runner.closed(), "the program was not stopped with the node");
  }

  @Test
  @Tag("slow")
  void aLeadershipEndsWhenItsProgramCrashes() throws Exception {
    try (SimulatedStore store = SimulatedStore.in(Environment.system());
        Elections node = store.elections("n1", Timing.ofLease(Timing.LONGEST_LEASE))) {
      ElectionService.Builder builder =
          ElectionService.builder(node).candidate("ledger", Candidacy.plain());
      runner("echo $$ >started; exec sleep 600").addTo(builder);
      try (ElectionService service = builder.build()) {
        service.start();
        long pid = awaitStart();
        Leadership held = node.election("ledger").leadership().orElseThrow();

        ProcessHandle.of(pid).orElseThrow().destroyForcibly();

        await("the leadership ends").until(() -> !held.isHeld());
      }
    }
  }

  @Test
  @Tag("slow")
  void aProgramThatSucceededPassesTheCheckAndItsRestartIsAnnounced() throws Exception {
    ProgramRunner runner = runner("exit 0");
    BlockingQueue<Boolean> eligible = new LinkedBlockingQueue<>();
    runner.setRefreshCallback(() -> eligible.add(runner.adjust(Candidacy.plain()).eligible()));

    runner.granted(leadership);

    assertFalse(eligible.take(), "it must not lead without its program");
    assertTrue(runner.check(Duration.ZERO).healthy());
    runner.revoked(leadership, EndReason.NOT_ELIGIBLE);
    assertThat(events.getLast().sentence()).contains("will be started again");
    assertTrue(eligible.take(), "after the pause");
  }

  @ParameterizedTest
  @Tag("slow")
  @CsvSource({"exit 0, 0", "exit 7, 7", "kill -TERM $$, 143"})
  void aSingleRunEndsTheNodeWithTheCodeOfTheProgram(String script, int code) throws Exception {
    CountDownLatch exit = new CountDownLatch(1);
    ProgramRunner runner = once(script, exit);
    runner.granted(leadership);
    exit.await();
    runner.revoked(leadership, EndReason.CLOSED);

    runner.granted(leadership);
    runner.revoked(leadership, EndReason.CLOSED);

    assertEquals(code, runner.closed());
    assertEquals(1, kinds().stream().filter("program-started"::equals).count());
    assertThat(kinds()).doesNotContain("program-restarts");
  }

  @Test
  @Tag("slow")
  void aSingleRunThatNeverBeganOrWasCutShortFails() throws Exception {
    CountDownLatch exit = new CountDownLatch(1);
    ProgramRunner runner = once(WORK, exit);
    assertEquals(143, runner.closed());
    runner.granted(leadership);
    awaitStart();

    runner.revoked(leadership, EndReason.LEASE_EXPIRED);

    assertEquals(0, exit.getCount());
    assertEquals(137, runner.closed());
  }

  @Test
  @Tag("slow")
  void aSingleRunThatWasNotReadyInTimeIsNotRepeated() throws Exception {
    settings = "exec.ready { output = never, within = 100ms }";
    CountDownLatch exit = new CountDownLatch(1);
    ProgramRunner runner = once(WORK, exit);
    Future<?> granted = grantInBackground(runner);

    await("the start fails").until(granted::isDone);
    assertThatThrownBy(granted::get).hasMessageContaining("not ready within");
    runner.revoked(leadership, EndReason.CONTENDER_FAILED);

    assertEquals(0, exit.getCount());
  }

  @Test
  @Tag("slow")
  void aSingleRunThatCouldNotStartIsDueUntilAnotherHostDoesIt() throws Exception {
    options = new OnceOptions(true, Optional.empty(), Duration.ZERO, Optional.of(9), 0);
    CountDownLatch exit = new CountDownLatch(1);
    ProgramRunner runner = once(WORK, exit);
    try (SimulatedStore store = SimulatedStore.in(Environment.system());
        Elections node = store.elections("n1", Timing.ofLease(Timing.LONGEST_LEASE));
        Elections other = store.elections("n2")) {
      runner.opened(node);
      leadership.remaining = Duration.ofMillis(1_999);
      assertThrows(IOException.class, () -> runner.granted(leadership));
      await().until(() -> kinds().contains("program-ended"));
      runner.revoked(leadership, EndReason.LEASE_EXPIRED);
      assertEquals(1, exit.getCount());

      other.election("ledger").campaign(Candidacy.plain());

      await("the run is skipped").until(() -> exit.getCount() == 0);
      leadership.remaining = Duration.ofSeconds(4);
      runner.granted(leadership);
      runner.revoked(leadership, EndReason.CLOSED);
    }
    assertThat(kinds()).doesNotContain("program-started");
    assertEquals(9, runner.closed());
  }

  @Test
  @Tag("slow")
  void aSingleRunThatHasTimedOutDoesNotStart() throws Exception {
    options =
        new OnceOptions(false, Optional.of(Duration.ZERO), Duration.ZERO, Optional.empty(), 0);
    CountDownLatch exit = new CountDownLatch(1);
    ProgramRunner runner = once(WORK, exit);
    try (SimulatedStore store = SimulatedStore.in(Environment.system());
        Elections node = store.elections("n1")) {
      runner.opened(node);
      await("the wait ends").until(() -> exit.getCount() == 0);

      runner.granted(leadership);
      runner.revoked(leadership, EndReason.CLOSED);
    }

    assertThat(kinds()).doesNotContain("program-started");
  }

  @Test
  @Tag("slow")
  void aMinimumHoldWaitsForChildrenAndKeepsTheLeadership() throws Exception {
    options = new OnceOptions(false, Optional.empty(), Duration.ofHours(1), Optional.empty(), 0);
    settings = "election.timing.drain-limit = 1h";
    CountDownLatch exit = new CountDownLatch(1);
    String child = "(until [ -e go ]; do sleep 0.05; done; touch done) &";
    ProgramRunner runner = once(child + " echo $$ >started", exit);
    runner.granted(leadership);
    awaitEnd(awaitStart());
    awaitRoundsOfTheWatcher();

    Files.createFile(directory.resolve("go"));

    await().until(() -> kinds().contains("program-ended"));
    assertThat(directory.resolve("done")).exists();
    assertEquals(1, exit.getCount());
    runner.revoked(leadership, EndReason.CLOSED);
  }

  @Test
  @Tag("slow")
  void aDelayedCheckDoesNotStopTheProgram() {
    VirtualTime time = VirtualTime.seeded(1);
    HealthCheck delayed =
        limit -> {
          time.advance(Duration.ofSeconds(1)); // As on a busy machine.
          return HealthCheck.Result.healthy("");
        };
    List<String> failures = new ArrayList<>();
    HealthMonitor.Listener listener =
        new HealthMonitor.Listener() {
          @Override
          public void unhealthy(NamedCheck check, String why) {
            failures.add(why);
          }

          @Override
          public void healthy(NamedCheck check) {}
        };
    NamedCheck check = new NamedCheck("program", Set.of(), ProgramRunner.SCHEDULE, delayed);
    try (HealthMonitor monitor = new HealthMonitor(List.of(check), time, listener)) {
      monitor.start();
      time.advance(Duration.ofSeconds(10));
      assertTrue(monitor.checks().get(0).healthy());
    }
    assertEquals(List.of("no answer yet"), failures);
  }

  @Test
  void aProgramIsKilledBeforeTheLeaseEnds() throws Exception {
    ProgramRunner runner = runner(WORK);
    runner.granted(leadership);
    assertEquals(5, awaitStart(), "the token");

    leadership.remaining = Duration.ofMillis(1_999); // Less than kill-before.

    assertTrue(group.awaitEmpty(Duration.ofSeconds(30)));
    runner.revoked(leadership, EndReason.LEASE_EXPIRED);
    assertThat(kinds()).contains("program-killed");
  }

  @Test
  @Tag("slow")
  void aProgramThatIsNotReadyYetIsKilledBeforeTheLeaseEnds() throws Exception {
    settings = "exec.ready { output = never, within = 1h }";
    ProgramRunner runner = runner(WORK);
    Future<?> granted = grantInBackground(runner);
    awaitStart();

    assertKilledWhenTheLeaseRunsOut();

    assertThatThrownBy(granted::get).hasMessageContaining("before it was ready");
    runner.revoked(leadership, EndReason.LEASE_EXPIRED);
  }

  @Test
  @Tag("slow")
  void aHandoverDoesNotWaitUntilTheProgramIsReady() throws Exception {
    settings = "exec.ready { output = never, within = 1h }";
    ProgramRunner runner = runner(WORK);
    Future<?> granted = grantInBackground(runner);
    awaitStart();

    leadership.ended.complete(EndReason.HANDED_OVER);

    await("the start returns").until(granted::isDone);
    runner.revoked(leadership, EndReason.HANDED_OVER);
    assertTrue(group.isEmpty());
  }

  /* The main process ignores the signal, or dies of it and leaves a child that does. */
  @ParameterizedTest
  @Tag("slow")
  @ValueSource(strings = {"trap '' TERM; " + WORK, "(trap '' TERM; " + WORK + ") & wait"})
  void aStopDoesNotOutlastTheLease(String script) throws Exception {
    ProgramRunner runner = runner(bash(script));
    runner.granted(leadership);
    awaitStart();
    CompletableFuture<Void> revoked =
        CompletableFuture.runAsync(
            () -> runner.revoked(leadership, EndReason.HANDED_OVER), OwnThread::start);
    await().until(() -> kinds().contains("program-stopping"));

    assertKilledWhenTheLeaseRunsOut();

    revoked.get();
  }

  @Test
  @Tag("slow")
  void theOutputHandlerOfAnEndedProgramDoesNotOutliveTheLease() throws Exception {
    ProgramRunner runner = runner(bash("exec > >(idle); echo $$ >started"));
    runner.granted(leadership);
    awaitEnd(awaitStart());

    assertKilledWhenTheLeaseRunsOut();

    runner.revoked(leadership, EndReason.LEASE_EXPIRED);
  }

  @Test
  @Tag("slow")
  void theOutputHandlerOfAnEndedProgramDoesNotOutlastTheDrainLimit() throws Exception {
    String script = bash("exec > >(idle)");
    settings = "election.timing.drain-limit = 200ms";
    ProgramRunner runner = runner(script);

    runner.granted(leadership);

    await("all processes end").until(group::isEmpty);
    runner.revoked(leadership, EndReason.NOT_ELIGIBLE);
  }

  private void awaitRoundsOfTheWatcher() {
    leadership.checks.set(0);
    await("the lease is watched").until(() -> leadership.checks.get() >= 8);
  }

  private void assertKilledWhenTheLeaseRunsOut() {
    awaitRoundsOfTheWatcher();

    leadership.remaining = Duration.ofMillis(1_999);

    await("all processes end").until(group::isEmpty);
  }

  private Future<?> grantInBackground(ProgramRunner runner) {
    FutureTask<?> granted =
        new FutureTask<>(() -> {
          runner.granted(leadership);
          return null;
        });
    OwnThread.start(granted);
    return granted;
  }

  @Test
  @Tag("slow")
  void aProgramIsKilledEvenIfItsStopThrows() throws Exception {
    ProgramRunner runner =
        runner(
            config(WORK),
            group,
            event -> {
              if (event.kind().equals("program-stopping")) {
                throw new IllegalStateException("thrown by the test");
              }
            });
    runner.granted(leadership);

    assertThrows(IllegalStateException.class, () -> runner.revoked(leadership, EndReason.CLOSED));

    assertFalse(group.isRunning());
  }

  /* A watcher that lived on would kill the program of the next leadership. */
  @Test
  @Tag("slow")
  void aStopWaitsForTheWatcherOfItsProgram() throws Exception {
    Thread caller = Thread.currentThread();
    ProgramRunner runner =
        runner(
            config("exec sleep 600"),
            group,
            event -> {
              if (event.kind().equals("program-ended")) {
                await().until(() -> caller.getState() == Thread.State.WAITING);
              }
              events.add(event);
            });
    runner.granted(leadership);

    runner.revoked(leadership, EndReason.LEASE_EXPIRED);

    assertThat(kinds()).endsWith("program-ended");
  }

  @Test
  @Tag("slow")
  void theStopCommandJoinsTheControlGroupOfTheProgram() throws Exception {
    FakeControlGroup cgroup = new FakeControlGroup(directory);
    cgroup.setPopulated(false);
    settings =
        """
        election.timing.drain-limit = 1m
        exec.stop-command = [sh, -c, "echo $$ >%s/started; kill $PRIMACY_PID"]
        """
            .formatted(directory);
    ProgramRunner runner = runner(config("exec sleep 600"), cgroup.group(), events::add);
    runner.granted(leadership);

    runner.revoked(leadership, EndReason.CLOSED);

    assertThat(Path.of(cgroup.group().id(), "cgroup.procs")).hasContent("" + awaitStart());
  }

  @Test
  @Tag("slow")
  void noProgramStartsBesideAnEarlierOne() throws Exception {
    group.add(new ProcessBuilder("sleep", "600").start().toHandle());

    assertDoesNotStart(runner(WORK), "an earlier program");
  }

  @Test
  @Tag("slow")
  void noProgramStartsWithoutASupervisor() throws Exception {
    assertDoesNotStart(new ProgramRunner("ledger", config(WORK), group, events::add), "supervisor");
  }

  @Test
  @Tag("slow")
  void noProgramStartsIfTheLeaseRanOutWhileTheSupervisorWasAsked() throws Exception {
    supervisor.onMessage(message -> {
      if (message.equals("timing 4000 2000")) { // The lease and kill-before.
        leadership.remaining = Duration.ZERO;
      }
    });

    assertDoesNotStart(runner(WORK), "the lease is almost over");
  }

  private void assertDoesNotStart(ProgramRunner runner, String reason) {
    assertThatThrownBy(() -> runner.granted(leadership)).hasMessageContaining(reason);
    runner.revoked(leadership, EndReason.CONTENDER_FAILED);

    assertThat(kinds()).doesNotContain("program-started");
    assertTrue(group.isEmpty());
  }

  @Test
  @Tag("slow")
  void withoutAConfirmationOfTheSupervisorNoProgramStarts() throws Exception {
    supervisor.suspend();
    ProgramRunner runner = runner(WORK);

    assertThrows(IOException.class, () -> runner.granted(leadership));
    runner.revoked(leadership, EndReason.CONTENDER_FAILED);

    assertFalse(Files.exists(directory.resolve("started")));
    assertTrue(group.isEmpty());
  }

  @Test
  @Tag("slow")
  void aProgramDoesNotStartWhenTheLeaseIsAlmostOver() throws Exception {
    leadership.remaining = Duration.ofMillis(1_999);
    ProgramRunner runner = runner(WORK);

    assertThrows(IOException.class, () -> runner.granted(leadership));
    runner.revoked(leadership, EndReason.LEASE_EXPIRED);

    assertFalse(Files.exists(directory.resolve("started")));
  }

  @Test
  @Tag("slow")
  void aCrashIsRememberedUntilAnOperatorEndsItAndThePause() throws Exception {
    try (SimulatedStore store = SimulatedStore.in(Environment.system());
        Elections node = store.elections("n1")) {
      node.election("ledger").campaign(Candidacy.plain());
      Leadership held = node.election("ledger").awaitLeadership(Duration.ofMinutes(2));
      ProgramRunner runner = runner("exit 3");
      runner.opened(node);
      for (int crash = 0; crash < 7; crash++) { // The pause grows to a minute.
        events.clear();
        runner.granted(held);
        await().until(() -> kinds().contains("program-ended"));
        runner.revoked(held, EndReason.NOT_ELIGIBLE);
      }
      Administration records = Internals.administration(node);
      await()
          .untilAsserted(() ->
              assertThat(
                      records.details("ledger").toCompletableFuture().join().failures().toString())
                  .contains("exit code 3"));
      assertFalse(runner.check(Duration.ZERO).healthy());

      records.endCoolDown("ledger", "n1", new Actor("alice", "repaired"));

      await().until(() -> records.managed("ledger").failure().isEmpty());
      assertTrue(runner.check(Duration.ZERO).healthy());
    }
  }

  @Test
  void aProgramThatHangsCountsAsCrashedOnceAPauseIsOver() throws Exception {
    try (SimulatedStore store = SimulatedStore.in(Environment.system());
        Elections node = store.elections("n1")) {
      LeaderElection ledger = node.election("ledger");
      ledger.campaign(Candidacy.plain());
      Leadership held = ledger.awaitLeadership(Duration.ofMinutes(2));
      Actor alice = new Actor("alice", "debugging");
      Directive pause =
          Directive.pause(Optional.empty(), Duration.ofHours(1), alice, node.wallMillis());
      node.operations().set("ledger", pause);
      await().until(() -> !ledger.view().orElseThrow().directives().all().isEmpty());
      checkAliveWith("echo >>checks; [ $(wc -l <checks) = 1 ]");
      ProgramRunner runner = runner(WORK);
      runner.opened(node);
      runner.granted(held);
      awaitChecks(10);
      assertThat(kinds()).doesNotContain("program-killed");

      node.operations().clear("ledger", Directive.Kind.PAUSE, Optional.empty(), alice);

      await().until(() -> kinds().contains("program-ended"));
      assertTrue(group.isEmpty());
      assertThat(runner.check(Duration.ZERO).detail()).startsWith("primacy.exec.alive failed");
      ManagedElection managed = Internals.administration(node).managed("ledger");
      await().until(() -> managed.failure().isPresent());
      assertThat(managed.failure().orElseThrow().error()).startsWith("primacy.exec.alive failed");
      runner.revoked(held, EndReason.NOT_ELIGIBLE);
    }
  }

  @Test
  void aProgramIsNotCheckedWhileItStartsOrStops() throws Exception {
    settings = "election.timing.drain-limit = 1m, exec.ready.output = SERVING";
    checkAliveWith("echo >>checks; [ ! -e stopping ]");
    ProgramRunner runner =
        runner(
            "trap ': >stopping; sleep 0.5; exit 0' TERM; sleep 0.2; [ -e checks ] && exit 1; echo SERVING; "
                + PAUSE);
    runner.granted(leadership);
    awaitChecks(2);

    runner.revoked(leadership, EndReason.CLOSED);

    assertThat(kinds()).doesNotContain("program-killed");
  }

  @Test
  void aSingleRunThatHangsFails() throws Exception {
    checkAliveWith("mkdir only-once");
    CountDownLatch exit = new CountDownLatch(1);
    ProgramRunner runner = once(WORK, exit);
    runner.granted(leadership);
    exit.await();
    runner.revoked(leadership, EndReason.CLOSED);

    assertEquals(137, runner.closed());
  }

  @ParameterizedTest
  @CsvSource({"HANDED_OVER, false, 0", "LEASE_EXPIRED, false, 1", "NOT_ELIGIBLE, true, 1"})
  void anEndWithoutTheStopCommandIsReported(EndReason reason, boolean crashes, int reports)
      throws Exception {
    settings = "exec.stop-command = [sh, -c, \"kill $PRIMACY_PID\"]";
    ProgramRunner runner = runner(crashes ? "exit 3" : WORK);
    runner.granted(leadership);
    await().until(() -> kinds().contains(crashes ? "program-ended" : "program-ready"));

    runner.revoked(leadership, reason);

    assertThat(kinds()).filteredOn("program-stop-command-skipped"::equals).hasSize(reports);
  }

  private void checkAliveWith(String script) {
    settings +=
        """

        exec.alive { type = script, every = 30ms, timeout = 1m, fall = 1 }
        exec.alive.command = [sh, -c, "cd %s; %s"]
        """
            .formatted(directory, script);
  }

  private void awaitChecks(int count) {
    await(count + " checks").until(() -> directory.resolve("checks").toFile().length() >= count);
  }

  private ProgramRunner once(String script, CountDownLatch exit) throws IOException {
    ProgramRunner runner =
        ProgramRunner.once("ledger", config(script), group, events::add, options, exit::countDown);
    runner.supervisedBy(supervisor.connection());
    return runner;
  }

  private ProgramRunner runner(String script) throws IOException {
    return runner(config(script), group, events::add);
  }

  private ProgramRunner runner(NodeConfig config, ProcessGroup processes, EventSink sink) {
    ProgramRunner runner = new ProgramRunner("ledger", config, processes, sink);
    runner.supervisedBy(supervisor.connection());
    return runner;
  }

  private NodeConfig config(String script) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("node.conf"),
            """
            primacy {
              election { node = n1, provider = zookeeper, zookeeper.connect = "127.0.0.1:1" }
              election.timing { lease = 4s, drain-limit = 500ms }
              elections = [ { name = ledger } ]
              exec { command = [sh, -c, "cd %s; %s"], kill-before = 2s }
              %s
            }
            """
                .formatted(directory, script, settings));
    return NodeConfig.read(file);
  }

  private static void awaitEnd(long pid) throws Exception {
    Optional<ProcessHandle> process = ProcessHandle.of(pid);
    if (process.isPresent()) {
      process.get().onExit().get(120, TimeUnit.SECONDS);
    }
  }

  /** Returns the number that the program has written. */
  private long awaitStart() throws Exception {
    Path started = directory.resolve("started");
    await("the program starts").until(() -> Files.exists(started) && Files.size(started) > 0);
    long number = Long.parseLong(Files.readString(started).strip());
    Files.delete(started);
    return number;
  }

  private List<String> kinds() {
    return events.stream().map(NodeEvent::kind).toList();
  }

  private static final class TestLeadership implements Leadership {

    private final CompletableFuture<EndReason> ended = new CompletableFuture<>();
    private final AtomicInteger checks = new AtomicInteger();
    private volatile Duration remaining = Duration.ofSeconds(4);

    @Override
    public String election() {
      return "ledger";
    }

    @Override
    public FencingToken token() {
      return new FencingToken(5);
    }

    @Override
    public boolean isHeld() {
      return true;
    }

    @Override
    public Duration remaining() {
      checks.incrementAndGet();
      return remaining;
    }

    @Override
    public <T> T whileHeld(Callable<T> action) throws Exception {
      return action.call();
    }

    @Override
    public CompletionStage<EndReason> ended() {
      return ended;
    }
  }
}
