package io.primacy.election;

import static java.util.Objects.requireNonNull;

import java.util.List;

/**
 * The state of a move to another store. See {@link Operations#pendingMove}.
 *
 * @param from describes the old store, without secrets
 * @param to describes the new store
 * @param records the total number of records to move, including those already moved; 0 when the
 *     move is complete
 * @param readyNodes the nodes with an open session that can use the new store
 * @param unreadyNodes the other nodes with an open session; a move would end their leaderships
 */
public record StoreMove(
    Phase phase,
    String from,
    String to,
    int records,
    List<String> readyNodes,
    List<String> unreadyNodes) {

  /** Where the records are. */
  public enum Phase {
    /** All records are in the old store, and the old configuration still works. */
    PREPARING,
    /** {@link Operations#move} has begun and must be completed. Both stores are needed. */
    MOVING,
    /** All records are in the new store, so {@code election.move-from} can be removed. */
    MOVED
  }

  public StoreMove {
    requireNonNull(phase, "phase");
    requireNonNull(from, "from");
    requireNonNull(to, "to");
    readyNodes = List.copyOf(readyNodes);
    unreadyNodes = List.copyOf(unreadyNodes);
  }
}
