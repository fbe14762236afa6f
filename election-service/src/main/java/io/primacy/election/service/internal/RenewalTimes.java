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
   * @param since when this version was first read, on the monotonic clock
   * @param readAt when this version was last read
   * @param behind how far the node's clock is behind this machine's
   * @param plausible whether the first timestamp agreed with this machine's clock
   * @param measured whether the version has changed between two reads
   * @param missed whether the version has stayed the same although a renewal was due
   */
  private record Seen(
      long version,
      long since,
      long readAt,
      long behind,
      boolean plausible,
      boolean measured,
      boolean missed) {}

  private final Map<String, Seen> seen = new HashMap<>();

  /**
   * Adds a session record that was just read, and returns it with the corrected time.
   *
   * @param nanos the monotonic clock of this machine
   * @param wallMillis the wall clock of this machine
   */
  public NodeView correct(NodeView read, long nanos, long wallMillis) {
    if (!read.open() || read.renewedAt().isEmpty()) {
      seen.remove(read.node());
      return read;
    }
    Seen before = seen.get(read.node());
    long renewedAt = read.renewedAt().getAsLong();
    long age = wallMillis - renewedAt;
    long lease = read.lease().toMillis();
    Seen now;
    if (before == null) {
      boolean plausible = age >= -TOLERANCE_MILLIS && age < lease;
      now = new Seen(read.version(), nanos, nanos, 0, plausible, false, false);
    } else if (before.version() != read.version()) {
      long most = millis(nanos - before.readAt());
      boolean agrees = age >= -TOLERANCE_MILLIS && age <= most + TOLERANCE_MILLIS;
      long behind = agrees ? 0 : age;
      now = new Seen(read.version(), nanos, nanos, behind, before.plausible(), true, false);
    } else {
      // A node renews its session several times per lease. If its clock is ahead, though, it takes
      // a whole lease to be sure that it has stopped.
      long patience = age < -TOLERANCE_MILLIS ? lease : lease / 2;
      now =
          new Seen(
              read.version(),
              before.since(),
              nanos,
              before.behind(),
              before.plausible(),
              before.measured(),
              millis(nanos - before.since()) >= patience);
    }
    seen.put(read.node(), now);
    // The record cannot have been written after it was first read.
    long latest = wallMillis - millis(nanos - now.since());
    return read.withRenewedAt(OptionalLong.of(Math.min(renewedAt + now.behind(), latest)));
  }

  /** Forgets all nodes except the given ones. */
  public void retain(Collection<String> nodes) {
    seen.keySet().retainAll(nodes);
  }

  /** Returns whether the sessions of all nodes are known well enough to say who is alive. */
  public boolean areSure() {
    return seen.values().stream()
        .allMatch(known -> known.plausible() || known.measured() || known.missed());
  }

  /** Returns whether every node has been seen either to renew its session or to miss a renewal. */
  public boolean areMeasured() {
    return seen.values().stream().allMatch(known -> known.measured() || known.missed());
  }

  /**
   * Returns how far the clock of a node is behind; negative if it is ahead. Empty if it is not
   * known.
   */
  public Optional<Duration> behind(String node) {
    return Optional.ofNullable(seen.get(node))
        .filter(Seen::measured)
        .map(known -> Duration.ofMillis(known.behind()));
  }

  private static long millis(long nanos) {
    return Duration.ofNanos(nanos).toMillis();
  }
}
