package io.primacy.election.node.supervise;

import io.primacy.election.node.config.WatchdogConfig;
import io.primacy.election.service.health.internal.ProcessTree;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The process of a node, as its supervisor sees it. */
final class ChildProcess implements AutoCloseable {

  /** Starts the process of a node. */
  @FunctionalInterface
  interface Program {

    /** Starts a process that connects to the given socket. */
    Process start(Path socket);
  }

  /**
   * How often to look for the node's children. Each scan reads all processes of the machine, which
   * takes milliseconds.
   */
  private static final Duration SCAN_INTERVAL = Duration.ofSeconds(1);

  private final Process process;
  private final HeartbeatMonitor monitor;
  private final HeartbeatServer server;

  // Both confined to the thread that supervises.
  private List<ProcessHandle> children = List.of();
  private long nextScan;

  private ChildProcess(
      Process process, HeartbeatMonitor monitor, HeartbeatServer server, long started) {
    this.process = process;
    this.monitor = monitor;
    this.server = server;
    this.nextScan = started;
  }

  static ChildProcess start(Program program, WatchdogConfig config, Optional<ProgramGuard> guard) {
    long now = System.nanoTime();
    HeartbeatMonitor monitor = new HeartbeatMonitor(config, now);
    HeartbeatServer server = HeartbeatServer.start(monitor, guard);
    try {
      return new ChildProcess(program.start(server.socket()), monitor, server, now);
    } catch (RuntimeException | Error e) {
      server.close();
      throw e;
    }
  }

  long pid() {
    return process.pid();
  }

  /** Returns the time since the last heartbeat if it exceeds the limit, otherwise zero. */
  Duration stalledFor() {
    return monitor.stalledFor(System.nanoTime());
  }

  /** Sends SIGTERM. */
  void terminate() {
    process.toHandle().destroy();
  }

  /**
   * Sends SIGHUP, for which Java has no API. It uses the shell's built-in kill, because minimal
   * images have no kill program.
   */
  void reload() throws IOException {
    new ProcessBuilder("/bin/sh", "-c", "kill -HUP \"$0\"", Long.toString(pid()))
        .inheritIO()
        .start();
  }

  /**
   * Remembers the child processes, once a second: they cannot be found after the process is dead.
   */
  void trackChildren() {
    long now = System.nanoTime();
    if (now - nextScan >= 0) {
      nextScan = now + SCAN_INTERVAL.toNanos();
      scanChildren();
    }
  }

  private void scanChildren() {
    if (process.isAlive()) {
      // Keep the known children, because the scan finds none if the process has just died.
      Stream<ProcessHandle> before = children.stream().filter(ProcessHandle::isAlive);
      children = Stream.concat(before, process.children()).distinct().toList();
    }
  }

  /** Sends SIGKILL, which also ends a suspended process. */
  void kill() {
    scanChildren();
    process.toHandle().destroyForcibly();
  }

  /** Kills the remembered child processes. Call this when the process is dead. */
  List<ProcessHandle> killOrphans() {
    return ProcessTree.killOrphans(children);
  }

  /**
   * Waits for the process to exit. This is proof of death: the operating system reports the exit
   * status only when no thread of the process is left.
   *
   * @return whether the process ended within the timeout
   */
  boolean awaitExit(Duration timeout) throws InterruptedException {
    return process.waitFor(timeout);
  }

  int exitCode() {
    return process.exitValue();
  }

  /** Returns the run id whose session may still be open. Call this when the process is dead. */
  Optional<String> awaitRunId() throws InterruptedException {
    return server.awaitRunId();
  }

  /**
   * Returns the name under which the node last ran a program. Call this after {@link #awaitRunId}.
   */
  Optional<String> node() {
    return server.node();
  }

  /** Returns whether somebody asked the process to end. Call this after {@link #awaitRunId}. */
  boolean wasAskedToEnd() {
    return server.wasAskedToEnd();
  }

  /**
   * Returns whether the node got as far as reporting to its supervisor. Call this after {@link
   * #awaitRunId}.
   */
  boolean hasReported() {
    return server.hasReported();
  }

  @Override
  public void close() {
    server.close();
  }
}
