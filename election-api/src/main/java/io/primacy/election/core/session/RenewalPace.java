package io.primacy.election.core.session;

import io.primacy.election.Interruptions;
import io.primacy.election.core.record.InterruptionHistory;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.Lease.Moment;
import io.primacy.election.core.session.LeaseRules.Choice;
import io.primacy.election.core.store.CoreContext;

/**
 * Determines the lease for the next write of the session record, and how soon the next renewal
 * follows. With {@code timing.lease = auto}, both adapt to the measured interruptions. Confined to
 * the event loop, except {@link #history}.
 */
public final class RenewalPace {

  /** The policy that turns the measurements into a lease, see {@link LeaseRules}. */
  public interface Chooser {

    /**
     * Chooses the lease of the next renewal.
     *
     * @param interruptions how long this node's renewals have been interrupted
     * @param renewalNanos how long a renewal takes on average
     */
    Choice choose(Interruptions interruptions, long renewalNanos);
  }

  private final Chooser chooser;
  private final InterruptionMeter meter;
  private Choice choice; // For the next write.
  private long intervalNanos; // From the latest write to the next one.

  /**
   * @param chooser never chooses more than the configured lease
   * @param longestLeaseMillis the longest lease that a node with an adaptive lease chooses
   */
  public RenewalPace(CoreContext context, Chooser chooser, long longestLeaseMillis) {
    this.chooser = chooser;
    this.meter = new InterruptionMeter(longestLeaseMillis);
    this.choice = new Choice(context.leaseMillis(), context.renewNanos(), "it is configured");
    this.intervalNanos = context.renewNanos();
  }

  /** Updates {@link #choice} from the latest measurements. */
  void updateChoice() {
    choice = chooser.choose(history().interruptions(), meter.meanRenewalNanos());
  }

  Choice choice() {
    return choice;
  }

  /** Call this for each write. Returns the time until the next renewal is due. */
  long startInterval() {
    intervalNanos = choice.renewNanos();
    return intervalNanos;
  }

  /** Measures a write that has just been confirmed. */
  void recordRenewal(Moment sent, Moment now) {
    meter.recordRenewal(sent, now, intervalNanos);
  }

  /** Adds the interruptions that an earlier process of this node, or another node, has recorded. */
  void mergeHistory(SessionRecord recorded) {
    meter.mergeHistory(recorded);
  }

  /** Returns the interruptions so far. Any thread may call this. */
  InterruptionHistory history() {
    return meter.history();
  }
}
