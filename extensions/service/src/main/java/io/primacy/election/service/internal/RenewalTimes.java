package io.primacy.election.service.internal;

import io.primacy.election.NodeView;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Estimates when nodes last renewed their sessions, by this machine's wall clock. A session record
 * only has a timestamp from its own node's clock, which may be wrong. If the timestamp is
 * implausible, the record must be read again: a change proves that the node is alive, and reveals
 * its clock skew. Not thread-safe.
 */
public final class RenewalTimes {

  /** Smaller clock differences are ignored. */
  private static final long TOLERANCE_MILLIS = 1_000;

  /**
   * The observations of one session so far.
   *
   * @param firstReadNanos when this version was first read, on the monotonic clock
   * @param lastReadNanos when this version was last read
   * @param behindMillis how far the node's clock is behind this machine's
   * @param plausible whether the first timestamp agreed with this machine's clock
   * @param renewalSeen whether the version has changed between two reads
   * @param renewalMissed whether the version has stayed the same although a renewal was due
   */
  private record Seen(
      long version,
      long firstReadNanos,
      long lastReadNanos,
      long behindMillis,
      boolean plausible,
      boolean renewalSeen,
      boolean renewalMissed) {}

  private final Map<String, Seen> seen = new HashMap<>();

  /**
   * Adds a session record that was just read, and returns it with the corrected time.
   *
   * @param nanos the monotonic clock of this machine
   * @param wallMillis the wall clock of this machine
   */
  public NodeView correct(NodeView session, long nanos, long wallMillis) {
    if (!session.open() || session.renewedAt().isEmpty()) {
      seen.remove(session.node());
      return session;
    }
    Seen before = seen.get(session.node());
    long renewedAt = session.renewedAt().getAsLong();
    long age = wallMillis - renewedAt;
    long lease = session.lease().toMillis();
    Seen updated;
    if (before == null) {
      boolean plausible = age >= -TOLERANCE_MILLIS && age < lease;
      updated =
          new Seen(
              session.version(),
              nanos,
              nanos,
              0,
              plausible,
              /* renewalSeen= */ false,
              /* renewalMissed= */ false);
    } else if (before.version() != session.version()) {
      long maxAge = millis(nanos - before.lastReadNanos());
      boolean agrees = age >= -TOLERANCE_MILLIS && age <= maxAge + TOLERANCE_MILLIS;
      long behindMillis = agrees ? 0 : age;
      updated =
          new Seen(
              session.version(),
              nanos,
              nanos,
              behindMillis,
              before.plausible(),
              /* renewalSeen= */ true,
              /* renewalMissed= */ false);
    } else {
      // A node renews its session several times per lease. If its clock is ahead, though, it takes
      // a whole lease to be sure that it has stopped.
      long missedAfterMillis = age < -TOLERANCE_MILLIS ? lease : lease / 2;
      updated =
          new Seen(
              session.version(),
              before.firstReadNanos(),
              nanos,
              before.behindMillis(),
              before.plausible(),
              before.renewalSeen(),
              millis(nanos - before.firstReadNanos()) >= missedAfterMillis);
    }
    seen.put(session.node(), updated);
    // The record cannot have been written after it was first read.
    long latest = wallMillis - millis(nanos - updated.firstReadNanos());
    return session.withRenewedAt(
        OptionalLong.of(Math.min(renewedAt + updated.behindMillis(), latest)));
  }

  /** Forgets all nodes except the given ones. */
  public void retain(Collection<String> nodes) {
    seen.keySet().retainAll(nodes);
  }

  /** Returns whether the sessions of all nodes are known well enough to say who is alive. */
  public boolean isLivenessKnown() {
    return seen.values().stream()
        .allMatch(known -> known.plausible() || known.renewalSeen() || known.renewalMissed());
  }

  /** Returns whether every node has been seen either to renew its session or to miss a renewal. */
  public boolean areMeasured() {
    return seen.values().stream().allMatch(known -> known.renewalSeen() || known.renewalMissed());
  }

  /**
   * Returns how far the clock of a node is behind; negative if it is ahead. Empty if it is not
   * known.
   */
  public Optional<Duration> behind(String node) {
    return Optional.ofNullable(seen.get(node))
        .filter(Seen::renewalSeen)
        .map(known -> Duration.ofMillis(known.behindMillis()));
  }

  private static long millis(long nanos) {
    return Duration.ofNanos(nanos).toMillis();
  }
}
