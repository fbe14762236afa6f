package io.primacy.spring.internal.methods;

import io.primacy.spring.internal.methods.LeadershipStage.Source;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Breaks a deadlock between a {@code LeadershipEvent} listener and the calls that wait at the
 * {@link Gate} for it to return. For example, the listener submits a task to an executor and waits
 * for it, and the task calls a {@code @LeaderOnly} method.
 *
 * <p>The waiting calls sample the listener's thread. If it stays blocked, they are let through, one
 * kind of caller ({@link Source}) at a time. Java does not reveal what a thread is waiting for, so
 * this is a heuristic, and is always logged.
 */
final class ListenerWatch {

  private static final Logger LOG = System.getLogger("io.primacy.spring.LeaderMethods");
  private static final Duration MAX_BLOCKED_TIME = Duration.ofSeconds(2);

  private final Thread listener = Thread.currentThread();
  private final long startNanos = System.nanoTime();
  private final Set<Source> admittedSources = ConcurrentHashMap.newKeySet();
  private final String event;
  private final Duration timeout;

  /* Guarded by this. */
  private @Nullable Object lastBlocker;
  private Duration blockedSince = Duration.ZERO;

  /**
   * @param timeout how long the listeners, which this thread is about to run, may take
   */
  ListenerWatch(String event, Duration timeout) {
    this.event = event;
    this.timeout = timeout;
  }

  /**
   * Returns whether calls from a source may run without waiting. Once this is true, it stays so for
   * the rest of the event.
   */
  boolean letsPass(Source source) {
    return admittedSources.contains(source);
  }

  /** Checks whether the listener is stuck, on behalf of the call that is waiting on this thread. */
  void check(Object name, Source source) {
    Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
    if (isStuck(source, listener.getState(), LockSupport.getBlocker(listener), elapsed)
        && admittedSources.add(source)) {
      LOG.log(
          Level.WARNING,
          "A listener of {0} may be waiting for {1}, which calls {2}. Calls from other threads"
              + " now run although the listener has not returned, and can see its state half"
              + " done. To avoid this and the delay, call @LeaderOnly methods from the listener"
              + " itself, with @Async on them if they are to run in parallel. Let polled methods"
              + " return early while their state is not loaded.",
          event,
          Thread.currentThread(),
          name);
    }
  }

  /**
   * Returns whether the listener seems to be waiting for a call from the source. A {@code RUNNABLE}
   * thread is computing or reading from a socket, so it is not. A sleeping thread may be polling
   * for the call's result, but that is unlikely, so it gets more time.
   */
  @SuppressWarnings("ReferenceEquality") // A blocker's equals() is the application's code.
  synchronized boolean isStuck(
      Source source, Thread.State state, @Nullable Object blocker, Duration elapsed) {
    // Only a parked thread has a blocker. Otherwise its state stands in, so TIMED_WAITING means a
    // sleep or a timed wait().
    Object currentBlocker = Objects.requireNonNullElse(blocker, state);
    if (currentBlocker != lastBlocker) {
      lastBlocker = currentBlocker;
      blockedSince = elapsed;
    }
    if (state == Thread.State.RUNNABLE) {
      return false;
    }
    boolean isDeadlockUnlikely =
        currentBlocker == Thread.State.TIMED_WAITING
            || source == Source.TIMER
            || source == Source.MESSAGE;
    if (isDeadlockUnlikely) {
      return elapsed.compareTo(timeout.dividedBy(2)) > 0;
    }
    Duration blocked = elapsed.minus(blockedSince);
    return blocked.compareTo(MAX_BLOCKED_TIME) > 0 || blocked.compareTo(timeout.dividedBy(5)) > 0;
  }
}
