package io.primacy.election.atomix;

import io.atomix.cluster.MemberId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Lets a test observe, delay and lose a voter's requests and their answers. */
interface Tap {

  Tap NONE = new Tap() {};

  /** Called for each request. {@code send} sends it, and fails once the limit is over. */
  default <R> CompletableFuture<R> asking(
      MemberId whom,
      String subject,
      Object request,
      Duration limit,
      Supplier<CompletableFuture<R>> send) {
    return send.get();
  }

  /** Called before an answer is sent. */
  default void answering(Object request, Object answer) {}
}
