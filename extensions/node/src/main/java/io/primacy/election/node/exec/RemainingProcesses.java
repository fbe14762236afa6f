package io.primacy.election.node.exec;

import static java.util.Objects.requireNonNull;

import io.primacy.election.node.config.StopMode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Stops the processes of a program other than its main process. {@link StopRules} decides which of
 * them are signalled in which round, and defines the terms used here. This class inspects the
 * processes, sends the signals and waits. Thread-safe.
 *
 * <p>The rules depend on the pipes between the processes, but {@code /proc} shows nothing about a
 * process that has exited. So this class records the main process's outputs while the program runs,
 * and takes a snapshot of all processes before the stop.
 *
 * <p>Suppose that the drain limit is 10 s, the mode is {@code in-order}, and a script that runs
 * {@code pg_dump | gzip} dies of SIGTERM at once. Then {@link #terminate} signals pg_dump, and
 * waits for half of the time that is left. Normally gzip finishes by itself. Otherwise gzip is
 * signalled after 5 s, and {@link Program} kills it after 10 s.
 *
 * <p>A script that idles with {@code sleep 600 & wait} leaves an <em>orphaned sleep</em>, which
 * would only delay the stop. The waits of this class look for such processes every 100 ms, and
 * signal them.
 */
final class RemainingProcesses {

  /* How long a script may take to redirect its output. */
  private static final Duration REDIRECT_TIME = Duration.ofSeconds(1);

  private static final Duration SLEEP_CHECK_INTERVAL = Duration.ofMillis(100);

  private final long startNanos = System.nanoTime();
  private final ProcessGroup group;
  private final Process main;
  private final StopMode mode;
  private final Sigterm sigterm;
  private final Runnable onHiddenAbort;
  private final AtomicBoolean hasReportedAbort = new AtomicBoolean();
  private volatile Set<String> outputs = Set.of();
  private volatile boolean knowsOutputs;
  private volatile List<ProcessFacts> beforeStop = List.of();
  // The program's 'sleep' processes, which only delay the stop once their parent has exited.
  private volatile List<ProcessHandle> sleeps = List.of();
  // Until this time, an orphaned sleep is spared if it keeps another process's input open.
  private volatile long inputsOpenUntilNanos;

  /**
   * Creates an instance for a program that has just been launched.
   *
   * @param onHiddenAbort called once if the mode {@code together} aborts the remaining processes of
   *     a program that exited with 0
   */
  RemainingProcesses(
      ProcessGroup group, Process main, StopMode mode, Sigterm sigterm, Runnable onHiddenAbort) {
    this.group = group;
    this.main = main;
    this.mode = mode;
    this.sigterm = sigterm;
    this.onHiddenAbort = onHiddenAbort;
  }

  /** Remembers where the main process prints, which cannot be found out once it has exited. */
  void recordOutputs() {
    Set<String> found = main.isAlive() ? ProcessFacts.outputsOf(main.pid()) : Set.of();
    if (!found.isEmpty()) {
      outputs = found;
      knowsOutputs = System.nanoTime() - startNanos > REDIRECT_TIME.toNanos();
    }
  }

  /** Returns whether the outputs were recorded after a script had had a second to redirect them. */
  boolean knowsOutputs() {
    return knowsOutputs;
  }

  /**
   * Records the program's processes and their pipes. Call this before asking the program to stop.
   */
  void snapshotBeforeStop(Duration drainLimit) {
    // An orphaned sleep may keep a server's input open. But a server that is blocked on its input
    // may notice the stop only when that input ends. So the sleep is spared for only four fifths of
    // the drain limit: 8 s of 10 s.
    inputsOpenUntilNanos = System.nanoTime() + drainLimit.toNanos() / 5 * 4;
    recordOutputs();
    if (main.isAlive()) {
      beforeStop = group.members().stream().map(ProcessFacts::of).toList();
      sleeps =
          beforeStop.stream()
              .filter(each -> StopRules.isSleep(each) && each.pid() != main.pid())
              .flatMap(each -> ProcessHandle.of(each.pid()).stream())
              .toList();
    }
  }

  /**
   * Sends SIGTERM in rounds, and waits for the processes to exit. The first round is sent at once.
   * Each further round follows after half of the time that is left.
   *
   * @param mainShutDownCleanly whether the main process shut down, rather than dying of the signal
   * @param deadline when the drain limit expires, in terms of {@link System#nanoTime}
   */
  void terminate(boolean mainShutDownCleanly, long deadline) throws InterruptedException {
    List<ProcessHandle> remaining = remaining();
    StopRules rules = rules(remaining);
    List<Set<Long>> rounds =
        shouldAbort() ? roundsTogether(rules) : rules.roundsInOrder(mainShutDownCleanly);
    signalRounds(inSignalOrder(remaining, rules), rounds, group::awaitEmpty, deadline);
    await(group::awaitEmpty, deadline - System.nanoTime());
  }

  /**
   * Sends SIGTERM to the children of a script that keeps waiting for them. A process that the
   * script's trap has started is left alone, unless the mode {@code together} mistakes it for a
   * later stage. That happens to {@code upload <data} if the job was writing {@code data}.
   */
  void terminateScriptChildren(List<ProcessHandle> children, long deadline)
      throws InterruptedException {
    if (children.isEmpty()) {
      return;
    }
    // An abort must include every stage, even those that are not the script's children, or the rest
    // would see a normal end of input. A detached helper, such as a tunnel, is spared, because the
    // trap may still need it.
    Set<Long> childPids = children.stream().map(ProcessHandle::pid).collect(Collectors.toSet());
    List<ProcessHandle> remaining = shouldAbort() ? remaining() : children;
    StopRules rules = rules(remaining);
    List<Set<Long>> rounds =
        shouldAbort()
            ? List.of(rules.runningJob(childPids))
            : rules.roundsInOrder(/* mainShutDownCleanly= */ false);
    signalRounds(inSignalOrder(remaining, rules), rounds, exitOf(main), deadline);
  }

  /** Waits for a process during a stop, and returns whether it has exited in time. */
  boolean awaitExit(Process process, long nanos) throws InterruptedException {
    return await(exitOf(process), nanos);
  }

  /*
   * Returns whether the later stages are signalled along with the workers. There is no snapshot if
   * the job has ended by itself. Its output is then complete, so there is nothing to abort.
   */
  private boolean shouldAbort() {
    return mode == StopMode.TOGETHER && !beforeStop.isEmpty();
  }

  private List<Set<Long>> roundsTogether(StopRules rules) {
    // Only exit code 0 needs a notice, because any other code shows that the job is incomplete.
    if (!main.isAlive()
        && main.exitValue() == 0
        && rules.abortsWork()
        && !hasReportedAbort.getAndSet(true)) {
      onHiddenAbort.run();
    }
    return rules.roundsTogether();
  }

  private void signalRounds(
      List<ProcessHandle> all, List<Set<Long>> rounds, Exit exit, long deadline)
      throws InterruptedException {
    for (Set<Long> round : rounds) {
      signal(all, round, sigterm::send);
      if (await(exit, (deadline - System.nanoTime()) / 2)) {
        return;
      }
    }
  }

  /** What a wait is for: the exit of one process, or of the whole group. */
  private interface Exit {
    boolean happensWithin(Duration timeout) throws InterruptedException;
  }

  private static Exit exitOf(Process process) {
    return timeout -> process.waitFor(timeout);
  }

  /*
   * Waits for the exit, and keeps signalling orphaned sleeps meanwhile, because a sleep can lose
   * its parent at any point of the stop.
   */
  private boolean await(Exit exit, long nanos) throws InterruptedException {
    long deadline = System.nanoTime() + nanos;
    while (deadline - System.nanoTime() > SLEEP_CHECK_INTERVAL.toNanos()
        && sleeps.stream().anyMatch(ProcessHandle::isAlive)
        && !Thread.currentThread().isInterrupted()) {
      if (exit.happensWithin(SLEEP_CHECK_INTERVAL)) {
        return true;
      }
      signalOrphanedSleeps();
    }
    return exit.happensWithin(Duration.ofNanos(deadline - System.nanoTime()));
  }

  private void signalOrphanedSleeps() {
    StopRules rules = rules(sleeps.stream().filter(ProcessHandle::isAlive).toList());
    Set<Long> orphans = rules.orphanedSleeps(/* living= */ List.of());
    // The second pass spares the sleeps that keep an input open. It inspects every process, so it
    // runs only if the cheap first pass has found orphans.
    if (!orphans.isEmpty() && System.nanoTime() - inputsOpenUntilNanos < 0) {
      orphans = rules.orphanedSleeps(group.members().stream().map(ProcessFacts::of).toList());
    }
    signal(sleeps, orphans, sigterm::send);
  }

  /** What {@link #killAllButOutput} has done. */
  record Killing(boolean killedAny, boolean sparedAny) {}

  /**
   * Kills the processes that do not handle the output of a main process that has exited by itself.
   */
  Killing killAllButOutput(boolean crashed) {
    List<ProcessHandle> remaining = remaining();
    StopRules rules = rules(remaining);
    Set<Long> killed = rules.killedAfterExit(crashed);
    signal(inSignalOrder(remaining, rules), killed, ProcessHandle::destroyForcibly);
    return new Killing(!killed.isEmpty(), killed.size() < remaining.size());
  }

  private List<ProcessHandle> remaining() {
    return group.members().stream().filter(each -> each.pid() != main.pid()).toList();
  }

  private StopRules rules(List<ProcessHandle> remaining) {
    return new StopRules(beforeStop, remaining.stream().map(ProcessFacts::of).toList(), outputs);
  }

  private static List<ProcessHandle> inSignalOrder(List<ProcessHandle> all, StopRules rules) {
    Map<Long, ProcessHandle> byId =
        all.stream()
            .collect(Collectors.toMap(ProcessHandle::pid, each -> each, (one, same) -> one));
    return SignalOrder.of(rules.remaining()).stream()
        .map(pid -> requireNonNull(byId.get(pid)))
        .toList();
  }

  /* Signals through the handles, because they never signal a new process that has reused an id. */
  private static void signal(
      List<ProcessHandle> all, Set<Long> chosen, Consumer<ProcessHandle> signal) {
    all.stream().filter(each -> chosen.contains(each.pid())).forEach(signal);
  }
}
