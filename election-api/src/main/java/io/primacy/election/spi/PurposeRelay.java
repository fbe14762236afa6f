package io.primacy.election.spi;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries the purpose of a write through a backend that wraps a {@link BlockingBackend} and
 * forwards only the overload of {@code write} that has no purpose. The purpose travels in a
 * thread-local. Without this, such a backend would silently lose the priority of renewals.
 */
final class PurposeRelay {

  private record Relayed(RecordKey key, WritePurpose purpose) {}

  private static final ThreadLocal<@Nullable Relayed> CURRENT = new ThreadLocal<>();

  private PurposeRelay() {}

  static <T> T callWithPurpose(RecordKey key, WritePurpose purpose, Supplier<T> write) {
    Relayed outer = CURRENT.get();
    CURRENT.set(new Relayed(key, purpose));
    try {
      return write.get();
    } finally {
      CURRENT.set(outer);
    }
  }

  /** Returns the purpose for which the calling thread is writing this record. */
  static WritePurpose currentPurpose(RecordKey key) {
    Relayed current = CURRENT.get();
    return current != null && current.key.equals(key) ? current.purpose : WritePurpose.OTHER;
  }
}
