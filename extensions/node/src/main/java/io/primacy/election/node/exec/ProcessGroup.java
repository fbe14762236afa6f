package io.primacy.election.node.exec;

import static java.util.Objects.requireNonNull;

import io.primacy.election.node.console.CommandException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A leader's program with all the processes that it has started. The node and its supervisor each
 * have an instance for the same processes, and either can kill them.
 *
 * <p>The processes are in a {@link ControlGroup} where Linux permits that. Otherwise, a {@link
 * ScannedGroup} searches for them.
 *
 * <p>Thread-safe.
 */
public abstract sealed class ProcessGroup permits ControlGroup, ScannedGroup {

  static final Path PROC = Path.of("/proc");

  private static final long POLL_MILLIS = 5;
  private static final Duration KILL_RETRY_INTERVAL = Duration.ofMillis(100);
  private static final long REPORT_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final String id;

  ProcessGroup(String id) {
    this.id = id;
  }

  /**
   * Creates the supervisor's instance of a group without a control group. On Linux, this process
   * adopts orphans from now on.
   */
  public static ProcessGroup withoutCgroup() {
    // The id differs from that of an outer 'exec', whose program may have started this one.
    return new ScannedGroup(ProcessHandle.current().pid() + "-" + System.nanoTime());
  }

  /**
   * Creates the node's instance of a group without a control group. On Linux, this process adopts
   * orphans from now on.
   *
   * @param environment the node's, which includes the supervisor's {@link #nodeEnvironment}
   */
  public static ProcessGroup withoutCgroup(Map<String, String> environment) {
    return new ScannedGroup(requireNonNull(environment.get(ScannedGroup.HELPER_VARIABLE)));
  }

  /**
   * Returns an instance for a control group that another process, such as the supervisor, has
   * created.
   *
   * @param id the result of {@link #id}
   * @throws CommandException if that is no control group
   */
  public static ProcessGroup of(String id) {
    // A directory that does not exist would look like an empty group.
    if (!id.startsWith("/")) {
      throw CommandException.refused(
          "The supervisor is from another release, and could not stop all processes of the program."
              + " Start the supervisor again.");
    }
    return new ControlGroup(id);
  }

  /**
   * Creates a control group below that of this process.
   *
   * @param owner the name of the node
   * @throws IOException if that is not possible; the message contains the reason
   */
  public static ProcessGroup create(String owner) throws IOException {
    return ControlGroup.createBelowOwn(owner);
  }

  /** Returns the control group's directory, or else a unique text. */
  public String id() {
    return id;
  }

  /**
   * Returns the environment variables that the node must have and the program must not have, which
   * tell the node's other commands from the program.
   */
  public abstract Map<String, String> nodeEnvironment();

  /**
   * Adds a process. It must not have started other processes yet.
   *
   * @throws IOException if the process cannot be moved, for example because it has ended
   */
  public abstract void add(ProcessHandle process) throws IOException;

  /**
   * Tells the supervisor's instance about a process that the node has added to its own.
   *
   * @return false if the process has ended
   */
  public abstract boolean trackAddedProcess(long pid);

  /**
   * Finds new processes. Has no effect with a control group. Reads all processes of the machine,
   * which takes long on a busy one.
   */
  public abstract void scan();

  /** Returns the processes that are in the group at this moment. */
  abstract List<ProcessHandle> members();

  /**
   * Returns the id of a process that is in the cgroup, but is missing from {@link #members} because
   * {@code /proc} hides it.
   */
  abstract Optional<Long> hiddenMember();

  /** Sends SIGKILL to all processes. Does not wait. */
  public abstract void kill();

  /**
   * Returns whether a known process is running. Unlike {@link #isEmpty}, never waits for a scan.
   */
  public abstract boolean isRunning();

  /** Returns whether all processes have certainly ended. */
  public abstract boolean isEmpty();

  /**
   * Waits until all processes have exited.
   *
   * @return false on timeout or interrupt; the interrupt flag stays set
   */
  public boolean awaitEmpty(Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!isEmpty()) {
      if (System.nanoTime() - deadline >= 0 || Thread.currentThread().isInterrupted()) {
        return false;
      }
      try {
        Thread.sleep(POLL_MILLIS);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt(); // The next round checks once more, then returns.
      }
    }
    return true;
  }

  /**
   * Kills all processes and waits until they have exited. There is no timeout and it cannot be
   * interrupted, because another node can lead as soon as it returns.
   *
   * @param onStillRunning called once a minute while a process still exists
   */
  public void killAndAwait(Runnable onStillRunning) {
    boolean interrupted = false;
    long nextReportAt = System.nanoTime() + REPORT_INTERVAL_NANOS;
    kill();
    while (!awaitEmpty(KILL_RETRY_INTERVAL)) {
      interrupted |= Thread.interrupted();
      kill(); // A process can have started another one in the meantime.
      if (System.nanoTime() - nextReportAt >= 0) {
        nextReportAt += REPORT_INTERVAL_NANOS;
        onStillRunning.run();
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Removes the control group if it is empty, or stops adopting orphans. */
  public abstract void remove();

  /* A zombie counts as alive until its parent collects its exit code, so check the threads too. */
  static boolean isRunning(ProcessHandle process) {
    return LiveThread.exists(PROC, process.pid()) && process.isAlive();
  }
}
