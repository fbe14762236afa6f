package io.primacy.lab.cluster;

import static java.util.Objects.requireNonNull;

import io.primacy.election.node.console.ExitCode;
import io.primacy.election.tck.internal.wire.TcpProxy;
import io.primacy.election.tck.wire.PowerLoss;
import io.primacy.testing.Platform;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A process that can be stopped and started again under the same name, with fault injection. Each
 * action is recorded in the timeline. Not safe for use by several threads.
 */
public final class ClusterProcess {

  /** Whether {@link #fillDisk} works here: it needs a resource limit of Linux. */
  public static final boolean CAN_FILL_DISKS = Platform.isLinux();

  private final Cluster cluster;
  private final String name;
  private final String purpose;
  private final Launcher launcher;
  private int runs;
  private @Nullable LaunchedProcess process;
  private @Nullable Suspension suspension;
  private @Nullable PowerLoss powerLoss;
  private @Nullable ThreadLimit threadLimit;

  /** Something to wait for while a process is frozen. */
  @FunctionalInterface
  public interface Wait {
    void await() throws InterruptedException;
  }

  /** Starts the process. */
  @FunctionalInterface
  interface Launcher {

    /**
     * Starts a run of the process.
     *
     * @param run counts from 1
     * @param additional arguments of this run
     */
    LaunchedProcess start(int run, List<String> additional);
  }

  /**
   * Describes a process without starting it.
   *
   * @param purpose for the timeline, for example where the process listens; may be empty
   */
  ClusterProcess(Cluster cluster, String name, String purpose, Launcher launcher) {
    this.cluster = cluster;
    this.name = name;
    this.purpose = purpose;
    this.launcher = launcher;
  }

  /**
   * Describes a Java process without starting it.
   *
   * @param arguments JVM options, the main class and its arguments
   * @param purpose for the timeline, for example where the process listens; may be empty
   * @param output receives each line of standard output
   */
  public ClusterProcess(
      Cluster cluster,
      String name,
      String classPath,
      List<String> arguments,
      String purpose,
      Consumer<String> output) {
    this(
        cluster,
        name,
        purpose,
        (run, additional) -> {
          List<String> all = new ArrayList<>(arguments);
          all.addAll(additional);
          return cluster.start(name, run, classPath, all, output);
        });
  }

  public String name() {
    return name;
  }

  /** Starts the process. Additional arguments apply to this run only. */
  public void start(String... additional) {
    if (powerLoss != null) {
      try {
        powerLoss.end();
      } catch (Exception e) {
        throw new ClusterException("Cannot release the ports of " + name() + ": " + e + ".");
      }
      powerLoss = null;
    }
    runs++;
    process = launcher.start(runs, List.of(additional));
    String id = "process " + process.pid();
    record(Timeline.Action.STARTED, purpose.isEmpty() ? id : purpose + ", " + id);
  }

  /** Sends SIGKILL and waits for the end of the process. */
  public void kill(Duration limit) throws InterruptedException {
    LaunchedProcess running = running();
    running.kill();
    record(Timeline.Action.KILLED, "kill -9 " + running.pid());
    awaitEnd(running, limit);
  }

  /**
   * Simulates a power failure of the process's machine: SIGKILL, and its ports neither accept nor
   * refuse connections until the process is started again.
   */
  public void powerOff(List<Integer> ports, Duration limit) throws InterruptedException {
    LaunchedProcess running = running();
    running.kill();
    try {
      powerLoss = PowerLoss.afterEnd(ports);
    } catch (IOException e) {
      throw new ClusterException("Cannot take over ports " + ports + ": " + e.getMessage() + ".");
    }
    record(Timeline.Action.POWERED_OFF, "kill -9 " + running.pid() + ", its ports do not answer");
    awaitEnd(running, limit);
  }

  /** Sends SIGKILL to the node that this process supervises. */
  public void killSupervised() {
    LaunchedProcess running = running();
    long pid = running.killSupervised();
    record(Timeline.Action.NODE_KILLED, "kill -9 " + pid);
  }

  /** Keeps the process suspended while an action runs. */
  public void whileFrozen(Wait action) throws InterruptedException {
    freeze();
    try {
      action.await();
    } finally {
      resume();
    }
  }

  /** Sends SIGSTOP and waits until the process is suspended. */
  public void freeze() {
    LaunchedProcess running = running();
    suspension = Suspension.begin(running.pid(), running.suspendCommand(), running.resumeCommand());
    record(Timeline.Action.FROZEN, "kill -STOP " + running.pid());
  }

