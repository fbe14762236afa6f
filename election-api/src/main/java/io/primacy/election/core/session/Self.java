package io.primacy.election.core.session;

import java.util.OptionalLong;

/**
 * A snapshot of this node's open session, as input for the election rules. Available only while the
 * lease is valid.
 *
 * @param incarnation the number of the current session
 * @param firstIncarnation the node's first session since its session record was created. The record
 *     cannot prove that earlier sessions have ended, because an operator may have deleted theirs
 * @param openedAtNanos when the store confirmed the session, on the monotonic clock
 * @param leaseMillis the lease to write into election records: the longest that this process uses
 * @param previousLastWrite when the previous session was last renewed, in wall-clock milliseconds;
 *     for display only
 * @param minOwnIncarnation the earliest session that counts as this process's own: since then, no
 *     other process has used the node's name, and no operator has fenced it. During a pause, the
 *     node may lead again only if it led in this session or a later one
 */
public record Self(
    String node,
    long incarnation,
    long firstIncarnation,
    long openedAtNanos,
    long leaseMillis,
    OptionalLong previousLastWrite,
    long minOwnIncarnation) {

  /** Creates the snapshot for a process that has no earlier session. */
  public Self(
      String node, long incarnation, long firstIncarnation, long openedAtNanos, long leaseMillis) {
    this(
        node,
        incarnation,
        firstIncarnation,
        openedAtNanos,
        leaseMillis,
        OptionalLong.empty(),
        incarnation);
  }
}
