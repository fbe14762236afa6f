package io.primacy.election.service;

import io.primacy.election.Leadership;
import io.primacy.election.internal.text.Advice;
import io.primacy.election.internal.text.LogWriter;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link LifecycleStateMachine} of one election and publishes the resulting state. Any
 * thread may read the state or post an input. Listeners are called outside the lock, one change at
 * a time and in order.
 */
final class StateBoard {

  private record Change(LifecycleState before, LifecycleState now, @Nullable Throwable cause) {}

  /** The published state, with the leadership whose lease decides whether it is still valid. */
  private record Shown(LifecycleState state, @Nullable Leadership leadership) {}

  private final String election;
  private final InstantSource clock;
  private final Advice advice;
  private final LogWriter log;
  private final TransitionLog transitions;
  private final List<LifecycleListener> listeners = new CopyOnWriteArrayList<>();

  private final Object lock = new Object();
  private LifecycleStateMachine machine = LifecycleStateMachine.INITIAL; // Guarded by lock.
  private @Nullable Leadership leadership; // Guarded by lock.
  private final ArrayDeque<Change> pending = new ArrayDeque<>(); // Guarded by lock.
  private boolean notifying; // Guarded by lock.
  private volatile Shown published; // Written with the lock, read by anyone.

  StateBoard(
      String election, Supplier<String> node, InstantSource clock, Advice advice, LogWriter log) {
    this.transitions = new TransitionLog(node, log);
    this.log = log;
    this.advice = advice;
    this.election = election;
    this.clock = clock;
    this.published = new Shown(toState(LifecycleStateMachine.INITIAL, "not a candidate"), null);
  }

  void onChange(LifecycleListener listener) {
    listeners.add(listener);
  }

  /*
   * Returns the current state. Checks the lease too, because after a freeze the state may be read
   * before any thread has noticed that the lease expired.
   */
  LifecycleState state() {
    Shown current = published;
    boolean leads =
        switch (current.state().phase()) {
          case ACTIVATING, ACTIVE, DRAINING -> true;
          case PASSIVE, STANDBY, FAILED -> false;
        };
    if (!leads || (current.leadership() != null && current.leadership().isHeld())) {
      return current.state();
    }
    return new LifecycleState(
        LifecycleState.Phase.PASSIVE,
        OptionalLong.empty(),
        clock.instant(),
        "the leadership is over");
  }

  /** Sets the leadership to which the following inputs belong. */
  void setLeadership(Leadership newLeadership) {
    synchronized (lock) {
      leadership = newLeadership;
    }
  }

  /** Posts a failure of the work, and returns whether its transition puts the cause in the log. */
  boolean fail(long token, String reason, Throwable cause) {
    return post(new LifecycleStateMachine.Input.StartFailed(token, reason), cause)
        && transitions.logsFailures();
  }

  void post(LifecycleStateMachine.Input input) {
    post(input, null);
  }

  /* Applies the input, and returns whether the phase has become FAILED. */
  private boolean post(LifecycleStateMachine.Input input, @Nullable Throwable cause) {
    boolean hasFailed;
    synchronized (lock) {
      LifecycleStateMachine next = machine.on(input);
      boolean changed = next.phase() != machine.phase();
      hasFailed = changed && next.phase() == LifecycleState.Phase.FAILED;
      boolean isViewWhileIdle =
          input instanceof LifecycleStateMachine.Input.Seen && !next.held() && !next.ending();
      LifecycleState before = published.state();
      if (changed) {
        publish(toState(next, advice.complete(input.reason())));
        pending.add(new Change(before, published.state(), cause));
      } else if (isViewWhileIdle && next.phase() != LifecycleState.Phase.FAILED) {
        publish(withDetail(before, advice.complete(input.reason())));
      }
      machine = next; // Assigned last, so that the input can be repeated if memory runs out.
      if (notifying) {
        return hasFailed;
      }
      notifying = true;
    }
    try {
      notifyListeners();
    } catch (Error e) {
      synchronized (lock) {
        notifying = false; // The next input delivers the remaining changes.
      }
      throw e;
    }
    return hasFailed;
  }

  /** Returns the receiver for progress reports from the work of one leadership. */
  LeaderWork.Reports reports(long token) {
    return new LeaderWork.Reports() {
      @Override
      public void progress(String detail) {
        synchronized (lock) {
          if (machine.token() == token && machine.phase() != LifecycleState.Phase.FAILED) {
            publish(withDetail(published.state(), detail));
          }
        }
      }

      @Override
      public void stuck(String component, String detail) {
        post(new LifecycleStateMachine.Input.Stuck(component + " " + detail));
        listeners.forEach(
            listener -> Callbacks.runSafely(log, () -> listener.stuck(component, detail)));
      }

      @Override
      public void freed(String component) {
        post(new LifecycleStateMachine.Input.Freed(component + " returned after all"));
        listeners.forEach(listener -> Callbacks.runSafely(log, () -> listener.freed(component)));
      }
    };
  }

  private void notifyListeners() {
    while (true) {
      Change change;
      synchronized (lock) {
        change = pending.poll();
        if (change == null) {
          notifying = false;
          return;
        }
      }
      Callbacks.runSafely(
          log, () -> transitions.changed(election, change.before(), change.now(), change.cause()));
      for (LifecycleListener listener : listeners) {
        Callbacks.runSafely(log, () -> listener.changed(election, change.before(), change.now()));
      }
    }
  }

  private void publish(LifecycleState state) {
    published = new Shown(state, leadership);
  }

  private LifecycleState toState(LifecycleStateMachine source, String reason) {
    boolean hasToken =
        source.held() || (source.phase() == LifecycleState.Phase.FAILED && source.token() > 0);
    OptionalLong token = hasToken ? OptionalLong.of(source.token()) : OptionalLong.empty();
    return new LifecycleState(source.phase(), token, clock.instant(), reason);
  }

  private static LifecycleState withDetail(LifecycleState state, String detail) {
    return new LifecycleState(state.phase(), state.token(), state.since(), detail);
  }
}
