package io.primacy.election.core.session;

import java.util.OptionalLong;

/**
 * The identity of this node, as the election rules see it. Available only while the node's session
 * is open and its lease is valid.
 *
 * @param firstIncarnation the first incarnation in its session record, see {@code SessionRecord}
 * @param openedAt when the session was confirmed, on the monotonic clock
 * @param previousLastWrite when the previous session was last renewed, on the wall clock; for
 *     display only
 * @param unbrokenSince the first incarnation of an unbroken series: since then, only this process
 *     has used the node's name, and no operator has fenced it
 */
public record Self(
    String node,
    long incarnation,
    long firstIncarnation,
    long openedAt,
    long leaseMillis,
    OptionalLong previousLastWrite,
    long unbrokenSince) {

  public Self(
      String node, long incarnation, long firstIncarnation, long openedAt, long leaseMillis) {
    this(
        node,
        incarnation,
        firstIncarnation,
        openedAt,
        leaseMillis,
        OptionalLong.empty(),
        incarnation);
  }
}
