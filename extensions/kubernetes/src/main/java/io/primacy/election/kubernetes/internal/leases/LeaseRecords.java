package io.primacy.election.kubernetes.internal.leases;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.primacy.election.kubernetes.internal.client.Answer;
import io.primacy.election.kubernetes.internal.client.ApiServer;
import io.primacy.election.kubernetes.internal.leases.VersionHistory.Seen;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.TimeSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Reads and writes records in Lease objects. A write is one request with the expected
 * resourceVersion, which Kubernetes checks. The request is a PATCH, because a PUT would recreate a
 * deleted object.
 *
 * <p>A record's version must never fall, or a fencing token could repeat. The resourceVersion alone
 * cannot promise that, because it goes backwards when etcd is restored from a backup. So a version
 * is the resourceVersion plus an <em>offset</em>, which never decreases (see {@link
 * VersionHistory}).
 *
 * <p>For example, with an offset of 18,000,000,000,000, a Lease with the resourceVersion 4,711 is
 * read as version 18,000,000,004,711. A write that expects this version sends the resourceVersion
 * 4,711. If a later read of that Lease returns 4,000, etcd has been restored. All calls are then
 * refused until {@link KubernetesRecovery} has raised all versions. They are also refused while the
 * marker shows that another process has begun a recovery.
 *
 * <p>Terms:
 *
 * <ul>
 *   <li>The <em>marker</em> is the Lease that holds the progress of a recovery ({@link
 *       RecoveryMarker}).
 *   <li>The <em>floor</em> is the version above which the last recovery has raised all records.
 *   <li>The <em>era</em> is a counter that increases with each recovery. The resourceVersions of
 *       different eras cannot be compared.
 *   <li>To <em>publish</em> the offset is to write it to the {@link OffsetLease}, where other
 *       processes read it.
 * </ul>
 *
 * <p>The state is confined to the event loop.
 */
public final class LeaseRecords {

  private final ApiServer api;
  private final EventLoop loop;
  private final String namespace;
  private final TimeSource time;
  private final LongSupplier nonce;
  private final VersionHistory history = new VersionHistory();
  private final MarkerFreshness freshness;
  private final OffsetLease offsetLease;
  // Set when the marker shows a recovery in progress. Only onInspected() clears it.
  private volatile boolean isRecovering;
  // The latest request of each kind, which concurrent calls share. A completed request serves later
  // calls too if it succeeded, except for the read of the marker.
  private @Nullable CompletableFuture<Void> markerRead;
  private @Nullable CompletableFuture<Answer> namespaceCheck;
  private @Nullable CompletableFuture<Void> offsetRead;
  private @Nullable CompletableFuture<Void> offsetPublished;

  public LeaseRecords(ApiServer api, EventLoop loop, BackendContext context) {
    this.api = api;
    this.loop = loop;
    this.namespace = context.namespace();
    this.time = context.environment().time();
    this.nonce = context.environment()::nonce;
    this.freshness = new MarkerFreshness(context.lease().dividedBy(2));
    this.offsetLease = new OffsetLease(api, this::collectionUrl, namespace);
  }

  /** Returns the URL path of all Lease objects. */
  public String collectionUrl() {
    return "/apis/coordination.k8s.io/v1/namespaces/" + api.access().namespace() + "/leases";
  }

  /** Returns the URL path of a record. */
  String objectUrl(String path) {
    return collectionUrl() + "/" + LeaseObject.name(path);
  }

  public CompletableFuture<Optional<StoredRecord>> read(String path, long deadline) {
    return runUnlessRecoveryNeeded(
        deadline,
        () ->
            fetch(path, deadline)
                .thenCompose(found ->
                    found.isPresent() || history.knowsAny()
                        ? completedFuture(found)
                        : requireNamespace(deadline).thenApply(exists -> found)));
  }

  /*
   * Checks that the Kubernetes namespace exists, because Kubernetes reports an object in a missing
   * namespace like any other missing object. A node may lack the permission to read its namespace.
   * Such a refusal passes the check, because the node's Role could not exist without the namespace.
   */
  private CompletableFuture<?> requireNamespace(long deadline) {
    CompletableFuture<Answer> check = namespaceCheck;
    if (check == null
        || check.isCompletedExceptionally()
        || (check.isDone() && check.join().isMissingNamespace())) {
      check =
          api.send(
              "GET", "/api/v1/namespaces/" + api.access().namespace(), /* body= */ null, deadline);
      namespaceCheck = check;
    }
    return check.thenAccept(answer -> {
      if (answer.isMissingNamespace()) {
        throw answer.toException(api.access());
      }
    });
  }

