package io.primacy.election.core.safety;

import io.primacy.election.core.record.KeyList;
import io.primacy.election.core.record.MoveMark;
import io.primacy.election.core.record.StoreState;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.util.Optional;

/**
 * The premises of the safety argument for a move to another store, which docs/internals/moves.md
 * explains. As with {@link Safety}, the simulation replaces each with a wrong one and must detect
 * that.
 */
public class MoveSafety {

  public static final MoveSafety CHECKS = new MoveSafety();

  /**
   * What a forwarding mark must carry after a write has come between the copy and the mark. That
   * write may have been confirmed, so the copy is useless.
   */
  public Optional<StoredRecord> toCarry(
      Optional<StoredRecord> copied, Optional<StoredRecord> present) {
    return present;
  }

  /**
   * Whether the content of a forwarding mark may be written over what the new store contains. Each
   * placeholder is created once, so a late copy cannot revive a record that was changed or deleted.
   */
  public boolean mayFill(Optional<StoredRecord> inNewStore, MoveMark forwarding) {
    return MoveMark.placeholderIn(inNewStore)
        .filter(found -> found.placeholder().equals(forwarding.placeholder()))
        .isPresent();
  }

  /** Whether the move will find this key, so that a node may use it in the old store. */
  public boolean isListed(KeyList list, RecordKey key) {
    return list.keys().contains(key.toString());
  }

  /** Whether a node may see this version of the old store: it is below all those of the new one. */
  public boolean isBelowCeiling(long version, StoreState old) {
    return version < old.ceiling();
  }

  /** Whether the forwarding marks of the old store point to this new store. */
  public boolean isDestination(StoreState old, StoreState next) {
    return old.isAbandoned() && old.to().equals(next.id());
  }

  /**
   * What is added to the versions of a store. It must stay after the move, because a record that is
   * deleted takes its next token from its version.
   */
  public long base(StoreState state) {
    return state.base();
  }

  /**
   * Whether a process must read the state of a store again before it creates a record there. A
   * recovery by another namespace can have turned the store back into an empty reservation.
   */
  public boolean mustRecheck(StoreState known) {
    return !known.from().isEmpty();
  }

  /** Whether the old store proves that the new one cannot have lost a write of the move. */
  public boolean hasNotBegun(StoreState old) {
    return !old.isAbandoned();
  }

  /**
   * The id of a reservation after a recovery. It is new, so that the copy on the previous server is
   * no destination, and every process computes the same.
   */
  public String idAfterRecovery(StoreState reserved, String namespace, long floor) {
    return Long.toHexString(floor) + Integer.toHexString(namespace.hashCode());
  }
}
