package io.primacy.election.node.exec;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Signals the processes that a main process leaves, as {@link StopRules} decides. Thread-safe. */
final class RemainingProcesses {

  /* How long a script may take to redirect its output. */
  private static final Duration SETUP = Duration.ofSeconds(1);

  private final long begun = System.nanoTime();
  private final ProcessGroup group;
  private final Process main;
  private volatile Set<String> outputs = Set.of();
  private volatile boolean knowsOutputs;
  private volatile List<ProcessFacts> before = List.of();

  RemainingProcesses(ProcessGroup group, Process main) {
    this.group = group;
    this.main = main;
  }

  /** Remembers where the main process prints, which cannot be found out once it has exited. */
  void noteOutputs() {
    Set<String> found = main.isAlive() ? ProcessFacts.outputsOf(main.pid()) : Set.of();
    if (!found.isEmpty()) {
      outputs = found;
      knowsOutputs = System.nanoTime() - begun > SETUP.toNanos();
    }
  }

  boolean knowsOutputs() {
    return knowsOutputs;
  }

  /** Call this before asking the program to stop. */
  void noteAll() {
    noteOutputs();
    if (main.isAlive()) {
      before = group.members().stream().map(ProcessFacts::of).toList();
    }
  }

  /**
   * Sends SIGTERM in rounds, each after half of the time that is left.
   *
   * @param end the drain limit, in terms of {@link System#nanoTime}
   */
  void terminate(boolean stoppedInOrder, long end) {
    List<ProcessHandle> left = left();
    long pause = 0;
    for (Set<Long> round : rules(left).rounds(stoppedInOrder)) {
      if (group.awaitEmpty(Duration.ofNanos(pause))) {
        return;
      }
      signal(left, round, ProcessHandle::destroy);
      pause = (end - System.nanoTime()) / 2;
    }
  }

  /**
   * Sends SIGTERM to the children of a script that keeps waiting for them. What its trap has
   * started is left alone.
   */
  void terminateBehindScript(List<ProcessHandle> children, long end) throws InterruptedException {
    for (Set<Long> round : rules(children).rounds(false)) {
      signal(children, round, ProcessHandle::destroy);
      if (main.waitFor((end - System.nanoTime()) / 2, TimeUnit.NANOSECONDS)) {
        return;
      }
    }
  }

  /** What {@link #killAllButOutput} has done. */
  record Killing(boolean killedAny, boolean sparedAny) {}

  /** Kills what does not process the output of a main process that has exited by itself. */
  Killing killAllButOutput(boolean crashed) {
    List<ProcessHandle> left = left();
    Set<Long> killed = rules(left).killedAfterExit(crashed);
    signal(left, killed, ProcessHandle::destroyForcibly);
    return new Killing(!killed.isEmpty(), killed.size() < left.size());
  }

  private List<ProcessHandle> left() {
    return group.members().stream().filter(each -> each.pid() != main.pid()).toList();
  }

  private StopRules rules(List<ProcessHandle> left) {
    return new StopRules(before, left.stream().map(ProcessFacts::of).toList(), outputs);
  }

  /* Through the handles, which never signal a new process that has reused an id. */
  private static void signal(
      List<ProcessHandle> all, Set<Long> chosen, Consumer<ProcessHandle> signal) {
    all.stream().filter(each -> chosen.contains(each.pid())).forEach(signal);
  }
}
