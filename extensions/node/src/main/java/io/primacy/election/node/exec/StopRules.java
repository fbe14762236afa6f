package io.primacy.election.node.exec;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which of a program's remaining processes are signalled, and when. All methods are pure
 * functions.
 *
 * <p>The program is often a shell script, and no single way of stopping suits all its children:
 *
 * <pre>
 * server &amp;
 * pg_dump | gzip &gt;dump.gz &amp;
 * wait
 * </pre>
 *
 * <p>When the shell dies of SIGTERM, three processes remain. The server needs SIGTERM soon. But
 * gzip exits at the end of its input, and a signal would lose the data that it has buffered. So the
 * stop mode {@code in-order} signals the server and pg_dump first, and gzip only if it is still
 * running after a wait.
 *
 * <p>Now replace gzip with an upload. The upload must be aborted, or it would take the truncated
 * input for complete. So the mode {@code together} signals all three processes at once. Only the
 * user can tell these cases apart, by choosing the mode.
 *
 * <p>Terms:
 *
 * <ul>
 *   <li>A <em>round</em> is a set of processes that are signalled together. A wait follows each
 *       round.
 *   <li>A <em>later stage</em> of a pipeline reads what another process writes, like gzip.
 *   <li>A <em>worker</em> ran before the stop and is no later stage, like the server and pg_dump.
 *   <li>An <em>output reader</em> reads what the main process prints, directly or through others.
 *   <li>A <em>logger</em> is an output reader, or a {@code tee} that feeds no further stage.
 * </ul>
 *
 * @param beforeStop the processes before the program was asked to stop; empty if it exited by
 *     itself
 * @param remaining the processes that remain, without the main process
 * @param outputs where the main process sent its standard output and standard error
 */
record StopRules(List<ProcessFacts> beforeStop, List<ProcessFacts> remaining, Set<String> outputs) {

  /**
   * Returns the process ids that get SIGTERM in each round of the mode {@code in-order}. The
   * workers come first, then the processes that were started during the stop, and last the later
   * stages. The first round is due at once, and may be empty. The output readers are in no round.
   *
   * @param mainShutDownCleanly whether the main process shut down, rather than dying of the signal
   */
  List<Set<Long>> roundsInOrder(boolean mainShutDownCleanly) {
    Set<Long> stagesAndReaders = stagesAndReaders();
    Set<Long> earlierPids = pidsBeforeStop();
    // A process that was started during the stop is part of the shutdown, so it is not a worker.
    Set<Long> workers =
        withDependents(each -> beforeStop.isEmpty() || earlierPids.contains(each.pid()));
    workers.removeAll(stagesAndReaders);
    // After a clean shutdown, the first round is empty, so that the workers can finish by
    // themselves. The exception is a worker with a SIGTERM handler, which suggests a service.
    boolean signalsWorkersAtOnce =
        !mainShutDownCleanly
            || remaining.stream()
                .anyMatch(each -> workers.contains(each.pid()) && each.handlesSigterm());
    Set<Long> first = signalsWorkersAtOnce ? workers : Set.of();
    Set<Long> second = select(pid -> !first.contains(pid) && !stagesAndReaders.contains(pid));
    Set<Long> third = laterStages();
    return second.isEmpty() ? List.of(first, third) : List.of(first, second, third);
  }

  /** Returns the process ids that the mode {@code in-order} leaves to finish, and signals last. */
  private Set<Long> laterStages() {
    Set<Long> stages = stagesAndReaders();
    stages.removeAll(outputReaders());
    return stages;
  }

  /**
   * Returns the two rounds of the mode {@code together}: first the running job, and then the
   * processes that were started during the stop. Loggers are in neither.
   */
  List<Set<Long>> roundsTogether() {
    Set<Long> running = runningJob(pidsBeforeStop());
    Set<Long> loggers = loggers();
    Set<Long> first = withDependents(each -> running.contains(each.pid()));
    first.removeAll(loggers);
    return List.of(first, select(pid -> !first.contains(pid) && !loggers.contains(pid)));
  }

  /**
   * Returns the given processes and the later stages of all pipelines, except for the loggers. A
   * process whose input is a file that the job was writing counts as a later stage, even if a trap
   * started it.
   */
  Set<Long> runningJob(Set<Long> earlierPids) {
    Set<Long> stagesAndReaders = stagesAndReaders();
    Set<Long> loggers = loggers();
    return select(pid ->
        (earlierPids.contains(pid) || stagesAndReaders.contains(pid)) && !loggers.contains(pid));
  }

  /** Returns whether the first round of the mode {@code together} signals anything but sleeps. */
  boolean abortsWork() {
    Set<Long> first = roundsTogether().get(0);
    return remaining.stream().anyMatch(each -> first.contains(each.pid()) && !isSleep(each));
  }

