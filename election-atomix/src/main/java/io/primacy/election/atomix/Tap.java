package io.primacy.election.atomix;

import io.atomix.cluster.MemberId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A hook that lets tests observe, delay or drop a voter's requests and responses. */
interface Tap {

  Tap NONE = new Tap() {};

  /** Intercepts an outgoing request. {@code send} sends it, and fails after the timeout. */
  default <R> CompletableFuture<R> onRequest(
      MemberId recipient,
      String subject,
      Object request,
      Duration timeout,
      Supplier<CompletableFuture<R>> send) {
    return send.get();
  }

  /** Called before a response is sent. */
  default void onResponse(Object request, Object response) {}
}
