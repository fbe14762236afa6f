package io.primacy.election.node.exec;

import io.primacy.election.node.console.NodeThreads;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A program's processes without a control group. On Linux, this process becomes a {@link
 * Subreaper}, and scans find them in its {@link ProgramTree}. Elsewhere, a scan finds a process
 * only while its parent is alive.
 */
final class ScannedGroup extends ProcessGroup {

  static final String HELPER_VARIABLE = "PRIMACY_HELPER";

  private static final long SCAN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Optional<Subreaper> subreaper =
      System.getProperty("os.name").equals("Linux")
          ? Optional.of(Subreaper.start())
          : Optional.empty();

  // These fields are written only under the lock.
  private volatile Set<ProcessHandle> known = Set.of(); // Empty only if all have ended.
  private volatile @Nullable ProgramTree tree; // Of the latest program, on Linux.
  private boolean searching; // Whether the periodic scan thread is running.

  ScannedGroup(String id) {
    super(id);
  }

  @Override
  public Map<String, String> nodeEnvironment() {
    return Map.of(HELPER_VARIABLE, id());
  }

  @Override
  public boolean trackAddedProcess(long pid) {
    Optional<ProcessHandle> process = ProcessHandle.of(pid);
    process.ifPresent(this::add);
    return process.isPresent();
  }

  @Override
  public synchronized void add(ProcessHandle process) {
    if (!searching) {
      // A search can take seconds on a busy machine, and must not delay a kill.
      NodeThreads.start("program-search", this::searchRegularly);
      searching = true;
    }
    if (known.isEmpty() && subreaper.isPresent()) {
      tree = new ProgramTree(process, HELPER_VARIABLE + "=" + id());
    }
    if (tree != null) {
      tree.add(process);
    }
    Set<ProcessHandle> all = new LinkedHashSet<>(known);
    all.add(process);
    known = all;
  }

  /*
   * Scans regularly, so that a kill can begin with the known processes, and because only a living
   * parent shows where a process came from.
   */
  private synchronized void searchRegularly() {
    try {
      while (!known.isEmpty()) {
        TimeUnit.NANOSECONDS.timedWait(this, SCAN_INTERVAL_NANOS);
        scan();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      searching = false;
    }
  }

  @Override
  public synchronized void scan() {
    if (known.isEmpty()) {
      return;
    }
    Set<ProcessHandle> found = search();
    if (found.stream().anyMatch(ProcessGroup::isRunning)) {
      known = found;
    } else {
      // A search misses the child of a process that exits meanwhile. So the program has ended only
      // if another search finds nothing new, not even a zombie.
      Set<ProcessHandle> again = search();
      known = found.containsAll(again) ? Set.of() : again;
    }
  }

  private Set<ProcessHandle> search() {
    Set<ProcessHandle> found = new LinkedHashSet<>(known);
    found.removeIf(process -> !isRunning(process));
    if (tree != null) {
      return tree.search(found);
    }
    List.copyOf(found).forEach(process -> process.descendants().forEach(found::add));
    return found;
  }

  @Override
  List<ProcessHandle> members() {
    scan();
    return known.stream().filter(ProcessGroup::isRunning).toList();
  }

  @Override
  Optional<Long> hiddenMember() {
    return Optional.empty();
  }

  @Override
  public void kill() {
    // First kill what can be found at once, because a scan can outlast the lease.
    known.forEach(ProcessHandle::destroyForcibly);
    ProgramTree current = tree;
    if (current != null && !known.isEmpty()) {
      current.orphans().forEach(ProcessHandle::destroyForcibly);
    }
    scan();
    known.forEach(ProcessHandle::destroyForcibly);
  }

  @Override
  public boolean isRunning() {
    return known.stream().anyMatch(ProcessGroup::isRunning);
  }

  @Override
  public synchronized boolean isEmpty() {
    if (!known.isEmpty() && !isRunning()) {
      scan();
    }
    return known.isEmpty();
  }

  @Override
  public void remove() {
    subreaper.ifPresent(Subreaper::close);
  }
}
