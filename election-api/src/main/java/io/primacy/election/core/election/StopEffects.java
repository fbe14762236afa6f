package io.primacy.election.core.election;

import io.primacy.election.NotLeadingException;
import java.io.InterruptedIOException;
import java.net.SocketException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;

/**
 * The exceptions that a stop causes in healthy work. Work often reports every exception as its
 * death. If these counted, the interrupt of one thread would let the next leader start beside the
 * other threads.
 */
final class StopEffects {

  private static final List<Class<? extends Exception>> TYPES =
      List.of(
          InterruptedException.class,
          InterruptedIOException.class,
          ClosedChannelException.class,
          SocketException.class, // An interrupt closes the socket of a virtual thread.
          CancellationException.class,
          RejectedExecutionException.class,
          NotLeadingException.class);

  /** Causes can form a cycle. */
  private static final int MAX_CAUSES = 20;

  private StopEffects() {}

  static boolean explain(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(MAX_CAUSES)
        .anyMatch(cause -> TYPES.stream().anyMatch(type -> type.isInstance(cause)));
  }
}
