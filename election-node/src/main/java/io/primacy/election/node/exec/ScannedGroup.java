package io.primacy.election.node.exec;

import io.primacy.election.node.console.NodeThreads;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A program's processes without a control group. Scans of all processes find them through their
 * parents and by {@linkplain MarkedProcesses inherited marks}.
 */
final class ScannedGroup extends ProcessGroup {

  private static final long SCAN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final List<String> launcher;

  // These fields are written only under the lock.
  private final MarkedProcesses marked;
  private volatile Set<ProcessHandle> known = Set.of(); // Empty only if all have ended.
  private boolean searching; // Whether the periodic scan thread is running.

  ScannedGroup(String mark) {
    super(mark);
    this.marked = new MarkedProcesses(PROC, mark);
    this.launcher = ProgramNamespaces.commandPrefix();
  }

  static ScannedGroup withNewMark() {
    return new ScannedGroup(MarkedProcesses.newMark(PROC));
  }

  @Override
  public Map<String, String> environment() {
    return marked.environment();
  }

  @Override
  public List<String> launcher() {
    return launcher;
  }

  @Override
  public String shellCommand() {
    return marked.shellCommand();
  }

  @Override
  public void add(ProcessHandle process) throws IOException {
    addKnown(process); // Register it first, so that it can be killed.
    ProgramNamespaces.awaitEntry(process);
    addNamespace(process);
  }

  @Override
  public boolean trackAddedProcess(long pid) {
    Optional<ProcessHandle> process = ProcessHandle.of(pid);
    process.ifPresent(this::addKnown);
    process.ifPresent(this::addNamespace);
    return process.isPresent();
  }

  private synchronized void addNamespace(ProcessHandle process) {
    marked.addNamespace(process.pid());
  }

  private synchronized void addKnown(ProcessHandle process) {
    if (!searching) {
      // A search can take seconds on a busy machine, and must not delay a kill.
      NodeThreads.start("program-search", this::searchRegularly);
      searching = true;
    }
    Set<ProcessHandle> all = new LinkedHashSet<>(known);
    all.add(process);
    known = all;
  }

  /*
   * Scans regularly, because processes can be found through their parents only while those are
   * alive.
   */
  private synchronized void searchRegularly() {
    try {
      while (!known.isEmpty()) {
        TimeUnit.NANOSECONDS.timedWait(this, SCAN_INTERVAL_NANOS);
        scan();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      searching = false;
    }
  }

  @Override
  public synchronized void scan() {
    if (!known.isEmpty()) {
      Set<ProcessHandle> found = search();
      // Confirm an empty result: a scan misses a process whose parent exited while the list was
      // being read.
      known = found.isEmpty() ? search() : found;
      known.forEach(process -> marked.trustUserOf(process.pid()));
      if (known.isEmpty()) {
        marked.clear();
      }
    }
  }

  private Set<ProcessHandle> search() {
    Set<ProcessHandle> found = new LinkedHashSet<>();
    Stream.concat(
            known.stream(),
            ProcessHandle.allProcesses()
                .filter(process -> !found.contains(process) && marked.contains(process.pid())))
        .filter(ProcessGroup::isRunning)
        .filter(found::add)
        .forEach(process -> process.descendants().forEach(found::add));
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
    // Kill the known ones first, because a scan can outlast the lease.
    known.forEach(ProcessHandle::destroyForcibly);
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
  public void remove() {}
}
