package io.primacy.election.core.session;

import io.primacy.election.EndReason;
import io.primacy.election.core.safety.Lease;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.threads.Threads;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A watchdog for one lease. It notifies the leader's work of the lease's end if the event loop
 * fails to do so, for example because it is blocked in a logger. Runs on a loop of its own, which
 * neither logs nor changes the node's state. Thread-safe.
 */
public final class LeaseGuard {

  /**
   * How long the event loop gets to report the end itself. The time counts from when the guard
   * notices the end, so that the event loop still goes first after the whole process was frozen.
   */
  private static final Duration HEAD_START = Duration.ofMillis(250);

  private final Lease lease;
  private final EventLoop loop;
  private final Runnable checkTask = retryingOnOutOfMemory(this::check);
  private final Runnable alarmTask = retryingOnOutOfMemory(this::alarm);

  private final Set<Consumer<EndReason>> watchers = new LinkedHashSet<>(); // Guarded by this.
  private boolean checkScheduled; // Guarded by this.
  private volatile EndReason reason = EndReason.LEASE_EXPIRED;

  LeaseGuard(Lease lease, EventLoop loop) {
    this.lease = lease;
    this.loop = loop;
  }

  /**
   * Calls a watcher soon after the lease has ended, unless the returned registration is closed by
   * then.
   *
   * @param watcher must not block, and may be called more than once
   */
  public synchronized Registration watch(Consumer<EndReason> watcher) {
    watchers.add(watcher);
    if (!checkScheduled) {
      check();
    }
    return () -> remove(watcher);
  }

  /** Records why the lease has ended, and checks it at once, since it may have ended early. */
  synchronized void onLeaseEnded(EndReason endReason) {
    reason = endReason;
    check();
  }

  /** Records that the event loop has failed. Allocates no memory. */
  void onLoopFailed() {
    reason = EndReason.FAILED;
  }

  private synchronized void check() {
    checkScheduled = false;
    if (watchers.isEmpty()) {
      return;
    }
    long left = lease.remainingNanos();
    if (left > 0) {
      loop.schedule(Duration.ofNanos(left), checkTask);
      checkScheduled = true;
    } else {
      loop.schedule(HEAD_START, alarmTask);
    }
  }

  private void alarm() {
    for (Consumer<EndReason> watcher : watchers()) {
      watcher.accept(reason);
      remove(watcher);
    }
  }

  private synchronized List<Consumer<EndReason>> watchers() {
    return List.copyOf(watchers);
  }

  private synchronized void remove(Consumer<EndReason> watcher) {
    watchers.remove(watcher);
  }

  private static Runnable retryingOnOutOfMemory(Runnable step) {
    return () -> {
      while (true) {
        try {
          step.run();
          return;
        } catch (OutOfMemoryError _) {
          Threads.pauseForMemory();
        }
      }
    };
  }
}
