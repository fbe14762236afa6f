package io.primacy.election.core.session;

import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.store.CoreContext;
import java.util.ArrayList;
import java.util.List;

/**
 * Delays the orderly end of a leadership until the session has been renewed once more. The renewal
 * wakes up idle connections and servers while the leader is still working, and not during the
 * handover, when nobody leads. One renewal serves all callers. Confined to the event loop.
 */
final class RenewalBeforeStop {

  private final CoreContext context;
  private final Runnable requestRenewal;
  private final List<Runnable> waiting = new ArrayList<>();
  private final Timer timeout;

  RenewalBeforeStop(CoreContext context, Runnable requestRenewal) {
    this.context = context;
    this.requestRenewal = requestRenewal;
    this.timeout = context.timer(this::runWaiting);
  }

  /**
   * Runs {@code stop} after the next renewal, or after a timeout. Runs it immediately if this node
   * has just seen the store accept a write from any node.
   */
  void add(Runnable stop) {
    if (context.now() - context.store().lastChangeSeen() < context.renewalWaitNanos()) {
      stop.run();
      return;
    }
    if (waiting.isEmpty()) {
      timeout.set(context.now() + context.renewalWaitNanos());
      requestRenewal.run();
    }
    waiting.add(stop);
  }

  /** Runs the delayed stops. Called when a renewal is confirmed, or on timeout. */
  void runWaiting() {
    timeout.set(Timer.NEVER);
    List<Runnable> stops = List.copyOf(waiting);
    waiting.clear();
    stops.forEach(Runnable::run);
  }
}
