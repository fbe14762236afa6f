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
 * The order of signals in which no process sees its input end, or its child die, before it has its
 * own signal. Otherwise it could commit half of its work in between.
 */
final class SignalOrder {

  private final List<ProcessFacts> processes;
  private final Map<Long, Set<Long>> predecessors = new HashMap<>();

  private SignalOrder(List<ProcessFacts> processes) {
    this.processes = processes;
  }

  /** The process ids, readers before writers and parents before children. A pure function. */
  static List<Long> of(List<ProcessFacts> processes) {
    SignalOrder order = new SignalOrder(processes);
    order.require((reader, writer) -> reader.readsOneOf(writer.written()));
    order.require(ProcessFacts::readsFrom);
    order.require((parent, child) -> parent.pid() == child.parent());
    Set<Long> sorted = new LinkedHashSet<>();
    // Where /proc shows no pipes, it helps that a shell starts a pipeline's last stage last.
    processes.stream()
        .map(ProcessFacts::pid)
        .sorted(Comparator.reverseOrder())
        .forEach(pid -> order.addAfterPredecessors(pid, sorted));
    return List.copyOf(sorted);
  }

  /* Earlier rules win a conflict: in "export > >(upload)", the reader is the writer's child. */
  private void require(BiPredicate<ProcessFacts, ProcessFacts> precedes) {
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
