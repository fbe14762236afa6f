package io.primacy.election.raft;

import java.time.Duration;
import java.util.Optional;

/**
 * Records that another process answered at the address that this voter advertises. While the
 * conflict stands, {@link AddressTracker} keeps this voter from joining the others.
 *
 * @param host the advertised IP address
 * @param seenAt when the other process last answered, in nanoseconds on the monotonic clock
 */
record AddressConflict(String host, long seenAt) {

  /**
   * How long a conflict stands while nobody answers, which is long enough for the other process to
   * restart. A conflict must expire, because the address may have passed to this machine, which
   * often cannot reach itself behind NAT.
   */
  static final Duration TTL = Duration.ofMinutes(5);

  /** Who answers at the address. */
  enum Answer {
    THIS_PROCESS,
    ANOTHER_PROCESS,
    NOBODY
  }

  /**
   * Returns the conflict that stands after a probe of {@code host}, or empty if this voter may use
   * the address.
   */
  static Optional<AddressConflict> afterProbe(
      Optional<AddressConflict> previous, String host, Answer answer, long now) {
    return switch (answer) {
      case THIS_PROCESS -> Optional.empty();
      case ANOTHER_PROCESS -> Optional.of(new AddressConflict(host, now));
      case NOBODY ->
          previous.filter(
              conflict -> conflict.host.equals(host) && now - conflict.seenAt < TTL.toNanos());
    };
  }
}
