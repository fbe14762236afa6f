package io.primacy.election.kubernetes;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import io.primacy.election.kubernetes.VersionHistory.Seen;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.EventLoop;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes records. A write is one request with the expected version, which Kubernetes
 * compares: PATCH, because PUT would create a deleted object again.
 *
 * <p>The state belongs to the event loop.
 */
final class Records {

  private final ApiServer api;
  private final EventLoop loop;
  private final String namespace;
  private final Duration lease;
  private final LongSupplier nonce;
  private final VersionHistory history = new VersionHistory();
  private @Nullable CompletableFuture<Answer> namespaceCheck;

  Records(ApiServer api, EventLoop loop, String namespace, Duration lease, LongSupplier nonce) {
    this.api = api;
    this.loop = loop;
    this.namespace = namespace;
    this.lease = lease;
    this.nonce = nonce;
  }

  /** The URL path of all Lease objects. */
  String collection() {
    return "/apis/coordination.k8s.io/v1/namespaces/" + api.access().namespace() + "/leases";
  }

  private String object(String path) {
    return collection() + "/" + LeaseObject.name(path);
  }

  CompletableFuture<Optional<StoredRecord>> read(String path, long deadline) {
    return whenAccepted(
        deadline,
        () ->
            readNow(path, deadline)
                .thenCompose(
                    found ->
                        found.isPresent() || history.knowsAny()
                            ? completedFuture(found)
                            : requireNamespace(deadline).thenApply(unused -> found)));
  }

  /* Kubernetes reports an object in a missing namespace like any missing object. A node has no right
   * to ask for its namespace, and needs none: its Role could not exist without it. */
  private CompletableFuture<?> requireNamespace(long deadline) {
    CompletableFuture<Answer> check = namespaceCheck;
    if (check == null
        || check.isCompletedExceptionally()
        || (check.isDone() && check.join().isMissingNamespace())) {
      check = api.send("GET", "/api/v1/namespaces/" + api.access().namespace(), null, deadline);
      namespaceCheck = check;
    }
    return check.thenAccept(
        answer -> {
          if (answer.isMissingNamespace()) {
            throw answer.failure(api.access());
          }
        });
  }

  /* Without a resourceVersion, the answer contains everything that was committed before. */
  private CompletableFuture<Optional<StoredRecord>> readNow(String path, long deadline) {
    long least = history.least(path);
    return api.send("GET", object(path), null, deadline)
        .thenApply(
            answer ->
                switch (answer.kind(false)) {
                  case DONE -> Optional.of(record(path, answer.body(), least));
                  case MISSING -> Optional.empty();
                  default -> throw answer.failure(api.access());
                });
  }

  private StoredRecord record(String path, JsonNode object, long least) {
    Seen now = seen(object);
    history.read(path, now, least);
    requireAccepted();
    return new StoredRecord(now.version(), LeaseObject.value(object));
  }

  private static Seen seen(JsonNode object) {
    return new Seen(LeaseObject.resourceVersion(object), LeaseObject.added(object));
  }

  CompletableFuture<WriteOutcome> write(
      String path, long expectedVersion, byte[] value, long deadline) {
    return whenAccepted(
        deadline,
        () -> {
          if (expectedVersion == 0) {
            return create(path, value, deadline);
          }
          return history.knows(path)
              ? replace(path, expectedVersion, value, deadline)
              : readNow(path, deadline)
                  .thenCompose(current -> replace(path, expectedVersion, value, deadline));
        });
  }

  private CompletableFuture<WriteOutcome> create(String path, byte[] value, long deadline) {
    return added(deadline)
        .thenCompose(
            added -> {
              byte[] body = LeaseObject.created(namespace, path, value, added, nonce.getAsLong());
              return write("POST", collection(), body, path, deadline);
            });
  }

  private CompletableFuture<WriteOutcome> replace(
      String path, long expectedVersion, byte[] value, long deadline) {
    long resourceVersion = history.resourceVersion(path, expectedVersion);
    if (resourceVersion <= 0) { // From before the cluster was restored.
      return readNow(path, deadline).thenApply(WriteOutcome.Conflict::new);
    }
    byte[] body = LeaseObject.replaced(namespace, path, value, resourceVersion, nonce.getAsLong());
    return write("PATCH", object(path), body, path, deadline);
  }

  private CompletableFuture<WriteOutcome> write(
      String method, String url, byte[] body, String path, long deadline) {
    long before = history.latest();
    return api.send(method, url, body, deadline)
        .thenCompose(
            answer ->
                switch (answer.kind(method.equals("POST"))) {
                  case DONE -> {
                    Seen now = seen(answer.body());
                    history.committed(path, now, before);
                    requireAccepted();
                    yield completedFuture(new WriteOutcome.Committed(now.version()));
                  }
                  case MISSING -> completedFuture(new WriteOutcome.Conflict(Optional.empty()));
                  case CONFLICT -> readNow(path, deadline).thenApply(WriteOutcome.Conflict::new);
                  default -> throw answer.failure(api.access());
                });
  }

  /* ---- Restored clusters ---- */

  /** The cluster had reached a version when a request was answered, which began at another one. */
  void reached(long resourceVersion, long before) {
    history.reached(resourceVersion, before);
  }

  /** See {@link VersionHistory#era}. */
  int era() {
    return history.era();
  }

  /** See {@link VersionHistory#latest}. */
  long latest() {
    return history.latest();
  }

  private <T> CompletableFuture<T> whenAccepted(
      long deadline, Supplier<CompletableFuture<T>> request) {
    return completedFuture(history)
        .thenComposeAsync(
            unused -> {
              if (!history.isRestored()) {
                return request.get();
              }
              return added(deadline)
                  .thenCompose(
                      added -> {
                        history.accept(added);
                        requireAccepted();
                        return request.get();
                      });
            },
            loop);
  }

  private void requireAccepted() {
    if (history.isRestored()) {
      throw history.refusal(namespace, api.access(), lease);
    }
  }

  /* What an administrator has added to the versions of new records. The object is created, so that
   * he only has to annotate it. */
  private CompletableFuture<Long> added(long deadline) {
    return api.send("GET", object(namespace), null, deadline)
        .thenCompose(
            answer ->
                switch (answer.kind(false)) {
                  case DONE -> completedFuture(LeaseObject.added(answer.body()));
                  case MISSING ->
                      api.send("POST", collection(), LeaseObject.history(namespace), deadline)
                          .thenApply(
                              created ->
                                  switch (created.kind(true)) {
                                    case DONE, CONFLICT -> 0L;
                                    default -> throw created.failure(api.access());
                                  });
                  default -> throw answer.failure(api.access());
                });
  }
}