  /* The GET names no resourceVersion, so its response reflects every write committed before it. */
  private CompletableFuture<Optional<StoredRecord>> fetch(String path, long deadline) {
    long minResourceVersion = history.minResourceVersion(path);
    int era = history.era();
    return api.send("GET", objectUrl(path), /* body= */ null, deadline)
        .thenCompose(answer ->
            switch (answer.classify(/* isCreation= */ false)) {
              case DONE ->
                  whenOffsetIsKnown(deadline)
                      .thenApply(known ->
                          Optional.of(toRecord(path, answer.body(), minResourceVersion, era)));
              case MISSING -> completedFuture(Optional.<StoredRecord>empty());
              default -> throw answer.toException(api.access());
            });
  }

  private StoredRecord toRecord(String path, JsonNode object, long minResourceVersion, int era) {
    requireEra(era);
    long version = history.onRead(path, seen(object), minResourceVersion);
    requireNoRecoveryNeeded();
    return new StoredRecord(version, LeaseObject.value(object));
  }

  private static Seen seen(JsonNode object) {
    return new Seen(LeaseObject.resourceVersion(object), LeaseObject.offset(object));
  }

  public CompletableFuture<WriteOutcome> write(
      String path, long expectedVersion, byte[] value, long deadline) {
    return runUnlessRecoveryNeeded(
        deadline,
        () -> {
          if (expectedVersion == 0) {
            return create(path, value, deadline);
          }
          // Read an unknown record first, because its annotation can raise the offset.
          CompletableFuture<?> known =
              history.knows(path) ? completedFuture(path) : fetch(path, deadline);
          return known
              .thenCompose(current -> whenOffsetIsPublished(deadline))
              .thenCompose(published -> replace(path, expectedVersion, value, deadline));
        });
  }

  private CompletableFuture<WriteOutcome> create(String path, byte[] value, long deadline) {
    // Publish the offset every time, because a missing record can mean that all Leases were
    // deleted.
    return publishOffset(deadline)
        .thenCompose(published -> {
          byte[] body =
              LeaseObject.createBody(namespace, path, value, history.offset(), nonce.getAsLong());
          return sendWrite("POST", collectionUrl(), body, path, deadline);
        });
  }

  private CompletableFuture<WriteOutcome> replace(
      String path, long expectedVersion, byte[] value, long deadline) {
    long currentOffset = history.offset();
    long resourceVersion = expectedVersion - currentOffset;
    if (resourceVersion <= 0) { // The expected version predates the current offset.
      return fetch(path, deadline).thenApply(WriteOutcome.Conflict::new);
    }
    byte[] body =
        LeaseObject.replaceBody(
            namespace, path, value, currentOffset, resourceVersion, nonce.getAsLong());
    return sendWrite("PATCH", objectUrl(path), body, path, deadline);
  }

  private CompletableFuture<WriteOutcome> sendWrite(
      String method, String url, byte[] body, String path, long deadline) {
    long latestBeforeWrite = history.latestResourceVersion();
    int era = history.era();
    long sentAt = time.nanoTime();
    return api.send(method, url, body, deadline)
        .thenCompose(answer ->
            switch (answer.classify(/* isCreation= */ method.equals("POST"))) {
              case DONE -> {
                requireEra(era);
                Seen seen = seen(answer.body());
                long version = history.onCommitted(path, seen, latestBeforeWrite);
                freshness.onWrite(seen.resourceVersion(), sentAt);
                requireNoRecoveryNeeded();
                yield completedFuture(new WriteOutcome.Committed(version));
              }
              case MISSING -> completedFuture(new WriteOutcome.Conflict(Optional.empty()));
              case CONFLICT -> fetch(path, deadline).thenApply(WriteOutcome.Conflict::new);
              default -> throw answer.toException(api.access());
            });
  }

  /* ---- The offset ---- */

  /** See {@link VersionHistory#offset}. Can be called on any thread. */
  long offset() {
    return history.offset();
  }

