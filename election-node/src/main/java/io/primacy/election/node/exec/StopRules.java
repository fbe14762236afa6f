package io.primacy.election.node.exec;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides which of a program's remaining processes are signalled, and in which order. A service
 * behind a start script needs SIGTERM soon, whereas {@code >(gzip)} ends with its input and would
 * lose data through a signal. Pure functions.
 *
 * @param before the processes before the program was asked to stop; empty if it exited by itself
 * @param left the processes that remain, without the main one
 * @param outputs where the main process sent its standard output and standard error
 */
record StopRules(List<ProcessFacts> before, List<ProcessFacts> left, Set<String> outputs) {

  /**
   * The process ids that get SIGTERM in each round. The first round is due at once, and may be
   * empty. The readers of the main process's output are in none.
   *
   * @param stoppedInOrder whether the main process shut down, rather than dying of the signal
   */
  List<Set<Long>> rounds(boolean stoppedInOrder) {
    Set<Long> readers = outputReaders();
    Set<Long> pipelines = pipelines();
    Set<Long> earlier = before.stream().map(ProcessFacts::pid).collect(Collectors.toSet());
    // Whatever the main process started while it stopped is part of its shutdown.
    Set<Long> workers = withDependents(each -> before.isEmpty() || earlier.contains(each.pid()));
    workers.removeAll(pipelines);
    boolean hasService =
        !stoppedInOrder
            || left.stream()
                .anyMatch(each -> workers.contains(each.pid()) && each.handlesSigterm());
    Set<Long> first = hasService ? workers : Set.of();
    Set<Long> second = select(pid -> !first.contains(pid) && !pipelines.contains(pid));
    Set<Long> third = select(pid -> pipelines.contains(pid) && !readers.contains(pid));
    return second.isEmpty() ? List.of(first, third) : List.of(first, second, third);
  }

  /**
   * The process ids that are killed at once after the main process has exited by itself.
   *
   * @param crashed whether a standby is waiting to replace a failed service
   */
  Set<Long> killedAfterExit(boolean crashed) {
    Set<Long> spared = crashed ? outputReaders() : pipelines();
    return select(pid -> !spared.contains(pid));
  }

  private Set<Long> outputReaders() {
    return withDependents(each -> each.readsOneOf(outputs));
  }

  /* A pipe without a writer, as in "echo password | service", did not end its reader. */
  private Set<Long> pipelines() {
    Set<String> written = new HashSet<>(outputs);
    before.forEach(each -> written.addAll(each.written()));
    return withDependents(
        each -> each.readsOneOf(written) || (before.isEmpty() && each.readsAPipe()));
  }

  /** The chosen processes, their descendants, and those that read what any of them prints. */
  private Set<Long> withDependents(Predicate<ProcessFacts> chosen) {
    Set<Long> found = new HashSet<>();
    Set<String> printed = new HashSet<>();
    int known;
    do {
      known = found.size();
      for (ProcessFacts each : left) {
        if (chosen.test(each) || found.contains(each.parent()) || each.readsOneOf(printed)) {
          found.add(each.pid());
          printed.addAll(each.outputs());
        }
      }
    } while (found.size() > known);
    return found;
  }

  private Set<Long> select(Predicate<Long> chosen) {
    return left.stream().map(ProcessFacts::pid).filter(chosen).collect(Collectors.toSet());
  }
}
