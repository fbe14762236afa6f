package io.primacy.election.core.session;

import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.Lease;
import io.primacy.election.core.safety.Lease.Moment;
import io.primacy.election.core.session.LeaseRules.Choice;
import io.primacy.election.core.store.CoreContext;
import io.primacy.election.core.store.Refusal;
import io.primacy.election.core.store.StoreFailures;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Explains to operators what happens to the session, without flooding the log. No decision depends
 * on this class. Confined to the event loop.
 */
final class SessionLog {

  /** How often a second process with the name of this node is reported. */
  static final long REPORT_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** A separate logger, so that a node can show lease changes but hide other INFO messages. */
  private static final Logger LEASE_LOG = System.getLogger("primacy.lease");

  private final Logger log;
  private final CoreContext context;
  private long longestStallNanos; // The longest stall since the last renewal.
  private long reportedLeaseMillis;
  private long nextDuplicateReportAt;

  SessionLog(Logger log, CoreContext context) {
    this.log = log;
    this.context = context;
    this.reportedLeaseMillis = context.leaseMillis();
  }

  /**
   * Records how late a timer has fired. A late timer shows that this process stalled, which may
   * explain an expiry.
   */
  void recordTimerDelay(long lateNanos) {
    longestStallNanos = Math.max(longestStallNanos, lateNanos);
  }

  void resetLongestStall() {
    longestStallNanos = 0;
  }

  /** Logs a change of the lease by at least a quarter. */
  void logLeaseChange(Choice choice) {
    long chosen = choice.leaseMillis();
    if (Math.abs(chosen - reportedLeaseMillis) >= reportedLeaseMillis / 4) {
      String change = "from " + reportedLeaseMillis + " ms to " + chosen + " ms: ";
      LEASE_LOG.log(Level.INFO, "The lease changes " + change + choice.reason());
      reportedLeaseMillis = chosen;
    }
  }

  /** Reports another process that keeps renewing the session of this node. */
  void reportOtherProcess(String node, Optional<OtherProcess> other) {
    long now = context.now();
    if (other.filter(OtherProcess::renewed).isEmpty()) {
      nextDuplicateReportAt = now;
    } else if (now - nextDuplicateReportAt >= 0) {
      nextDuplicateReportAt = now + REPORT_EVERY_NANOS;
      log.log(
          Level.ERROR,
          "Node "
              + node
              + " cannot open its session: "
              + SessionStatus.duplicateProcessMessage(other));
    }
  }

  void logOpened(String node, boolean afterOtherProcess, boolean tookFreeName) {
    if (afterOtherProcess) {
      log.log(Level.INFO, "Node " + node + " opened its session: the other process has ended");
    }
    if (tookFreeName) {
      log.log(Level.INFO, "This process is node " + node);
    }
  }

  void logLost(String node, String cause) {
    log.log(
        Level.WARNING,
        "Node " + node + " lost its session, and leads nothing until it has a new one: " + cause);
  }

  static String describeReplacement(Optional<SessionRecord> content) {
    if (content.isEmpty()) {
      return "its session record was deleted from the store";
    }
    SessionRecord found = content.get();
    if (!found.open()) {
      return found
          .fencedBy()
          .map(operator -> operator + " closed it with 'fence'")
          .orElse("another node closed it, because it was not renewed in time");
    }
    return "another process runs as this node"
        + found.process().map(name -> " (" + name + ")").orElse("");
  }

  String describeExpiry(Lease lease) {
    StoreFailures failures = context.store().failures();
    return ExpiredLease.describeCause(
        lease.lastRenewal(),
        Moment.now(context.time()),
        longestStallNanos,
        failures
            .refusal()
            .map(Refusal::message)
            .or(failures::failedRenewal)
            .or(() -> failures.latest(context.timing().lease())));
  }
}
