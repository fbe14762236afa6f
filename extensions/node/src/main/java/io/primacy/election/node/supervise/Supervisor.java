package io.primacy.election.node.supervise;

import io.primacy.election.ConfigurationException;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.node.config.WatchdogConfig;
import io.primacy.election.node.console.EventSink;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.NodeThreads;
import io.primacy.election.node.exec.ProcessGroup;
import io.primacy.election.node.run.HangupSignal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a node as a child process. When that process is dead, the supervisor closes its session at
 * once, so that another node can lead without waiting for the lease. A process that sends no
 * heartbeat is killed first. The supervisor never closes a session before the operating system has
 * returned the exit status of the process.
 *
 * <p>Used by one thread, except for the events.
 */
public final class Supervisor {

  private static final Logger LOG = System.getLogger(Supervisor.class.getName());

  /** Stays on with {@code exec --once --quiet}. */
  private static final Logger CONFIG_LOG = System.getLogger("primacy.config");

  /**
   * A node that ends with one of these codes is not restarted: it was asked to end, or its command
   * line is wrong.
   */
  private static final Set<Integer> NO_RESTART_CODES = Set.of(ExitCode.OK, ExitCode.USAGE);

  private final NodeConfig node;
  private final WatchdogConfig config;
  private final EventSink events;
  private final ChildProcess.Program program;
  private final RestartPlan plan;
  private final SessionCloser sessionCloser;
  private final Optional<ProgramGuard> guard;
  private final Optional<KernelWatchdog> kernelWatchdog;

  /** Counted down when this process or the node is asked to stop. */
  private final CountDownLatch stopping = new CountDownLatch(1);

  private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
  private volatile @Nullable ChildProcess currentChild; // Written by the thread that supervises.
  private boolean deviceFailed;
  private boolean shouldRestart = true;

  /**
   * Creates the supervisor without starting a process. Arms the watchdog device, if one is
   * configured.
   *
   * @param programGroup the processes that the node runs while it leads, if it runs a program
   */
  Supervisor(
      NodeConfig node,
      EventSink events,
      ChildProcess.Program program,
      Optional<ProcessGroup> programGroup) {
    this.node = node;
    this.config = node.watchdog();
    this.events = events;
    this.program = program;
    this.plan = new RestartPlan(config.restarts());
    this.sessionCloser = new SessionCloser(node.clientConfig(), events, SessionCloser::connect);
    this.guard = programGroup.map(group -> ProgramGuard.start(node, group, events));
    // Arm the device last, because from then on the kernel resets the machine if this process
    // fails.
    this.kernelWatchdog = config.device().map(KernelWatchdog::arm);
  }

  /**
   * Supervises until the node has ended and is not restarted. Forwards SIGTERM and SIGINT to the
   * node as SIGTERM, and SIGHUP, which makes the node reload its configuration.
   *
   * @param arguments the main class of the node and its command line without the option for the
   *     supervisor
   * @param programGroup the processes that the node runs while it leads, if it runs a program
   * @return the exit code: that of the node, or {@link ExitCode#GAVE_UP}
   */
  public static int run(
      NodeConfig node,
      EventSink events,
      List<String> arguments,
      Optional<ProcessGroup> programGroup)
      throws InterruptedException {
    return run(node, events, arguments, programGroup, /* shouldRestart= */ true);
  }

  /** Like {@link #run}, but without restarts: a new node would run its program a second time. */
  public static int runOnce(
      NodeConfig node, EventSink events, List<String> arguments, ProcessGroup programGroup)
      throws InterruptedException {
    return run(node, events, arguments, Optional.of(programGroup), /* shouldRestart= */ false);
  }

  private static int run(
      NodeConfig node,
      EventSink events,
      List<String> arguments,
      Optional<ProcessGroup> programGroup,
      boolean shouldRestart)
      throws InterruptedException {
    if (node.elections().takesFreeName() && programGroup.isEmpty()) {
      throw new ConfigurationException(
          List.of(
              "primacy.election.node is missing. A supervisor finds the session of its node by this name,"
                  + " so 'run --supervised' cannot take a free name."));
    }
    NodeProgram program =
        new NodeProgram(
            arguments, programGroup.map(ProcessGroup::nodeEnvironment).orElse(Map.of()));
    Supervisor supervisor = new Supervisor(node, events, program, programGroup);
    supervisor.shouldRestart = shouldRestart;
    NodeThreads.onShutdown(supervisor::stop);
    HangupSignal.onSignal(supervisor::reload);
    int code = ExitCode.SOFTWARE;
    try {
      code = supervisor.supervise();
    } finally {
      supervisor.exitCode.complete(code);
    }
    return code;
  }

  /*
   * Halts with the node's exit code, which is more useful than the signal that the JVM would
   * report.
   */
  private void stop() {
    stopping.countDown();
    ChildProcess running = currentChild;
    if (running != null) {
      running.terminate();
    }
    int code = exitCode.join();
    events.flush();
    Runtime.getRuntime().halt(code);
  }