  /**
   * Returns the {@code sleep} processes whose parent has exited, as after {@code sleep 600 & wait}.
   * Nothing waits for them, so they only delay the stop.
   *
   * @param living the program's processes, including the main one
   */
  Set<Long> orphanedSleeps(List<ProcessFacts> living) {
    Set<Long> earlierPids = pidsBeforeStop();
    Set<Long> orphans = new HashSet<>();
    for (ProcessFacts current : remaining) {
      for (ProcessFacts previous : beforeStop) {
        if (previous.pid() == current.pid()
            && isSleep(previous)
            && !keepsInputOpen(current, previous.parent(), living)
            // The parent has exited, either during the stop or before it.
            && (current.parent() != previous.parent()
                || !earlierPids.contains(previous.parent()))) {
          orphans.add(current.pid());
        }
      }
    }
    return orphans;
  }

  /*
   * Recognizes "sleep infinity >fifo", which keeps a server's input open. Ending that sleep would
   * close the input before the server has saved its state.
   */
  private boolean keepsInputOpen(ProcessFacts sleep, long parent, List<ProcessFacts> living) {
    return sleep.written().stream()
        .filter(target -> target.startsWith("/") && !outputs.contains(target))
        .filter(path -> !wasWrittenBy(parent, path)) // Skips a log inherited from the script.
        .anyMatch(path -> living.stream().anyMatch(each -> each.read().contains(path)));
  }

  private boolean wasWrittenBy(long pid, String path) {
    return beforeStop.stream().anyMatch(each -> each.pid() == pid && each.written().contains(path));
  }

  static boolean isSleep(ProcessFacts process) {
    return process.name().equals("sleep");
  }

  /**
   * Returns the process ids that are killed at once after the main process has exited by itself.
   *
   * @param crashed whether a service has failed. A standby is then waiting, so only the output
   *     readers are spared. Otherwise, all later stages are spared too
   */
  Set<Long> killedAfterExit(boolean crashed) {
    Set<Long> spared = crashed ? outputReaders() : stagesAndReaders();
    return select(pid -> !spared.contains(pid));
  }

  private Set<Long> pidsBeforeStop() {
    return beforeStop.stream().map(ProcessFacts::pid).collect(Collectors.toSet());
  }

  /*
   * Returns the loggers, which are spared because a trap that prints would otherwise die of
   * SIGPIPE.
   */
  private Set<Long> loggers() {
    Set<Long> loggers = outputReaders();
    Set<String> teeInputs = new HashSet<>(); // The inputs of the tees that are spared.
    int previousSize;
    do {
      previousSize = teeInputs.size();
      for (ProcessFacts each : remaining) {
        if (isFinalTee(each, teeInputs)) {
          loggers.add(each.pid());
          each.input().ifPresent(teeInputs::add);
        }
      }
    } while (teeInputs.size() > previousSize);
    return loggers;
  }

  /*
   * Returns whether a process is a tee that feeds no further stage. It may write to another such
   * tee: with "> >(tee out) 2> >(tee err)", the second tee inherits the pipe to the first.
   */
  private boolean isFinalTee(ProcessFacts process, Set<String> teeInputs) {
    return process.name().equals("tee")
        && process.input().isPresent()
        && process.written().stream()
            .allMatch(target -> isOutput(target) || isFile(target) || teeInputs.contains(target));
  }

  /*
   * A pipe that none of the program's processes reads also counts as output: the script has saved
   * its original output, as with "exec 3>&1".
   */
  private boolean isOutput(String target) {
    return outputs.contains(target)
        || (ProcessFacts.isPipe(target)
            && Stream.concat(beforeStop.stream(), remaining.stream())
                .noneMatch(each -> each.read().contains(target)));
  }

  /* A named pipe has a path too, so a path counts as a file only if it is no process's input. */
  private boolean isFile(String target) {
    return target.startsWith("/")
        && remaining.stream().noneMatch(each -> each.hasInputIn(Set.of(target)));
  }

  private Set<Long> outputReaders() {
    return withDependents(each -> each.hasInputIn(outputs));
  }

  /*
   * Returns the later stages of all pipelines, and the output readers. A process is no later stage
   * if its pipe had no writer before the stop, as in "echo password | service". Such a process
   * evidently does not exit at the end of its input. If the program exited by itself, the earlier
   * writers are unknown, so every process whose input is a pipe counts.
   */
  private Set<Long> stagesAndReaders() {
    Set<String> written = new HashSet<>(outputs);
    beforeStop.forEach(each -> written.addAll(each.written()));
    return withDependents(
        each -> each.hasInputIn(written) || (beforeStop.isEmpty() && each.readsAPipe()));
  }

  /**
   * Returns the chosen processes, their descendants, and those that read what any of them prints.
   */
  private Set<Long> withDependents(Predicate<ProcessFacts> chosen) {
    Set<Long> found = new HashSet<>();
    Set<String> outputsOfFound = new HashSet<>();
    int previousSize;
    do {
      previousSize = found.size();
      for (ProcessFacts each : remaining) {
        if (chosen.test(each) || found.contains(each.parent()) || each.hasInputIn(outputsOfFound)) {
          found.add(each.pid());
          outputsOfFound.addAll(each.outputs());
        }
      }
    } while (found.size() > previousSize);
    return found;
  }

  private Set<Long> select(Predicate<Long> chosen) {
    return remaining.stream().map(ProcessFacts::pid).filter(chosen).collect(Collectors.toSet());
  }
}
