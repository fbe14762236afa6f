package io.primacy.election.atomix;

import io.atomix.core.map.AtomicMapEvent;
import io.atomix.utils.serializer.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes each change of the map once for all client sessions.
 *
 * <p>A voter keeps an event until the client's next keep-alive confirms it, or the session expires.
 * Atomix would keep both the old and the new value, separately for each session. A burst of large
 * writes would then exhaust the heap of every voter, and do so again at each start, which replays
 * the log.
 *
 * <p>Only the thread that applies the log encodes events, for one session after the other.
 */
final class SharedEvents implements Serializer {

  private final Serializer delegate;
  private @Nullable AtomicMapEvent<?, ?> lastEvent;
  private byte[] lastEncoded = {};

  SharedEvents(Serializer delegate) {
    this.delegate = delegate;
  }

  /* Atomix encodes an event as the arguments of a call of the client's listener. */
  @Override
  public <T> byte[] encode(T object) {
    return object instanceof Object[] arguments
            && arguments.length == 1
            && arguments[0] instanceof AtomicMapEvent<?, ?> event
        ? encodeOnce(event)
        : delegate.encode(object);
  }

  @SuppressWarnings("ReferenceEquality") // All sessions get the same instance.
  private byte[] encodeOnce(AtomicMapEvent<?, ?> event) {
    if (event != lastEvent) {
      // No release reads the old value.
      Object change = new AtomicMapEvent<>(event.type(), event.key(), event.newValue(), null);
      lastEncoded = delegate.encode(new Object[] {change});
      lastEvent = event;
    }
    return lastEncoded;
  }

  @Override
  @SuppressWarnings("TypeParameterUnusedInFormals") // Atomix's signature.
  public <T> T decode(byte[] bytes) {
    return delegate.decode(bytes);
  }
}
