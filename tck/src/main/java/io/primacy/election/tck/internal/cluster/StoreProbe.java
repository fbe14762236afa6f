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
   * Fails with the store's error unless the store responds. Without this check, every rule would
   * time out in turn.
   *
   * @param mustWrite whether a write must succeed too; false if only some rules are selected,
   *     because the vendor may not have implemented writes yet
   */
  public void requireAnswer(boolean mustWrite) {
    Client client = open();
    Duration limit = Collections.max(List.of(FIRST_ANSWER, cluster.harness().eventually()));
    retry("read", limit, () -> client.sendRead(SESSION));
    if (mustWrite) {
      retry("write", limit, () -> createSession(client));
    }
  }

  /** Returns the store's warnings, or a single message that explains why they are unavailable. */
  public List<String> warnings() {
    try {
      Client client = open();
      Duration limit = cluster.eventually();
      retry("read", limit, () -> client.sendRead(SESSION));
      // The session record is created first, because a store may inspect it, for example its
      // permissions.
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
    // Several errors are kept, so that a later timeout does not hide the first one.
    Set<String> errors = new LinkedHashSet<>();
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
