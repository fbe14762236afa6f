package io.primacy.election.postgres;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BlockingBackend.Write;
import java.time.Duration;

/**
 * Recognizes this backend's session renewals. They send no notification, because PostgreSQL wakes
 * every listener in the database for each one, so the load would grow quadratically with the number
 * of nodes. Other nodes detect renewals by polling the versions.
 */
final class SessionRenewals {

  private final String sessions;
  private final Duration lease;
  private long sessionVersion; // Of the last session written. Confined to the writer thread.
  private volatile long leaseEnd = System.nanoTime(); // An upper bound.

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

  /** Whether this node's session may still be valid, because this backend wrote it recently. */
  boolean mayHaveLease() {
    return leaseEnd - System.nanoTime() > 0;
  }
}
