package io.primacy.election.node.exec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.primacy.election.internal.stores.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Picks the processes of one program from the descendants of this process. The node and its
 * supervisor are both {@linkplain Subreaper subreapers}, so an orphan of the program becomes a
 * child of the node, and of the supervisor once the node is dead.
 *
 * <p>They also adopt other orphans, and Linux does not say where an orphan came from. To kill one
 * too many is safer than to miss one. So a child counts as the program's unless one of these facts
 * shows that it is a <em>bystander</em>:
 *
 * <ul>
 *   <li>It is older than the program.
 *   <li>This JVM has started it, for example as a health check.
 *   <li>It has the node's <em>helper variable</em>, which all commands of the node inherit, except
 *       for the program and its stop command.
 *   <li>An earlier search saw it below a bystander.
 *   <li>It was a child of the supervisor while the node was alive. A container's entry point may
 *       have started it, for example.
 * </ul>
 *
 * <p>Not thread-safe, except for {@link #orphans}.
 */
final class ProgramTree {

  private final ProcessHandle self = ProcessHandle.current();
  private final ProcessHandle node;
  private final long startTicks;
  private final String helperVariable;
  private final Set<ProcessHandle> added = new HashSet<>();
  private volatile Set<ProcessHandle> bystanders = Set.of();

  /**
   * Creates the tree of a program that has not started other processes yet.
   *
   * @param helperVariable in the form {@code NAME=value}
   */
  ProgramTree(ProcessHandle main, String helperVariable) {
    this.node = main.parent().orElse(self);
    this.startTicks = ProcessStat.of(main).map(ProcessStat::startTicks).orElse(0L);
    this.helperVariable = helperVariable;
  }

  /** Adds the main process or the stop command, which would otherwise look like a health check. */
  void add(ProcessHandle process) {
    added.add(process);
  }

  /** Returns the known processes, and all others of the program, including zombies. */
  Set<ProcessHandle> search(Set<ProcessHandle> known) {
    Set<ProcessHandle> found = new LinkedHashSet<>(known);
    Set<ProcessHandle> others = new HashSet<>();
    Set<ProcessHandle> remembered = new HashSet<>();
    // Parents come before their children.
    for (ProcessHandle process : self.descendants().toList()) {
      Optional<ProcessHandle> parent = process.parent();
      if (parent.isEmpty() || found.contains(process)) {
        continue;
      }
      if (added.contains(process) || found.contains(parent.get())) {
        found.add(process);
      } else if (bystanders.contains(process) || isBystandersParent(parent.get(), others)) {
        others.add(process);
        remembered.add(process);
      } else if (parent.get().equals(node) || parent.get().equals(self)) {
        // This is decided anew each time: until a stop command has called exec, it has the
        // environment of the node.
        (isBystander(process) ? others : found).add(process);
      }
    }
    bystanders = remembered;
    return found;
  }

  /**
   * Returns the program's orphans, without their descendants. Unlike a search, this does not read
   * all processes of the machine, but it can miss some.
   */
  List<ProcessHandle> orphans() {
    return Stream.of(node, self).distinct().flatMap(this::orphansAdoptedBy).toList();
  }

  private Stream<ProcessHandle> orphansAdoptedBy(ProcessHandle parent) {
    // Linux gives orphans to the main thread.
    Path file = ProcessGroup.PROC.resolve(parent.pid() + "/task/" + parent.pid() + "/children");
    String pids;
    try {
      pids = Files.readString(file, ISO_8859_1).strip();
    } catch (IOException _) {
      return Stream.empty(); // The node has ended, or this kernel was built without the file.
    }
    if (pids.isEmpty() || isBystandersParent(parent, Set.of())) {
      return Stream.empty();
    }
    return Stream.of(pids.split(" ", -1))
        .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
        .filter(child -> child.parent().equals(Optional.of(parent))) // An id can be reused.
        .filter(child -> !bystanders.contains(child) && !isBystander(child));
  }

  private boolean isBystandersParent(ProcessHandle parent, Set<ProcessHandle> others) {
    if (parent.equals(node)) {
      return false;
    }
    // Look at the node after the parent was read. If it still runs, it has not lost any child.
    return parent.equals(self) ? isNodeRunning() : others.contains(parent);
  }

  private boolean isNodeRunning() {
    return ProcessStat.of(node).filter(stat -> !stat.isExiting()).isPresent() && node.isAlive();
  }

  private boolean isBystander(ProcessHandle child) {
    return Subprocess.isRunning(child.pid())
        || ProcessStat.of(child).filter(stat -> stat.startTicks() < startTicks).isPresent()
        || hasHelperVariable(child);
  }

  private boolean hasHelperVariable(ProcessHandle process) {
    try {
      String environment =
          Files.readString(ProcessGroup.PROC.resolve(process.pid() + "/environ"), ISO_8859_1);
      return ("\0" + environment).contains("\0" + helperVariable + "\0");
    } catch (IOException _) {
      return false; // The process has ended, or belongs to another user.
    }
  }
}
