package io.primacy.election.internal.stores;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.util.function.Supplier;

/**
 * Marks a read that was caused only by a hint. A backend may answer such a read from the
 * notification that produced the hint, without a request to the store. A stale result is harmless
 * in this case, because a later change causes another hint and another read. Any other reader would
 * miss that change.
 *
 * <p>The mark is a scoped value, so it passes through wrappers and needs no method in the SPI. If
 * the mark gets lost, the read is only slower.
 */
public final class HintedRead {

  private static final ScopedValue<RecordKey> CURRENT = ScopedValue.newInstance();

  private HintedRead() {}

  /** Calls {@code read} with the mark set for the given record. */
  public static <T> T runMarked(RecordKey key, Supplier<T> read) {
    return ScopedValue.where(CURRENT, key).call(read::get);
  }

  /** Returns whether this thread is reading the record only to follow up a hint. */
  public static boolean isMarked(RecordKey key) {
    return CURRENT.isBound() && key.equals(CURRENT.get());
  }
}
