package io.primacy.election.core.move;

import io.primacy.election.core.safety.MoveSafety;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The dependencies shared by the classes that move elections between stores.
 *
 * @param calls runs each {@link Call}, a logical read or write, under the configured call timeout
 */
record MoveContext(BackendContext backend, MoveSafety safety, Call.Limit calls) {

  MoveContext(BackendContext backend, MoveSafety safety, EventLoop loop) {
    this(
        backend,
        safety,
        // With trustsBackend = true, a call's first request relies on the backend's own timeout.
        new Call.Limit(
            backend.callTimeout(), backend.environment().time(), loop, /* trustsBackend= */ true));
  }

  /**
   * Returns whether this process is a node, rather than the command-line tool or a supervisor. Only
   * a node may write as a side effect of reading.
   */
  boolean isNode() {
    return !backend.clientOnly();
  }

  /**
   * Runs work on behalf of the whole process, independently of any caller's deadline. The work gets
   * twice the call timeout, because it can take two requests in a row.
   */
  <T> CompletableFuture<T> runSharedCall(Function<Call, CompletableFuture<T>> work) {
    return calls.withTimeoutMultipliedBy(2).call(work);
  }

  EventLoop loop() {
    return calls.loop();
  }

  /** Returns a random id for a store, or for a placeholder that reserves a key in the new store. */
  String newRandomId() {
    return Long.toHexString(backend.environment().nonce());
  }
}
