package io.primacy.election.zookeeper;

import io.primacy.election.internal.stores.ReconnectPause;
import java.time.Duration;

/**
 * Decides how long the ZooKeeper client waits before it tries the next server. It backs off after
 * each full round through the server list. The delay stays short while this node's lease may still
 * be valid, so that a leader can reconnect in time to renew it.
 */
/*
 * On its own, the client would always wait one second, however long the outage lasts. All clients
 * of a backend share this object, because Curator replaces a client whose session has expired.
 */
final class ReconnectBackoff {

  /** The first delay, which equals the fixed delay of ZooKeeper's client. */
  private static final Duration INITIAL_DELAY = Duration.ofSeconds(1);

  private final Duration lease;
  private final ReconnectPause pause = new ReconnectPause(INITIAL_DELAY); // Guarded by this.
  private int serversTried; // Since the last connection. Guarded by this.
  // The servers that EnsembleCheck has rejected since the last delay, or since a committed write
  // showed a server to be usable. Guarded by this.
  private int serversRejected;
  private long leaseEndNanos; // When this node's lease ends at the latest. Guarded by this.

  /**
   * @param lease how long this node can remain the leader after its last write
   * @param now the time of a monotonic clock in nanoseconds, as for all methods
   */
  ReconnectBackoff(Duration lease, long now) {
    this.lease = lease;
    this.leaseEndNanos = now;
  }

  /**
   * Counts a connection attempt, and returns how long to wait before making it. The delay is zero
   * until every server has been unreachable or been rejected by {@link EnsembleCheck}.
   */
  synchronized Duration beginAttempt(int serverCount, long now) {
    boolean allFailed =
        (serversTried > 0 && serversTried % serverCount == 0) || serversRejected >= serverCount;
    serversTried++;
    serversRejected = allFailed ? 0 : serversRejected;
    return allFailed ? pause.begin(now, leaseEndNanos - now > 0) : Duration.ZERO;
  }

  /**
   * Records a successful attempt. The connected server counts as tried, so after a disconnection
   * only the other servers are tried without a delay.
   */
  synchronized void onConnected() {
    serversTried = 1;
  }

  /**
   * Records that the ZooKeeper session has expired. If a server reported that, the servers are
   * reachable, so the new session tries each of them at once. Curator and ZooKeeper's client also
   * expire a session by themselves during an outage, so the length of the next delay is kept.
   */
  synchronized void onSessionExpired() {
    serversTried = 0;
  }

  /** Records that this node has rejected a server that is outside the ensemble. */
  synchronized void onServerRejected() {
    serversRejected++;
  }

  /** Records a committed write, which may have renewed this node's lease. */
  synchronized void onWriteCommitted(long now) {
    serversRejected = 0;
    leaseEndNanos = now + lease.toNanos();
  }
}
