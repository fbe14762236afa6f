package io.primacy.election.spi;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The {@link SharedSessions} of a {@link BlockingBackend}. */
record BlockingSessions(BlockingBackend backend) implements SharedSessions {

  @Override
  public CompletionStage<Map<String, StoredRecord>> after(String node, int limit) {
    return backend.openSessionsAfter(node, limit);
  }

  /*
   * Reads the session again before closing it. The scan in after() can return a version that a
   * database failover loses and then reuses, whereas an ordinary read cannot.
   */
  @Override
  public CompletionStage<Boolean> close(String path, StoredRecord seen, byte[] closed) {
    QueuedWrite write = new QueuedWrite(path, seen.version(), closed, WritePurpose.SWEEP_SESSION);
    return backend
        .readPath(path, path)
        .thenCompose(found ->
            found
                    .filter(current ->
                        current.version() == seen.version()
                            && Arrays.equals(current.value(), seen.value()))
                    .isPresent()
                ? backend.enqueue(path, write).thenCompose(BlockingSessions::isCommitted)
                : completedFuture(false));
  }

  private static CompletionStage<Boolean> isCommitted(WriteOutcome outcome) {
    return switch (outcome) {
      case WriteOutcome.Committed _ -> completedFuture(true);
      case WriteOutcome.Conflict _ -> completedFuture(false);
      case WriteOutcome.Unknown(Throwable cause) -> CompletableFuture.failedFuture(cause);
    };
  }
}
