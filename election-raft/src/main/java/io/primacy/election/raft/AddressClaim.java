package io.primacy.election.raft;

import java.time.Duration;
import java.util.Optional;

/**
 * Another process was found at the address that this voter advertises.
 *
 * @param seenAt when it last answered, by the monotonic clock
 */
record AddressClaim(String host, long seenAt) {

  /**
   * Outlasts a restart of that process. It must end, because the address may have passed to this
   * machine, which often cannot reach itself behind NAT.
   */
  static final Duration KEPT_FOR = Duration.ofMinutes(5);

  /** Who answers at the address. */
  enum Answer {
    THIS_PROCESS,
    ANOTHER_PROCESS,
    NOBODY
  }

  /** The claim that stands after a probe of {@code host}; empty if this voter may use it. */
  static Optional<AddressClaim> after(
      Optional<AddressClaim> before, String host, Answer answer, long now) {
    return switch (answer) {
      case THIS_PROCESS -> Optional.empty();
      case ANOTHER_PROCESS -> Optional.of(new AddressClaim(host, now));
      case NOBODY ->
          before.filter(
              claim -> claim.host.equals(host) && now - claim.seenAt < KEPT_FOR.toNanos());
    };
  }
}
