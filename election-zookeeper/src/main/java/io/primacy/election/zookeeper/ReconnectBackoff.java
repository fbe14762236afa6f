package io.primacy.election.zookeeper;

import io.primacy.election.spi.ReconnectPause;
import java.time.Duration;

/**
 * Decides how long the ZooKeeper client waits before it tries the next server. It backs off after
 * each full round through the server list.
 */
/*
 * On its own, the client would always wait one second, however long the outage lasts. All clients
 * of a backend share this object, because Curator replaces a client whose session has expired.
 */
final class ReconnectBackoff {

  /** The ZooKeeper client's own pause. */
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);

  private final Duration lease;
  private final ReconnectPause pause = new ReconnectPause(FIRST_PAUSE); // Guarded by this.
  private int tried; // Servers tried since the last connection. Guarded by this.
  private int refused; // Sessions refused since the last pause. Guarded by this.
  private long leaseEnd; // When this node's lease ends at the latest. Guarded by this.

  /**
   * @param lease how long a session of this node can be valid after its last write
   * @param now the time of a monotonic clock in nanoseconds, as for all methods
   */
  ReconnectBackoff(Duration lease, long now) {
    this.lease = lease;
    this.leaseEnd = now;
  }

  /** Begins an attempt, and returns the pause before it. */
  synchronized Duration begin(int servers, long now) {
    boolean allFailed = (tried > 0 && tried % servers == 0) || refused >= servers;
    tried++;
    refused = allFailed ? 0 : refused;
    return allFailed ? pause.begin(now, leaseEnd - now > 0) : Duration.ZERO;
  }

  /** The last attempt has succeeded. If the connection ends, its server is tried last. */
  synchronized void connected() {
    tried = 1;
  }

  /** The session has expired, so the servers are reachable and a new session needs no backoff. */
  synchronized void expired() {
    tried = 0;
  }

  /** This node has given up a session, because its server is outside the ensemble. */
  synchronized void refused() {
    refused++;
  }

  synchronized void committed(long now) {
    refused = 0;
    leaseEnd = now + lease.toNanos();
  }
}
