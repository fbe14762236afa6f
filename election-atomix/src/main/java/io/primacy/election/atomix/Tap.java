package io.primacy.election.atomix;

import io.atomix.cluster.MemberId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A hook that lets tests observe, delay or drop a voter's requests and responses. */
interface Tap {

  Tap NONE = new Tap() {};

  /** Intercepts an outgoing request. {@code send} sends it, and fails after the timeout. */
  default <R> CompletableFuture<R> asking(
      MemberId whom,
      String subject,
      Object request,
      Duration limit,
      Supplier<CompletableFuture<R>> send) {
    return send.get();
  }

  /** Called before a response is sent. */
  default void answering(Object request, Object answer) {}
}
