package io.primacy.election.core.election;

import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.store.CoreContext;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.TimeUnit;

/**
 * A planned handover that waits for work which has not stopped in time. This class tells the
 * operator, and makes the election look at the work again. Confined to the event loop, except for
 * {@link #work} and {@link #isInForceFor}.
 *
 * <p>At the drain limit, the leadership ends, but its work may still be running: an interrupt does
 * not end a query. A successor would then do the same work a second time. So the record keeps
 * naming this node, whose session is still being renewed, and no other node can claim the election.
 * The wait ends with the work, with the process, or with a failure that calls for a failover.
 */
final class HeldUpHandover {

  private static final Logger LOG = System.getLogger(LeadershipRunner.class.getName());

  /** How often to look whether the work has ended. Abandoned work reports to nobody. */
  private static final long CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final String node;
  private final HeldLeadership leadership;
  private final String election;
  private final CoreContext context;
  private final Timer nextCheck;
  private volatile String work;
  private boolean isLogged;

  HeldUpHandover(
      String node, HeldLeadership leadership, String work, CoreContext context, Runnable check) {
    this.node = node;
    this.leadership = leadership;
    this.election = leadership.election();
    this.work = work;
    this.context = context;
    this.nextCheck = context.timer(check);
  }

  /** Returns the description of the work that is still running. */
  String work() {
    return work;
  }

  boolean isInForceFor(long epoch) {
    return leadership.token().value() == epoch && leadership.hasLease();
  }

  String message() {
    return ("%s cannot hand over %s, because %s has not stopped. No other node leads until that"
            + " work has ended. If it hangs, take a thread dump, and kill this process.")
        .formatted(node, election, work);
  }

  void continueWith(String runningWork) {
    work = runningWork;
    nextCheck.setNoLaterThan(context.now() + CHECK_INTERVAL_NANOS);
    if (!isLogged) {
      isLogged = true;
      LOG.log(Level.WARNING, message());
    }
  }

  void end(boolean hasWorkEnded) {
    cancel();
    if (hasWorkEnded) {
      LOG.log(Level.INFO, "The work of " + node + " in " + election + " has stopped");
    } else {
      LOG.log(
          Level.WARNING,
          ("After a failure, %s no longer holds up the handover of %s. Another node can lead while"
                  + " %s is still running.")
              .formatted(node, election, work));
    }
  }

  void cancel() {
    nextCheck.set(Timer.NEVER);
  }
}