  /** Sends SIGCONT if the process is suspended. */
  public void resume() {
    if (suspension == null) {
      return;
    }
    // Recorded first, so that the events of the resumed process follow it.
    record(Timeline.Action.RESUMED, "kill -CONT " + running().pid());
    suspension.end();
    suspension = null;
  }

  /** Sends SIGTERM and waits for the end of the process, which must have exit code 0. */
  public void terminate(Duration limit) throws InterruptedException {
    LaunchedProcess running = running();
    record(Timeline.Action.TERMINATED, "kill -TERM " + running.pid());
    running.terminate();
    awaitEnd(running, limit);
    record(Timeline.Action.EXITED, "exit code " + running.exitCode());
    if (running.exitCode() != ExitCode.OK) {
      throw new ClusterException(
          name + " exited with code " + running.exitCode() + " after SIGTERM, expected 0.");
    }
  }

  /**
   * Disconnects the process from the network, or at least from the store.
   *
   * @param connections to the store; empty if the process runs in a container
   */
  public void disconnect(List<TcpProxy> connections) {
    if (connections.isEmpty()) {
      running().disconnect();
    }
    connections.forEach(TcpProxy::holdRequests);
    record(Timeline.Action.DISCONNECTED, "its packets do not arrive");
  }

  /** Ends {@link #disconnect}. The store now receives the requests that were sent before. */
  public void reconnect(List<TcpProxy> connections) {
    record(Timeline.Action.RECONNECTED, "");
    if (connections.isEmpty()) {
      running().reconnect();
    }
    connections.forEach(TcpProxy::release);
  }

  /** Drops all answers of the store, which still executes all requests. */
  public void dropAnswers(List<TcpProxy> connections) {
    connections.forEach(TcpProxy::dropAnswers);
    record(Timeline.Action.DISCONNECTED, "the answers of the store are dropped");
  }

  /** Closes all connections to the store, and clears all faults for new connections. */
  public void closeConnections(List<TcpProxy> connections) {
    connections.forEach(TcpProxy::heal);
    record(Timeline.Action.RECONNECTED, "all connections to the store were closed");
  }

  /** Makes every file write fail, as on a full disk, until the process is restarted. */
  public void fillDisk() {
    LaunchedProcess running = running();
    record(Timeline.Action.DISK_FULL, "prlimit --pid " + running.pid() + " --fsize=0:");
    running.fillDisk();
  }

  /** Whether {@link #limitThreads} works here. */
  public static boolean canLimitThreads() {
    return ThreadLimit.isSupported();
  }

  /** Prevents the process from creating threads until {@link #allowThreads}. */
  public void limitThreads() {
    LaunchedProcess running = running();
    record(
        Timeline.Action.THREADS_LIMITED, "process " + running.pid() + " cannot create any thread");
    threadLimit = ThreadLimit.of(running.pid());
  }

  public void allowThreads() {
    if (threadLimit != null) {
      threadLimit.close();
      threadLimit = null;
      record(Timeline.Action.THREADS_ALLOWED, "process " + running().pid() + " can create threads");
    }
  }

  /** Kills the last run, if it has not ended yet, and starts the process again. */
  public void restart(Duration limit) throws InterruptedException {
    LaunchedProcess last = requireNonNull(process);
    last.kill();
    record(Timeline.Action.KILLED, "kill -9 " + last.pid());
    awaitEnd(last, limit);
    start();
  }

  /** The name of the last run in recorded histories, for example {@code n1#2}. */
  public String runName() {
    return name + "#" + runs;
  }

  public boolean isRunning() {
    return process != null && process.isAlive();
  }

  /** Fails if the process is not running. */
  public void requireRunning() {
    running();
  }

  private LaunchedProcess running() {
    if (process == null || !process.isAlive()) {
      throw new ClusterException(
          name + " is not running. See " + cluster.directory().resolve(name + ".log") + ".");
    }
    return process;
  }

  private void awaitEnd(LaunchedProcess ending, Duration limit) throws InterruptedException {
    if (!ending.awaitEnd(limit)) {
      Path threads = cluster.directory().resolve(name + ".threads");
      ending.writeThreads(threads);
      throw new ClusterException(
          name + " has not exited after " + Timeline.text(limit) + ". See " + threads + ".");
    }
  }

  private void record(Timeline.Action action, String detail) {
    cluster.timeline().add(at -> new Timeline.ProcessEvent(at, name, action, detail));
  }
}
