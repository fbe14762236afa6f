package io.primacy.election.internal;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Marks a read that was caused only by a hint. A backend may answer such a read from the
 * notification that produced the hint, without a request to the store. A stale result is harmless
 * in this case, because a later change causes another hint and another read. Any other reader would
 * miss that change.
 *
 * <p>The mark is thread-local, so it passes through wrappers and needs no method in the SPI. If the
 * mark gets lost, the read is only slower.
 */
public final class HintedRead {

  private static final ThreadLocal<@Nullable RecordKey> CURRENT = new ThreadLocal<>();

  private HintedRead() {}

  /** Calls {@code read} with the mark set for the given record. */
  public static <T> T runMarked(RecordKey key, Supplier<T> read) {
    CURRENT.set(key);
    try {
      return read.get();
    } finally {
      CURRENT.set(null);
    }
  }

  /** Returns whether this thread is reading the record only to follow up a hint. */
  public static boolean isMarked(RecordKey key) {
    return key.equals(CURRENT.get());
  }
}
