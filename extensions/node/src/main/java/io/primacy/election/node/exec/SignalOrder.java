package io.primacy.election.node.exec;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * Sorts processes topologically, so that each gets its signal before it can see its input end or
 * its child die. Otherwise a process could take either event for a normal end, and commit half of
 * its work.
 */
final class SignalOrder {

  private final List<ProcessFacts> processes;
  private final Map<Long, Set<Long>> predecessors = new HashMap<>();

  private SignalOrder(List<ProcessFacts> processes) {
    this.processes = processes;
  }

  /**
   * Returns the process ids, readers before writers and parents before children. A pure function.
   */
  static List<Long> of(List<ProcessFacts> processes) {
    SignalOrder order = new SignalOrder(processes);
    order.addRule((reader, writer) -> reader.hasInputIn(writer.written()));
    order.addRule(ProcessFacts::readsFrom);
    order.addRule((parent, child) -> parent.pid() == child.parent());
    Set<Long> sorted = new LinkedHashSet<>();
    // Higher ids come first by default. A shell starts a pipeline's last stage last, so this puts
    // readers first even where /proc shows no pipes.
    processes.stream()
        .map(ProcessFacts::pid)
        .sorted(Comparator.reverseOrder())
        .forEach(pid -> order.addAfterPredecessors(pid, sorted));
    return List.copyOf(sorted);
  }

  /*
   * Adds an ordering rule, except for pairs that would form a cycle. So earlier rules win a
   * conflict, as in "export > >(upload)", where the reader is the writer's child.
   */
  private void addRule(BiPredicate<ProcessFacts, ProcessFacts> precedes) {
    for (ProcessFacts first : processes) {
      Set<Long> upToFirst = new HashSet<>();
      addAfterPredecessors(first.pid(), upToFirst);
      for (ProcessFacts second : processes) {
        if (precedes.test(first, second) && !upToFirst.contains(second.pid())) {
          predecessors.computeIfAbsent(second.pid(), pid -> new HashSet<>()).add(first.pid());
        }
      }
    }
  }

  private void addAfterPredecessors(long pid, Set<Long> sorted) {
    if (!sorted.contains(pid)) {
      predecessors.getOrDefault(pid, Set.of()).forEach(each -> addAfterPredecessors(each, sorted));
      sorted.add(pid);
    }
  }
}
