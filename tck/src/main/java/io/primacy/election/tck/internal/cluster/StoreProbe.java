package io.primacy.election.tck.internal.cluster;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Checks that the store works before the kit's rules run, and collects its warnings afterwards. */
public final class StoreProbe implements AutoCloseable {

  private static final Duration FIRST_RESPONSE_TIMEOUT = Duration.ofSeconds(45);
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);
  private static final int MAX_ERRORS = 3;
  private static final String NODE = "a";
  private static final RecordKey SESSION = new RecordKey("sessions", NODE);

  private final TckCluster cluster;

  public StoreProbe(TckCluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Fails with the store's error unless the store responds. Without this check, every rule would
   * time out in turn. The timeout is not extended on a busy machine.
   *
   * @param mustWrite whether a write must succeed too; false if only some rules are selected,
   *     because the vendor may not have implemented writes yet
   */
  public void requireResponse(boolean mustWrite) {
    Client client = open();
    Duration timeout =
        Collections.max(List.of(FIRST_RESPONSE_TIMEOUT, cluster.harness().eventually()));
    retry("read", timeout, () -> client.sendRead(SESSION));
    if (mustWrite) {
      retry("write", timeout, () -> createSession(client));
    }
  }

  /** Returns the store's warnings, or a single message that explains why they are unavailable. */
  public List<String> warnings() {
    try {
      Client client = open();
      Duration timeout = cluster.eventTimeout();
      retry("read", timeout, () -> client.sendRead(SESSION));
      // The session record is created first, because a store may inspect it, for example its
      // permissions.
      cluster.pollUntil(timeout, createSession(client).toCompletableFuture()::isDone);
      return List.copyOf(
          retry("call of warnings()", timeout, () -> client.backend().warnings(NODE)));
    } catch (RuntimeException e) {
      return List.of("The store's warnings are unknown. " + e.getMessage());
    }
  }

  private Client open() {
    return cluster.clientWithoutWaiting(NODE, cluster.namespace(), cluster.lease());
  }

  private static CompletionStage<WriteOutcome> createSession(Client client) {
    return client
        .sendWrite(SESSION, 0, "probe")
        .thenCompose(outcome ->
            outcome instanceof WriteOutcome.Unknown unknown
                ? CompletableFuture.failedStage(unknown.cause())
                : CompletableFuture.completedStage(outcome));
  }

  private <T> T retry(String operation, Duration timeout, Supplier<CompletionStage<T>> call) {
    long deadline = cluster.nanoTime() + timeout.toNanos();
    // Several errors are kept, so that a later timeout does not hide the first one.
    Set<String> errors = new LinkedHashSet<>();
    Throwable lastFailure = null;
    for (long remainingNanos = timeout.toNanos();
        remainingNanos > 0;
        remainingNanos = deadline - cluster.nanoTime()) {
      CompletableFuture<T> response = call.get().toCompletableFuture();
      if (cluster.pollUntil(Duration.ofNanos(remainingNanos), response::isDone)) {
        try {
          return response.join();
        } catch (CompletionException e) {
          lastFailure = e.getCause();
          if (errors.size() < MAX_ERRORS) {
            errors.add(String.valueOf(lastFailure));
          }
        }
        cluster.sleep(RETRY_DELAY);
      }
    }
    throw new IllegalStateException(
        "No %s succeeded within %d s: %s"
            .formatted(
                operation,
                timeout.toSeconds(),
                errors.isEmpty() ? "the call never completed." : String.join("\n", errors)),
        lastFailure);
  }

  /* Problems with closing are left to the CLOSE rules. */
  @Override
  public void close() {
    cluster.finish(null);
  }
}
