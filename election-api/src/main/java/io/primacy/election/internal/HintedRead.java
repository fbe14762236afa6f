package io.primacy.election.internal;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells a store that a read only follows up a hint, so that the notification behind the hint may
 * answer it. That is harmless there, because a later change causes another hint. A caller who asks
 * for the record would miss that change.
 *
 * <p>The mark belongs to the thread, so it passes through wrappers and needs no method in the SPI.
 * If it gets lost, the read is only slower.
 */
public final class HintedRead {

  private static final ThreadLocal<@Nullable RecordKey> CURRENT = new ThreadLocal<>();

  private HintedRead() {}

  public static <T> T during(RecordKey key, Supplier<T> read) {
    CURRENT.set(key);
    try {
      return read.get();
    } finally {
      CURRENT.set(null);
    }
  }

  /** Whether this thread is reading the record only to follow up a hint. */
  public static boolean isOf(RecordKey key) {
    return key.equals(CURRENT.get());
  }
}
