package io.primacy.election.node.supervise;

import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.node.console.EventSink;
import io.primacy.election.node.console.NodeThreads;
import io.primacy.election.node.exec.ProcessGroup;
import io.primacy.election.node.exec.ProgramEvents;
import io.primacy.election.node.run.SupervisorConnection;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.TimeSource;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs in the supervisor, and kills the program that a node runs under {@code exec} if the node has
 * exited or its lease is about to expire. This works even if the node hangs. The node reports the
 * end of its lease regularly.
 *
 * <p>If this process was suspended, it may not have read the last report yet. It therefore kills
 * the program only after it has been overdue for a quarter of {@code kill-before}, the configured
 * margin before the end of the lease.
 *
 * <p>Thread-safe.
 */
final class ProgramGuard implements AutoCloseable {

  private static final Pattern LEASE =
      Pattern.compile(SupervisorConnection.LEASE + "(-?[0-9]{1,19}) ([0-9]{1,15})");
  private static final Pattern LEASE_BY_UPTIME =
      Pattern.compile(SupervisorConnection.LEASE_BY_UPTIME + "([0-9]{1,18})");
  private static final Pattern TIMING =
      Pattern.compile(SupervisorConnection.TIMING + "([1-9][0-9]{0,8}) ([1-9][0-9]{0,8})");
  private static final Pattern PROGRAM =
      Pattern.compile(SupervisorConnection.PROGRAM + "([0-9]{1,10})");

  private final String node;
  private final ProcessGroup group;
  private final boolean hasStopCommand;
  private final EventSink events;
  private final TimeSource time = Environment.system().time();

  // All guarded by this.
  private long leaseNanos; // This and the next are as configured, until a node reports its own.
  private long killBeforeNanos;
  private boolean isGuarding; // True from the start of a program until its node exits.
  private boolean closed;
  private boolean killReported; // Whether the kill of the current program was reported.
  private long leaseEnd; // On the monotonic clock.
  private long leaseEndWall;
  private OptionalLong leaseEndByUptime = OptionalLong.empty();
  // Held until the LEASE message arrives.
  private OptionalLong nextLeaseEndByUptime = OptionalLong.empty();
  private long lastOnTime; // When the program was last known not to be overdue.

  private ProgramGuard(NodeConfig node, ProcessGroup group, EventSink events) {
    this.node = node.elections().node();
    this.group = group;
    this.leaseNanos = node.elections().timing().lease().toNanos();
    this.killBeforeNanos = node.exec().killBefore().toNanos();
    this.hasStopCommand = !node.exec().stopCommand().isEmpty();
    this.events = events;
  }

  /** Creates a guard and starts its thread. */
  static ProgramGuard start(NodeConfig node, ProcessGroup group, EventSink events) {
    ProgramGuard guard = new ProgramGuard(node, group, events);
    NodeThreads.start("program-guard", guard::watch);
    return guard;
  }

  /** Handles a message from the node, and returns the reply if there is one. */
  synchronized Optional<String> handleMessage(String message) {
    Matcher timing = TIMING.matcher(message);
    if (timing.matches()) {
      leaseNanos = TimeUnit.MILLISECONDS.toNanos(Long.parseLong(timing.group(1)));
      killBeforeNanos = TimeUnit.MILLISECONDS.toNanos(Long.parseLong(timing.group(2)));
    }
    Matcher uptime = LEASE_BY_UPTIME.matcher(message);
    if (uptime.matches()) {
      nextLeaseEndByUptime = OptionalLong.of(Long.parseLong(uptime.group(1)));
    }
    Matcher report = LEASE.matcher(message);
    if (report.matches()) {
      leaseEndByUptime = nextLeaseEndByUptime;
      nextLeaseEndByUptime = OptionalLong.empty();
      leaseEnd = Long.parseLong(report.group(1));
      leaseEndWall = Long.parseLong(report.group(2));
    }
    Matcher program = PROGRAM.matcher(message);
    // More than one lease remaining would mean that the two processes do not share a clock.
    if (!program.matches() || nanosUntilKill() <= 0 || leaseEnd - System.nanoTime() > leaseNanos) {
      return Optional.empty();
    }
    long pid = Long.parseLong(program.group(1));
    if (!group.trackAddedProcess(pid)) {
      return Optional.empty();
    }
    isGuarding = true;
    killReported = false;
    lastOnTime = System.nanoTime();
    notifyAll();
    return Optional.of(SupervisorConnection.GUARDED + pid);
  }

  /**
   * Returns the nanoseconds until the program must be killed. The monotonic clock can stand still
   * while the machine is suspended, so a second clock counts, too: the uptime, or else the wall
   * clock.
   */
  private long nanosUntilKill() {
    long monotonic = leaseEnd - System.nanoTime();
    OptionalLong uptime = leaseEndByUptime.isPresent() ? time.uptimeNanos() : OptionalLong.empty();
    long bySecondClock =
        uptime.isPresent()
            ? leaseEndByUptime.getAsLong() - uptime.getAsLong()
            : TimeUnit.MILLISECONDS.toNanos(leaseEndWall - System.currentTimeMillis());
    return Math.min(monotonic, bySecondClock) - killBeforeNanos;
  }

  private synchronized void watch() {
    try {
      while (!closed) {
        if (!isGuarding) {
          wait();
          continue;
        }
        long tick = killBeforeNanos / 8;
        TimeUnit.NANOSECONDS.timedWait(this, tick);
        long now = System.nanoTime();
        if (nanosUntilKill() > 0) {
          lastOnTime = now;
        } else if (now - lastOnTime >= 2 * tick && (group.isRunning() || !group.isEmpty())) {
          killOverdue();
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void killOverdue() {
    group.kill();
    if (!killReported) {
      killReported = true;
      events.accept(SupervisorEvents.programKilled());
      if (hasStopCommand) {
        events.accept(ProgramEvents.stopCommandSkipped());
      }
    }
  }

  /** Kills the program of a dead node, without waiting for it to exit. */
  void kill() {
    boolean skipsStopCommand = hasStopCommand && group.isRunning();
    group.kill();
    if (skipsStopCommand) {
      events.accept(ProgramEvents.stopCommandSkipped());
    }
  }

  /** Ends the program of a dead node. Returns when all of its processes have ended. */
  void killAndAwait() {
    synchronized (this) {
      isGuarding = false;
    }
    group.killAndAwait(() -> events.accept(ProgramEvents.stillExists(node)));
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      notifyAll();
    }
    group.remove();
  }
}
