package io.primacy.election.node.exec;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Leadership;
import io.primacy.election.internal.stores.Subprocess;
import io.primacy.election.internal.text.LogWriter;
import io.primacy.election.node.config.ExecConfig;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.node.console.EventSink;
import io.primacy.election.node.console.NodeEvent;
import io.primacy.election.node.console.NodeThreads;
import io.primacy.election.node.run.SupervisorConnection;
import io.primacy.election.service.health.internal.CheckConfig;
import io.primacy.election.spi.Environment;
import io.primacy.election.threads.Threads;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts, watches and stops the program of {@code primacy exec} for one leadership.
 *
 * <p>The program must have ended before another node can lead. Starting a process and destroying it
 * later would not ensure that: its children would survive, and this JVM can freeze or crash. So the
 * <em>main process</em> and all that it starts belong to a {@link ProcessGroup}. The
 * <em>supervisor</em>, a separate process, can kill that group too.
 *
 * <p>A program starts in four steps, so that a crash at any point cannot leave it running
 * unsupervised:
 *
 * <ul>
 *   <li>A shell is started, and waits.
 *   <li>The shell is moved to the process group.
 *   <li>The supervisor confirms that it will kill this group before the lease expires.
 *   <li>Only then does the shell become the program. If this JVM dies earlier, the shell reads end
 *       of file and exits.
 * </ul>
 *
 * <p>With the default lease of 10 s, the drain limit is 10 s too, and {@code
 * primacy.exec.kill-before} is 2.5 s. The program then ends in one of these ways:
 *
 * <ul>
 *   <li>In a handover, {@link #stop} sends SIGTERM to the main process, or runs the stop command.
 *       {@link RemainingProcesses} then stops the other processes. Whatever still runs after 10 s
 *       is killed.
 *   <li>If the lease cannot be renewed, the <em>watcher</em> thread kills the group when 2.5 s of
 *       the lease are left. The watcher also kills a program that the {@link AliveProbe} finds
 *       hanging.
 *   <li>If the main process exits by itself, the watcher kills its children and tells the {@link
 *       RunPolicy}. Children that handle the output, such as {@code tee}, get up to 10 s to finish.
 *       A policy that {@linkplain RunPolicy#waitsForChildren waits for children} gives all of them
 *       that time.
 * </ul>
 */
final class Program {

  // The logger has this name because users' log configurations refer to it.
  private static final Logger LOG = System.getLogger("io.primacy.election.node.exec.ProgramRunner");

  private static final Duration MAX_POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration MIN_POLL_INTERVAL = Duration.ofMillis(10);

  private final String election;
  private final Supplier<String> node;
  private final ExecConfig config;
  private final Duration drainLimit;
  private final Duration lease;
  private final ProcessGroup group;
  private final EventSink events;
  private final RunPolicy policy;
  private final BooleanSupplier paused;

  private final Leadership leadership;
  private final long token;
  private final ReadyCheck readyCheck;
  private final LogWriter log = new LogWriter();
  private final Sigterm sigterm = new Sigterm(this::warn);
  private final long startNanos = System.nanoTime();
  private @Nullable Process process; // The main process.
  private @Nullable RemainingProcesses remaining;
  private @Nullable Thread watcherThread;
  private boolean execConfirmed; // Whether the shell was told to exec the program.
  private boolean ranStopCommand;
  private boolean exceededDrainLimit;
  // Set once the program is ready.
  private volatile Optional<AliveProbe> aliveProbe = Optional.empty();
  private volatile boolean stopping;
  private volatile boolean killed;

  // Both guarded by this, and set once the main process has exited by itself.
  private @Nullable Long outputDeadline;
  private boolean sparesOutputHandlers;

  Program(
      Leadership leadership,
      String election,
      Supplier<String> node,
      NodeConfig settings,
      ProcessGroup group,
      EventSink events,
      RunPolicy policy,
      BooleanSupplier paused) {
    this.election = election;
    this.node = node;
    this.config = settings.exec();
    this.drainLimit = settings.elections().timing().drainLimit();
    this.lease = settings.elections().timing().lease();
    this.group = group;
    this.events = events;
    this.policy = policy;
    this.paused = paused;
    this.readyCheck = new ReadyCheck(config.ready(), this::outputLost);
    this.leadership = leadership;
    this.token = leadership.token().value();
  }

  /**
   * Starts the program, and waits until it is ready or the leadership is ending. If the program
   * exits first, {@link RunPolicy#exitedBeforeReady} decides whether the start has failed.
   */
  void start(Optional<SupervisorConnection> supervisor) throws IOException, InterruptedException {
    if (!group.isEmpty()) {
      throw new IOException("processes of an earlier program still run");
    }
    Process shell = launch(config.command());
    process = shell;
    NodeEvent aborted = ProgramEvents.pipelineAborted(election, token);
    remaining =
        new RemainingProcesses(
            group, shell, config.stopMode(), sigterm, () -> events.accept(aborted));
    group.add(shell.toHandle());
    SupervisorConnection connection =
        supervisor.orElseThrow(() -> new IOException("the supervisor has ended"));
    if (!connection.guard(node.get(), shell.pid(), lease, config.killBefore())) {
      throw new IOException("the supervisor did not confirm that it can kill the program in time");
    }
    watcherThread = NodeThreads.start("program-" + token, () -> watch(shell));
    if (!hasEnoughLease()) {
      throw new IOException("the lease is almost over, so the program was not started");
    }
    execConfirmed = true;
    policy.starting();
    readyCheck.watchOutput(shell);
    StartShell.confirm(shell);
    events.accept(ProgramEvents.started(election, token, shell.pid()));
    awaitReady(shell);
  }

  private void outputLost(IOException cause) {
    events.accept(ProgramEvents.outputLost(election, token, String.valueOf(cause.getMessage())));
  }

  /** Returns whether more of the lease remains than {@code primacy.exec.kill-before}. */
  private boolean hasEnoughLease() {
    return leadership.remaining().compareTo(config.killBefore()) > 0;
  }

  /* Starts the StartShell of the program or the stop command. */
  private Process launch(List<String> command) throws IOException {
    List<String> words = new ArrayList<>(StartShell.commandPrefix(System.getenv()));
    words.addAll(command);
    ProcessBuilder builder = new ProcessBuilder(words);
    List<String> withheld = config.withholdSecrets(builder.environment());
    group.nodeEnvironment().keySet().forEach(builder.environment()::remove);
    builder.environment().put("PRIMACY_ELECTION", election);
    builder.environment().put("PRIMACY_NODE", node.get());
    builder.environment().put("PRIMACY_TOKEN", Long.toString(token));
    // If the program has been launched, this is its stop command.
    if (process != null) {
      builder.environment().put("PRIMACY_PID", Long.toString(process.pid()));
    } else if (!withheld.isEmpty()) {
      events.accept(ProgramEvents.secretsWithheld(election, String.join(", ", withheld)));
    }
    Redirect output =
        readyCheck.readsOutput() && process == null ? Redirect.PIPE : Redirect.INHERIT;
    return Subprocess.start(builder.redirectOutput(output).redirectError(output));
  }

  private void awaitReady(Process main) throws IOException, InterruptedException {
    var ending = leadership.ending().toCompletableFuture();
    while (!readyCheck.isReady()) {
      if (main.waitFor(MIN_POLL_INTERVAL)) {
        policy.exitedBeforeReady(leadership, main.exitValue());
        return;
      }
      if (ending.isDone()) {
        return; // The leadership is ending, so the program is about to be stopped.
      }
      if (System.nanoTime() - startNanos > readyCheck.timeout().toNanos()) {
        throw new IOException(
            "the program was not ready within " + readyCheck.timeout().toMillis() + " ms");
      }
    }
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    events.accept(ProgramEvents.ready(election, token, millis));
    config.alive().ifPresent(this::startProbe);
    if (!main.isAlive()) {
      aliveProbe.ifPresent(AliveProbe::close); // The watcher may have ended before the probe began.
    }
  }

  private void startProbe(CheckConfig check) {
    aliveProbe =
        Optional.of(
            AliveProbe.start(AliveChecks.open(check), paused, this::warn, Environment.system()));
  }

  private void warn(String text) {
    log.write(() -> LOG.log(Level.WARNING, text));
  }

  /*
   * The watcher's loop. Kills the group when the lease is about to expire, when the program hangs,
   * or when the main process has exited by itself. Returns when no process is left, and either the
   * policy knows of the exit or a stop has begun.
   */
  private void watch(Process main) {
    boolean exitReported = false;
    long lastAliveNanos = System.nanoTime();
    Optional<Duration> restartDelay = Optional.empty();
    Optional<String> hangReason = Optional.empty();
    try {
      while (main.isAlive() || !group.isEmpty() || !(exitReported || stopping)) {
        boolean exitedByItself = !main.isAlive() && !stopping;
        if (!exitedByItself) {
          lastAliveNanos = System.nanoTime();
          requireNonNull(remaining).recordOutputs();
        } else if (!policy.waitsForChildren()) {
          killChildrenAfterExit(main);
        }
        // If the policy does not wait for children, killChildrenAfterExit checks the lease.
        if (!hasEnoughLease()
            && (!exitedByItself || (policy.waitsForChildren() && group.isRunning()))) {
          kill("the lease could not be renewed, or the leadership has ended");
        }
        if (exitedByItself || killed) {
          aliveProbe.ifPresent(AliveProbe::close);
        } else {
          hangReason = aliveProbe.flatMap(AliveProbe::hangReason);
          hangReason.ifPresent(this::kill);
        }
        if (exitedByItself && !exitReported && !shouldWaitForChildren(lastAliveNanos)) {
          exitReported = true;
          Duration uptime = Duration.ofNanos(System.nanoTime() - startNanos);
          restartDelay =
              policy.exited(
                  new ProgramExit(leadership, main.exitValue(), uptime, killed, hangReason));
        }
        if (main.waitFor(pollInterval())) {
          group.awaitEmpty(pollInterval());
        }
      }
      events.accept(ProgramEvents.ended(election, token, main.exitValue()));
      restartDelay.ifPresent(
          delay -> events.accept(ProgramEvents.restarts(election, token, delay.toMillis())));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      group.kill();
    }
  }

  /*
   * Kills the children of a main process that has exited by itself. The first call spares only the
   * processes that handle the output. A later call kills those too, once the drain limit or the
   * lease runs out. Call this repeatedly: it returns whether the output handlers still have time.
   */
  private synchronized boolean killChildrenAfterExit(Process exited) {
    if (outputDeadline == null) {
      outputDeadline = System.nanoTime() + drainLimit.toNanos();
      killAllButOutput(exited);
    }
    if (!sparesOutputHandlers) {
      group.kill();
    } else if (!hasEnoughLease() && group.isRunning()) {
      kill("the lease could not be renewed, or the leadership has ended");
    } else if (System.nanoTime() - outputDeadline >= 0 && !group.isEmpty()) {
      kill(
          "its output was not processed within the drain limit of "
              + drainLimit.toMillis()
              + " ms (primacy.election.timing.drain-limit)");
    }
    return sparesOutputHandlers && !killed;
  }

  private void killAllButOutput(Process exited) {
    // A very short run is not treated as a crash, because it is unknown where its output went. Any
    // pipeline may then carry the error message, and must be spared.
    boolean crashed =
        policy.isCrash(exited.exitValue()) && requireNonNull(remaining).knowsOutputs();
    boolean killedAny = group.isRunning();
    if (hasEnoughLease()) {
      if (!crashed) {
        group.awaitEmpty(pollInterval()); // A new child needs a moment to connect its pipe.
      }
      RemainingProcesses.Killing killing = requireNonNull(remaining).killAllButOutput(crashed);
      sparesOutputHandlers = killing.sparedAny();
      killedAny = killing.killedAny();
    } else {
      group.kill();
    }
    if (killedAny && policy.isLastRun() && !killed) {
      events.accept(
          ProgramEvents.killed(
              election, token, "it exited while its child processes were still running"));
    }
  }

  private void awaitOutputHandlers(Process exited) {
    boolean done = false;
    while (!done && killChildrenAfterExit(exited)) {
      done = group.awaitEmpty(pollInterval()) || Thread.currentThread().isInterrupted();
    }
  }

  /*
   * Returns whether to keep waiting for children of the exited program. A shell does not wait for a
   * process substitution such as >(gzip), which may still be writing.
   */
  private boolean shouldWaitForChildren(long exitedAtNanos) {
    return policy.waitsForChildren()
        && System.nanoTime() - exitedAtNanos < drainLimit.toNanos()
        && !group.isEmpty();
  }

  /** Returns the poll interval, which shrinks as the time to kill the program approaches. */
  private Duration pollInterval() {
    Duration left = leadership.remaining().minus(config.killBefore());
    return left.compareTo(MIN_POLL_INTERVAL) < 0
        ? MIN_POLL_INTERVAL
        : (left.compareTo(MAX_POLL_INTERVAL) < 0 ? left : MAX_POLL_INTERVAL);
  }

  private void kill(String reason) {
    if (!killed) {
      killed = true;
      group.kill(); // Kill first, because reporting could take time.
      events.accept(ProgramEvents.killed(election, token, reason));
    }
    group.kill();
  }

  /**
   * Stops the program, and returns when all its processes have ended, however long that takes.
   *
   * @param orderly whether the program may take the drain limit to stop; otherwise it is killed
   */
  RunPolicy.Stop stop(boolean orderly) {
    stopping = true;
    aliveProbe.ifPresent(AliveProbe::close);
    Process main = process;
    if (main == null) {
      return new RunPolicy.Stop(/* code= */ 0, /* hadStarted= */ false, /* wasRunning= */ false);
    }
    boolean wasMainAlive = main.isAlive();
    if (orderly && !killed && (wasMainAlive || (policy.waitsForChildren() && !group.isEmpty()))) {
      requireNonNull(remaining).snapshotBeforeStop(drainLimit);
      events.accept(ProgramEvents.stopping(election, token, drainLimit.toMillis()));
      if (!drain(main)) {
        exceededDrainLimit = true;
        Optional<Long> hiddenPid = group.hiddenMember();
        kill(
            "it did not end within the drain limit of "
                + drainLimit.toMillis()
                + " ms (primacy.election.timing.drain-limit)");
        hiddenPid.ifPresent(sigterm::warn);
      }
    } else if (orderly && !killed) {
      awaitOutputHandlers(main);
    }
    killAllAndAwait();
    readyCheck.close();
    awaitExit(main);
    int code = main.exitValue();
    if (watcherThread != null) {
      // The old watcher must not affect the next program.
      Threads.joinUninterruptibly(watcherThread);
    }
    boolean wasCutShort = execConfirmed && (wasMainAlive || killed || policy.isCrash(code));
    if (wasCutShort && !config.stopCommand().isEmpty() && !ranStopCommand) {
      events.accept(ProgramEvents.stopCommandSkipped());
    }
    return new RunPolicy.Stop(code, execConfirmed, wasMainAlive);
  }

  /** Returns whether {@link #stop} had to kill the program at the drain limit. */
  boolean exceededDrainLimit() {
    return exceededDrainLimit;
  }

  void killAllAndAwait() {
    group.killAndAwait(() -> events.accept(ProgramEvents.stillExists(node.get())));
  }

  /**
   * Asks the program to stop, and returns whether all processes have exited within the drain limit.
   * The main process first gets the chance to stop its children itself. Any that remain are
   * signalled afterwards.
   */
  private boolean drain(Process main) {
    long deadline = System.nanoTime() + drainLimit.toNanos();
    List<ProcessHandle> scriptChildren =
        config.stopCommand().isEmpty() && isShell(main) ? main.descendants().toList() : List.of();
    boolean wasRunning = main.isAlive();
    RemainingProcesses others = requireNonNull(remaining);
    Process stopper = askToStop(main);
    try {
      // A shell runs its trap only after its foreground child has exited. So if the shell is still
      // running after half of the drain limit, its children are signalled too.
      if (!others.awaitExit(main, drainLimit.toNanos() / 2)) {
        others.terminateScriptChildren(scriptChildren, deadline);
      }
      if (others.awaitExit(main, deadline - System.nanoTime())
          && others.awaitExit(stopper, deadline - System.nanoTime())) {
        others.terminate(
            /* mainShutDownCleanly= */ wasRunning && !ProgramExit.isStopSignal(main.exitValue()),
            deadline);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return group.awaitEmpty(Duration.ofNanos(deadline - System.nanoTime()));
  }

  private static boolean isShell(Process process) {
    return process.info().command().orElse("").matches(".*/((a|ba|da|k|z)?sh|busybox)");
  }

  /**
   * Runs the stop command or sends SIGTERM. Returns the process that does the stopping: the stop
   * command, or the program itself.
   */
  private Process askToStop(Process main) {
    if (!config.stopCommand().isEmpty() && main.isAlive()) {
      try {
        Process command = launch(config.stopCommand());
        group.add(command.toHandle());
        StartShell.confirm(command);
        ranStopCommand = true;
        return command;
      } catch (IOException e) {
        LOG.log(Level.WARNING, "The stop-command failed, so SIGTERM is sent instead", e);
      }
    }
    sigterm.sendToMain(main);
    return main;
  }

  /* onExit().join() would need the common pool. */
  private static void awaitExit(Process process) {
    boolean interrupted = false;
    while (process.isAlive()) {
      try {
        process.waitFor();
      } catch (InterruptedException _) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