  private CompletableFuture<Void> whenOffsetIsKnown(long deadline) {
    if (offsetRead == null || offsetRead.isCompletedExceptionally()) {
      offsetRead = offsetLease.read(deadline).thenAccept(history::raiseOffset);
    }
    return offsetRead;
  }

  /*
   * Publishes the offset before the first write. Otherwise a process that knows only a lower offset
   * could recreate a record with that one.
   */
  private CompletableFuture<Void> whenOffsetIsPublished(long deadline) {
    if (offsetPublished == null || offsetPublished.isCompletedExceptionally()) {
      offsetPublished = publishOffset(deadline);
    }
    return offsetPublished;
  }

  private CompletableFuture<Void> publishOffset(long deadline) {
    return offsetLease
        .publish(history.offset(), deadline)
        .thenAccept(offset -> {
          history.raiseOffset(offset);
          offsetRead = completedFuture(null);
          offsetPublished = offsetRead;
        });
  }

  /* ---- Restored clusters ---- */

  /** See {@link VersionHistory#onListed}. */
  void onListed(long resourceVersion) {
    history.onListed(resourceVersion);
  }

  /** See {@link VersionHistory#era}. */
  int era() {
    return history.era();
  }

  /** See {@link VersionHistory#latestResourceVersion}. */
  public long latestResourceVersion() {
    return history.latestResourceVersion();
  }

  /** See {@link VersionHistory#highestVersion}. */
  long highestVersion() {
    return history.highestVersion();
  }

  OffsetLease offsetLease() {
    return offsetLease;
  }

  MarkerFreshness markerFreshness() {
    return freshness;
  }

  String markerUrl() {
    return collectionUrl() + "/" + LeaseObject.markerName(namespace);
  }

  /**
   * Returns why calls are refused until a recovery has ended; empty if they are allowed. Can be
   * called on any thread.
   */
  Optional<String> recoveryReason() {
    return history
        .restoreEvidence()
        .or(() -> isRecovering ? Optional.of("a recovery has begun") : Optional.empty());
  }

  /** Applies the result of a recovery's inspection. */
  void onInspected(InspectedLeases leases) {
    isRecovering = leases.marker().progress().isPresent();
    freshness.invalidate();
    if (!isRecovering) {
      applyFloor(leases.marker().floor());
    }
  }

  /* If the floor begins a new era, makes the next calls read and publish the offset again. */
  private void applyFloor(long floor) {
    if (history.applyFloor(floor)) {
      offsetRead = null;
      offsetPublished = null;
      offsetLease.forgetUid();
    }
  }

  /*
   * Runs a request on the event loop, unless a recovery is needed. First rereads the marker if it
   * may have changed, or was last known to be unchanged half a lease ago.
   */
  private <T> CompletableFuture<T> runUnlessRecoveryNeeded(
      long deadline, Supplier<CompletableFuture<T>> request) {
    return completedFuture(history)
        .thenComposeAsync(
            sameHistory -> {
              requireNoRecoveryNeeded();
              return freshness.isFresh(time.nanoTime())
                  ? request.get()
                  : readMarker(deadline).thenCompose(unmarked -> request.get());
            },
            loop);
  }

  private CompletableFuture<Void> readMarker(long deadline) {
    if (markerRead == null || markerRead.isDone()) {
      Runnable markFresh = freshness.beginRead(time.nanoTime());
      markerRead =
          api.send("GET", markerUrl(), /* body= */ null, deadline)
              .thenAccept(answer -> {
                RecoveryMarker marker = RecoveryMarker.of(answer, api.access());
                if (marker.progress().isPresent()) {
                  isRecovering = true;
                }
                requireNoRecoveryNeeded();
                applyFloor(marker.floor()); // This process may have missed an entire recovery.
                markFresh.run();
              });
    }
    return markerRead;
  }

  private void requireNoRecoveryNeeded() {
    Optional<String> cause = recoveryReason();
    if (cause.isPresent()) {
      throw BackendException.refused(
          "Kubernetes must be recovered, because "
              + cause.get()
              + ". 'primacy status' shows what the recovery waits for.");
    }
  }

  /*
   * Fails a request that spans a recovery. A resourceVersion from before a recovery must not be
   * combined with the offset from after it.
   */
  private void requireEra(int era) {
    if (era != history.era()) {
      throw new BackendException("Kubernetes was recovered during the request. Try again.");
    }
  }
}
