package io.primacy.election.core.move;

import io.primacy.election.core.safety.MoveSafety;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The dependencies shared by the classes that move elections between stores.
 *
 * @param limit the timeout of one {@link Call}
 */
record MoveContext(BackendContext backend, MoveSafety safety, Call.Limit limit) {

  MoveContext(BackendContext backend, MoveSafety safety, EventLoop loop) {
    this(
        backend,
        safety,
        new Call.Limit(backend.callTimeout(), backend.environment().time(), loop, true));
  }

  /** Returns false in a command or a supervisor, whose reads must not cause any writes. */
  boolean isNode() {
    return !backend.clientOnly();
  }

  /** Runs a request or two that no single caller waits for. */
  <T> CompletableFuture<T> inBackground(Function<Call, CompletableFuture<T>> work) {
    return limit.times(2).call(work);
  }

  EventLoop loop() {
    return limit.loop();
  }

  String newId() {
    return Long.toHexString(backend.environment().nonce());
  }
}
