package io.primacy.election;

import static java.util.Objects.requireNonNull;

import java.time.Duration;

/**
 * Statistics about the renewals of one session, measured with the monotonic clock.
 *
 * @param count the confirmed renewals since the session was opened
 * @param total the sum of their latencies, from sending a renewal to its confirmation
 * @param last the latency of the last renewal; zero before the first
 * @param leastHeadroom the shortest remaining time of the lease when a renewal was confirmed, over
 *     the last {@value #REMEMBERED} or more renewals; the whole lease before the first
 */
public record Renewals(long count, Duration total, Duration last, Duration leastHeadroom) {

  /** {@link #leastHeadroom} covers at least this number of renewals, and at most twice as many. */
  public static final int REMEMBERED = 32;

  /** The statistics of a session that is not open. */
  public static final Renewals NONE = new Renewals(0, Duration.ZERO, Duration.ZERO, Duration.ZERO);

  public Renewals {
    requireNonNull(total, "total");
    requireNonNull(last, "last");
    requireNonNull(leastHeadroom, "leastHeadroom");
  }
}
