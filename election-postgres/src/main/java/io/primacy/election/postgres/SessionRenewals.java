package io.primacy.election.postgres;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BlockingBackend.Write;
import java.time.Duration;

/**
 * Recognizes the writes with which this backend renews a session. They are not notified, because
 * PostgreSQL wakes all listeners in the database for each notification, and this load would grow
 * with the square of the number of nodes. Others find renewals by comparing versions.
 */
final class SessionRenewals {

  private final String sessions;
  private final Duration lease;
  private long sessionVersion; // Of the session that was written last. Confined to the writer.
  private volatile long leaseEnd = System.nanoTime(); // At the latest.

  SessionRenewals(BackendContext context) {
    this.sessions = context.namespace() + "/sessions/";
    this.lease = context.lease();
  }

  boolean isSession(String path) {
    return path.startsWith(sessions);
  }

  /** Notes a write that got this version, and returns whether it was a renewal. */
  boolean noteCommitted(Write write, long version) {
    if (!isSession(write.path())) {
      return false;
    }
    leaseEnd = System.nanoTime() + lease.toNanos();
    boolean renews = write.expectedVersion() != 0 && write.expectedVersion() == sessionVersion;
    sessionVersion = version;
    return renews;
  }

  /** Whether the session of this node may be valid, because this backend wrote one. */
  boolean mayHaveLease() {
    return leaseEnd - System.nanoTime() > 0;
  }
}
