package io.primacy.election.core.move;

import io.primacy.election.core.safety.MoveSafety;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * What all parts of this package share.
 *
 * @param limit of one call
 */
record MoveContext(BackendContext backend, MoveSafety safety, Call.Limit limit) {

  MoveContext(BackendContext backend, MoveSafety safety, EventLoop loop) {
    this(
        backend,
        safety,
        new Call.Limit(backend.callTimeout(), backend.environment().time(), loop, true));
  }

  /** False for a command or a supervisor, which changes nothing as long as it only reads. */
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
