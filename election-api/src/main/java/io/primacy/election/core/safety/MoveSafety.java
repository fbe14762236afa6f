package io.primacy.election.core.safety;

import io.primacy.election.core.record.KeyList;
import io.primacy.election.core.record.MoveMark;
import io.primacy.election.core.record.StoreState;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.util.Optional;

/**
 * The checks that make it safe to move the records to another store, as docs/internals/moves.md
 * explains. As with {@link Safety}, the simulation tests override each check with a faulty mutant
 * and must detect the fault.
 *
 * <p>A move first <em>reserves</em> the namespace in the new store. Each record then moves in three
 * writes: create a <em>placeholder</em> in the new store, replace the old record with a
 * <em>forwarding mark</em> that carries its content, and replace the placeholder with that content.
 */
public class MoveSafety {

  public static final MoveSafety CHECKS = new MoveSafety();

  /**
   * Returns the content for a forwarding mark if the record was written again after it had been
   * copied. That write may have been confirmed, so the stale copy must not be used.
   */
  public Optional<StoredRecord> toCarry(
      Optional<StoredRecord> copied, Optional<StoredRecord> current) {
    return current;
  }

  /**
   * Returns whether the content of a forwarding mark may be written over what the new store
   * contains. Each placeholder is created once, so a late copy cannot revive a record that was
   * changed or deleted.
   */
  public boolean mayFill(Optional<StoredRecord> inNewStore, MoveMark forwarding) {
    return MoveMark.placeholderIn(inNewStore)
        .filter(found -> found.placeholder().equals(forwarding.placeholder()))
        .isPresent();
  }

  /** Returns whether the move will find this key, so that a node may use it in the old store. */
  public boolean isListed(KeyList list, RecordKey key) {
    return list.keys().contains(key.toString());
  }

  /**
   * Returns whether a node may use a version from the old store. The old store's state sets a
   * <em>ceiling</em>, and only versions below it are certain to be lower than all versions in the
   * new store.
   */
  public boolean isBelowCeiling(long version, StoreState oldStore) {
    return version < oldStore.ceiling();
  }

  /** Returns whether the forwarding marks of the old store point to this new store. */
  public boolean isDestination(StoreState oldStore, StoreState newStore) {
    return oldStore.isAbandoned() && oldStore.to().equals(newStore.id());
  }

  /**
   * Returns the offset that is added to the versions of a store. The offset must remain after the
   * move, because a record that is deleted takes its next token from its version.
   */
  public long base(StoreState state) {
    return state.base();
  }

  /**
   * Returns whether a process must read the state of a store again before it creates a record
   * there. A recovery by another namespace can have turned the store back into an empty
   * reservation.
   */
  public boolean mustRecheck(StoreState known) {
    return !known.from().isEmpty();
  }

  /**
   * Returns whether the old store shows that the move has not begun, in which case the new store
   * cannot have lost any of the move's writes.
   */
  public boolean hasNotBegun(StoreState oldStore) {
    return !oldStore.isAbandoned();
  }

  /**
   * Returns a new id for a reservation after a recovery, so that the copy on the previous server is
   * not mistaken for the destination. Every process computes the same id.
   */
  public String idAfterRecovery(StoreState reserved, String namespace, long floor) {
    return Long.toHexString(floor) + Integer.toHexString(namespace.hashCode());
  }
}
