package io.primacy.election.kubernetes.internal.leases;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.primacy.election.kubernetes.internal.client.ApiServer;
import io.primacy.election.spi.BackendException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/**
 * Reads and writes the Lease that holds a Primacy namespace's version offset, which {@link
 * VersionHistory} adds to each resourceVersion.
 *
 * <p>The offset is at least a value derived from the time at which the API server created this
 * Lease. No client can set that time, so deleting the Lease, or recreating it from a backup, cannot
 * lower the offset. Nodes also <i>publish</i> the offset in the Lease's annotation, so that it
 * stays raised after a recovery, and reaches a Lease that was recreated with a lower one.
 */
final class OffsetLease {

  /*
   * Enough attempts to create the Lease, to raise its offset, and to lose both races against other
   * nodes.
   */
  private static final int MAX_ATTEMPTS = 4;

  private final ApiServer api;
  private final Supplier<String> collection;
  private final String namespace;
  private Optional<String> firstUid = Optional.empty(); // Confined to the event loop.

  OffsetLease(ApiServer api, Supplier<String> collection, String namespace) {
    this.api = api;
    this.collection = collection;
    this.namespace = namespace;
  }

  /** Reads the offset, which is 0 if the Lease is missing. Needs no permission to write. */
  CompletableFuture<Long> read(long deadline) {
    return get(deadline)
        .thenApply(found -> rememberFirstUid(found).map(OffsetLease::offset).orElse(0L));
  }

  /**
   * Returns the Lease, whose UID identifies the cluster in a recovery. A missing one is created
   * without an offset, if this process has the permission.
   */
  CompletableFuture<Optional<JsonNode>> findOrCreate(long deadline) {
    return get(deadline)
        .thenCompose(found ->
            found.isPresent()
                ? completedFuture(found)
                : create(0, deadline).exceptionallyCompose(_ -> get(deadline)));
  }

  /** Returns the UID of the Lease from which this process first took the offset. */
  Optional<String> firstUid() {
    return firstUid;
  }

  void forgetUid() {
    firstUid = Optional.empty();
  }

  private Optional<JsonNode> rememberFirstUid(Optional<JsonNode> found) {
    firstUid = firstUid.or(() -> found.map(LeaseObject::uid));
    return found;
  }

  /**
   * Returns the offset, after making sure that the annotation contains it.
   *
   * @param knownOffset the highest offset that this process has seen
   */
  CompletableFuture<Long> publish(long knownOffset, long deadline) {
    return get(deadline).thenCompose(found -> publish(found, knownOffset, MAX_ATTEMPTS, deadline));
  }

  private CompletableFuture<Long> publish(
      Optional<JsonNode> found, long knownOffset, int attemptsLeft, long deadline) {
    long wanted =
        Math.max(knownOffset, rememberFirstUid(found).map(OffsetLease::offset).orElse(0L));
    if (found.isPresent() && LeaseObject.offset(found.get()) == wanted) {
      return completedFuture(wanted);
    }
    if (attemptsLeft == 0) {
      throw new BackendException(
          "Something keeps deleting the Lease "
              + LeaseObject.name(namespace)
              + " or resetting its annotation "
              + LeaseObject.OFFSET_ANNOTATION
              + ". Exclude Primacy's Lease objects from tools that synchronize the namespace.");
    }
    return (found.isEmpty() ? create(wanted, deadline) : raise(found.get(), wanted, deadline))
        .thenCompose(next -> publish(next, wanted, attemptsLeft - 1, deadline));
  }

  static long offset(JsonNode lease) {
    return Math.max(
        LeaseObject.offset(lease), VersionHistory.offsetAt(LeaseObject.createdAt(lease)));
  }

  private CompletableFuture<Optional<JsonNode>> get(long deadline) {
    return api.send("GET", url(), null, deadline)
        .thenApply(answer ->
            switch (answer.classify(/* isCreation= */ false)) {
              case DONE -> Optional.of(answer.body());
              case MISSING -> Optional.empty();
              default -> throw answer.toException(api.access());
            });
  }

  private CompletableFuture<Optional<JsonNode>> create(long offset, long deadline) {
    return write(
        "POST", collection.get(), LeaseObject.createOffsetLeaseBody(namespace, offset), deadline);
  }

  /*
   * The write is conditional on the Lease's version, so that a higher offset set by a
   * recovery is not overwritten.
   */
  private CompletableFuture<Optional<JsonNode>> raise(JsonNode lease, long offset, long deadline) {
    byte[] body = LeaseObject.raiseOffsetLeaseBody(offset, LeaseObject.resourceVersion(lease));
    return write("PATCH", url(), body, deadline);
  }

  /*
   * Returns the Lease as it is afterwards, even if another writer won the race.
   */
  private CompletableFuture<Optional<JsonNode>> write(
      String method, String url, byte[] body, long deadline) {
    return api.send(method, url, body, deadline)
        .thenCompose(answer ->
            switch (answer.classify(method.equals("POST"))) {
              case DONE -> completedFuture(Optional.of(answer.body()));
              case MISSING, CONFLICT -> get(deadline);
              default -> throw answer.toException(api.access());
            });
  }

  private String url() {
    return collection.get() + "/" + LeaseObject.name(namespace);
  }
}
