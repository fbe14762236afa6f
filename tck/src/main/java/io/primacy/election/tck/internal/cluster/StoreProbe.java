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

/** Asks the store outside the rules: whether it works at all, and what it warns about. */
public final class StoreProbe implements AutoCloseable {

  private static final Duration FIRST_ANSWER = Duration.ofSeconds(45);
  private static final Duration BETWEEN_ATTEMPTS = Duration.ofMillis(200);
  private static final int MAX_ERRORS = 3;
  private static final String NODE = "a";
  private static final RecordKey SESSION = new RecordKey("sessions", NODE);

  private final TckCluster cluster;

  public StoreProbe(TckCluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Fails with the store's error, where otherwise every rule would wait for the store in turn.
   *
   * @param mustWrite false while a vendor runs single rules, and may not have written that part
   */
  public void requireAnswer(boolean mustWrite) {
    Client client = open();
    Duration limit = Collections.max(List.of(FIRST_ANSWER, cluster.harness().eventually()));
    retry("read", limit, () -> client.sendRead(SESSION));
    if (mustWrite) {
      retry("write", limit, () -> createSession(client));
    }
  }

  /** The store's warnings, or why it did not give them. */
  public List<String> warnings() {
    try {
      Client client = open();
      Duration limit = cluster.eventually();
      retry("read", limit, () -> client.sendRead(SESSION));
      // A store may inspect the node's session record, for example for its permissions.
      cluster.holdsWithin(limit, createSession(client).toCompletableFuture()::isDone);
      return List.copyOf(retry("call of warnings()", limit, () -> client.backend().warnings(NODE)));
    } catch (RuntimeException e) {
      return List.of("The store's warnings are unknown. " + e.getMessage());
    }
  }

  private Client open() {
    return cluster.disconnectedClient(NODE, cluster.namespace(), cluster.lease());
  }

  private static CompletionStage<WriteOutcome> createSession(Client client) {
    return client
        .sendWrite(SESSION, 0, "probe")
        .thenCompose(
            outcome ->
                outcome instanceof WriteOutcome.Unknown unknown
                    ? CompletableFuture.failedStage(unknown.cause())
                    : CompletableFuture.completedStage(outcome));
  }

  private <T> T retry(String what, Duration limit, Supplier<CompletionStage<T>> call) {
    long end = cluster.nanoTime() + limit.toNanos();
    Set<String> errors = new LinkedHashSet<>(); // A later timeout must not hide the first error.
    Throwable last = null;
    for (long left = limit.toNanos(); left > 0; left = end - cluster.nanoTime()) {
      CompletableFuture<T> answer = call.get().toCompletableFuture();
      if (cluster.holdsWithin(Duration.ofNanos(left), answer::isDone)) {
        try {
          return answer.join();
        } catch (CompletionException e) {
          last = e.getCause();
          if (errors.size() < MAX_ERRORS) {
            errors.add(String.valueOf(last));
          }
        }
        cluster.pass(BETWEEN_ATTEMPTS);
      }
    }
    throw new IllegalStateException(
        "No %s succeeded within %d s: %s"
            .formatted(
                what,
                limit.toSeconds(),
                errors.isEmpty() ? "the call never completed." : String.join("\n", errors)),
        last);
  }

  /* Problems with closing are left to the CLOSE rules. */
  @Override
  public void close() {
    cluster.finish(null);
  }
}