  private void reload() {
    ChildProcess running = currentChild;
    if (running != null) {
      try {
        running.reload();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Returns when the node has ended and is not restarted. */
  int supervise() throws InterruptedException {
    try {
      return runWithRestarts();
    } finally {
      // Give the close of the last session a limited time to complete.
      sessionCloser.await(node.elections().timing().callTimeout().multipliedBy(2));
      kernelWatchdog.flatMap(KernelWatchdog::disarm).ifPresent(this::reportDeviceFailure);
      sessionCloser.close();
      guard.ifPresent(ProgramGuard::close);
    }
  }

  private int runWithRestarts() throws InterruptedException {
    while (true) {
      long started = System.nanoTime();
      int code = runNode();
      if (!shouldRestart || stopping.getCount() == 0 || NO_RESTART_CODES.contains(code)) {
        return code;
      }
      Optional<Duration> delay = plan.delayBeforeRestart(started, System.nanoTime());
      if (delay.isEmpty()) {
        WatchdogConfig.Restarts limits = config.restarts();
        events.accept(
            SupervisorEvents.notRestarted(limits.maxRestarts(), limits.within().toMillis()));
        return ExitCode.GAVE_UP;
      }
      events.accept(SupervisorEvents.restarts(delay.get().toMillis()));
      if (awaitStop(delay.get())) {
        return code;
      }
    }
  }

  /** Starts the node, supervises it until it exits, and returns its exit code. */
  private int runNode() throws InterruptedException {
    ChildProcess child;
    try {
      child = ChildProcess.start(program, config, guard);
    } catch (RuntimeException | Error e) {
      // Treat this like a crash, because a lack of memory, processes or disk space may be
      // temporary.
      LOG.log(Level.ERROR, "The node cannot be started", e);
      return ExitCode.SOFTWARE;
    }
    currentChild = child;
    events.accept(SupervisorEvents.supervised(child.pid(), ProcessHandle.current().pid()));
    if (stopping.getCount() == 0) {
      child.terminate(); // The shutdown hook may have run before this process existed.
    }
    superviseUntilExit(child);
    return cleanUpAfter(child);
  }

  private void superviseUntilExit(ChildProcess child) throws InterruptedException {
    Duration tick = config.heartbeatInterval();
    while (!child.awaitExit(tick)) {
      Duration silent = child.stalledFor();
      if (!silent.isZero()) {
        child.kill(); // Kill first, because reporting could take time.
        events.accept(SupervisorEvents.stalled(child.pid(), silent.toMillis()));
        awaitExitAfterKill(child);
        return;
      }
      petWatchdog();
      runAndLogFailure(sessionCloser::keepWarm);
      runAndLogFailure(child::trackChildren);
    }
  }

  /**
   * Waits for a killed process to exit. Deliberately does not reset the kernel's watchdog: if the
   * kernel cannot kill the process, it should reset the machine.
   */
  private void awaitExitAfterKill(ChildProcess child) throws InterruptedException {
    if (!child.awaitExit(config.stallLimit())) {
      events.accept(SupervisorEvents.stillExists(child.pid()));
      while (!child.awaitExit(config.stallLimit())) {}
    }
  }

  private int cleanUpAfter(ChildProcess child) throws InterruptedException {
    currentChild = null;
    guard.ifPresent(ProgramGuard::kill);
    int code = child.exitCode();
    Optional<String> runId = child.awaitRunId(); // Also reads the last messages for the guard.
    if (child.wasAskedToEnd()) {
      stopping.countDown(); // The code may be the program's, so it does not indicate a crash.
    } else if (!NO_RESTART_CODES.contains(code)) {
      killOrphans(child); // This must happen before another node can lead.
    }
    guard.ifPresent(ProgramGuard::killAndAwait);
    String name = child.node().orElse(node.elections().node());
    runId.ifPresent(id -> runAndLogFailure(() -> sessionCloser.reap(name, id, child.pid())));
    events.accept(SupervisorEvents.died(child.pid(), code));
    if (!child.hasReported()) {
      JavaVariables.explainFailedStart(code, System.getenv())
          .ifPresent(advice -> CONFIG_LOG.log(Level.ERROR, advice));
    }
    return code;
  }

  /**
   * Kills the child processes of a crashed node. After a clean shutdown they are left alone,
   * because the node has decided which of them survive it.
   */
  private void killOrphans(ChildProcess child) {
    List<Long> killedPids = child.killOrphans().stream().map(ProcessHandle::pid).toList();
    if (!killedPids.isEmpty()) {
      events.accept(SupervisorEvents.childProcessesKilled(child.pid(), killedPids));
    }
  }

  /**
   * Waits out the restart delay, and returns true if asked to stop meanwhile. Keeps resetting the
   * kernel's watchdog, which is safe because no node is running.
   */
  private boolean awaitStop(Duration delay) throws InterruptedException {
    long deadline = System.nanoTime() + delay.toNanos();
    while (true) {
      petWatchdog();
      runAndLogFailure(sessionCloser::keepWarm);
      long left = deadline - System.nanoTime();
      if (left <= 0) {
        return false;
      }
      if (stopping.await(
          Math.min(left, config.heartbeatInterval().toNanos()), TimeUnit.NANOSECONDS)) {
        return true;
      }
    }
  }

  /**
   * Runs a task and logs any failure. A temporary lack of memory, threads or file handles must not
   * stop the supervisor, because the node would stop with it.
   */
  private void runAndLogFailure(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      LOG.log(Level.WARNING, "A supervisor task failed; supervision continues", e);
    }
  }

  private void petWatchdog() {
    kernelWatchdog.flatMap(KernelWatchdog::pet).ifPresent(this::reportDeviceFailure);
  }

  private void reportDeviceFailure(String reason) {
    if (!deviceFailed) {
      deviceFailed = true;
      events.accept(SupervisorEvents.deviceFailed(reason));
    }
  }
}
