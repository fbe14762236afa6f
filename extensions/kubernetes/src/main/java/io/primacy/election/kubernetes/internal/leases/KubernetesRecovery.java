package io.primacy.election.kubernetes.internal.leases;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.primacy.election.kubernetes.internal.client.Answer;
import io.primacy.election.kubernetes.internal.client.ApiServer;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.StoreRecovery;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import tools.jackson.databind.JsonNode;

/**
 * Recovers one Primacy namespace after etcd was restored from a backup, so that no fencing token is
 * granted twice. The election core drives the steps; see {@link StoreRecovery}.
 *
 * <p>A recovery raises every record's version above a <i>floor</i>, a number higher than all lost
 * versions. A version is the resourceVersion plus an offset, so this class increases that offset.
 * Besides the records, it writes two Kubernetes Lease objects: the {@link OffsetLease} holds the
 * offset, and the {@link RecoveryMarker} holds the recovery's progress.
 *
 * <p>A node's Role has all the permissions needed. All responses are handled on the event loop.
 */
public final class KubernetesRecovery implements StoreRecovery {

  private static final int RECORDS_PER_STEP = 32;
  private static final String UNKNOWN_CLUSTER = "an unknown cluster";

  private final ApiServer api;
  private final LeaseRecords records;
  private final BackendContext context;
  private final String namespace;
  private final OffsetLease offsetLease;

  public KubernetesRecovery(ApiServer api, LeaseRecords records, BackendContext context) {
    this.api = api;
    this.records = records;
    this.context = context;
    this.namespace = context.namespace();
    this.offsetLease = records.offsetLease();
  }

  @Override
  public Policy policy() {
    return context.settings().get(Policy.SETTING);
  }

  @Override
  public boolean isNeeded() {
    return records.recoveryReason().isPresent();
  }

  @Override
  public void release() {} // A recovery has no connections of its own.

  @Override
  public CompletionStage<Inspection> inspect() {
    return api.send("GET", records.markerUrl(), null, deadline())
        .thenCompose(answer -> {
          RecoveryMarker marker = RecoveryMarker.of(answer, api.access());
          return offsetLease
              .findOrCreate(deadline())
              .thenCompose(offsetObject -> list(marker, offsetObject))
              .thenApply(leases -> new Steps(leases, findings(leases, serverTime(answer))));
        });
  }

  private CompletableFuture<InspectedLeases> list(
      RecoveryMarker marker, Optional<JsonNode> offsetObject) {
    Map<String, JsonNode> objects = new HashMap<>();
    return new LeaseListing(api, records.collectionUrl(), Integer.MAX_VALUE, deadline())
        .forEachRecord(namespace, object -> objects.put(LeaseObject.path(object), object))
        .thenApply(version -> new InspectedLeases(marker, offsetObject, objects, version));
  }

  /*
   * Returns the server's time, from which the floor is derived. Rounds up, because the Date header
   * has only whole seconds, and an earlier time would give a lower floor.
   */
  private Instant serverTime(Answer answer) {
    return answer
        .date()
        .orElseThrow(() ->
            BackendException.refused(
                "Kubernetes at "
                    + api.access().server()
                    + " sent no valid Date header, which new fencing tokens are derived from."
                    + " Let the proxy in front of the API server pass it on."))
        .plusMillis(999);
  }

  private Findings findings(InspectedLeases leases, Instant now) {
    records.onInspected(leases);
    // A process never changes its API server address, so only the UID of the offset Lease can
    // reveal a different cluster.
    String cluster = leases.offsetLease().map(LeaseObject::uid).orElse(UNKNOWN_CLUSTER);
    boolean isSameCluster = offsetLease.firstUid().map(cluster::equals).orElse(true);
    return new Findings(
        "Kubernetes",
        records.recoveryReason(),
        leases.marker().progress(),
        // The UID serves as both id and name. A changed UID means an unknown previous cluster. No
        // other servers are known, read-only or writable, and this one is not a replica.
        new Servers(
            cluster,
            cluster,
            isSameCluster ? Set.of() : Set.of(UNKNOWN_CLUSTER),
            Set.of(),
            List.of(),
            /* mayBeReplica= */ false),
        leases.records(),
        records.highestVersion(),
        new VersionClock(now, Instant.EPOCH, VersionHistory.VERSIONS_PER_MILLI),
        /* missingPermission= */ Optional.empty());
  }

  private long deadline() {
    return context.environment().time().nanoTime() + context.callTimeout().toNanos();
  }

  /*
   * Writes an object conditionally, or creates it if resourceVersion is 0. A conflict is not a
   * failure: the next inspection shows what the other process wrote.
   */
  private CompletableFuture<Void> write(String url, long resourceVersion, byte[] body) {
    boolean isCreation = resourceVersion == 0;
    return api.send(
            isCreation ? "POST" : "PATCH",
            isCreation ? records.collectionUrl() : url,
            body,
            deadline())
        .thenAccept(answer -> {
          switch (answer.classify(isCreation)) {
            case DONE, MISSING, CONFLICT -> {}
            default -> throw answer.toException(api.access());
          }
        });
  }

  /** The result of one inspection, and the conditional writes that can follow from it. */
  private final class Steps implements Inspection {

    private final InspectedLeases leases;
    private final Findings findings;

    Steps(InspectedLeases leases, Findings findings) {
      this.leases = leases;
      this.findings = findings;
    }

    @Override
    public Findings findings() {
      return findings;
    }

    @Override
    public CompletionStage<Void> save(byte[] progress) {
      return writeMarker(progress, RecoveryMarker.START_ANNOTATION, leases.startResourceVersion());
    }

    /*
     * StoreRecovery also requires a backend to stop using all other servers here. This backend has
     * only one, so rewriting the session record is enough.
     */
    @Override
    public CompletionStage<Void> checkIn(Rewrite session) {
      return rewrite(session, 0);
    }

    @Override
    public int recordsPerRaise() {
      return RECORDS_PER_STEP;
    }

    /*
     * Writes the first record before all others. The core puts the recovery's own record first: if
     * the recovery must start again, that record's timestamp tells when the others were raised.
     */
    @Override
    public CompletionStage<Void> raise(long floor, List<Rewrite> rewrites) {
      long offset = leases.offsetFor(floor);
      return rewrites.isEmpty()
          ? completedFuture(null)
          : rewrite(rewrites.get(0), offset)
              .thenCompose(first ->
                  CompletableFuture.allOf(
                      rewrites.stream()
                          .skip(1)
                          .map(record -> rewrite(record, offset))
                          .toArray(CompletableFuture<?>[]::new)));
    }

    /*
     * The offset is published before the marker is cleared, because nodes then resume, and read it
     * again.
     */
    @Override
    public CompletionStage<Void> finish(long floor) {
      return offsetLease
          .publish(leases.offsetFor(floor), deadline())
          .thenCompose(offset -> writeMarker(new byte[0], RecoveryMarker.FLOOR_ANNOTATION, floor));
    }

    private CompletableFuture<Void> writeMarker(byte[] progress, String annotation, long number) {
      long version = leases.marker().resourceVersion();
      return write(
          records.markerUrl(),
          version,
          LeaseObject.markerBody(namespace, progress, annotation, number, version));
    }

    /** Rewrites one record. An offset of 0 leaves the object's own offset unchanged. */
    private CompletableFuture<Void> rewrite(Rewrite record, long offset) {
      String path = record.path();
      JsonNode object = leases.objects().get(path);
      long nonce = context.environment().nonce();
      long version = object == null ? 0 : LeaseObject.resourceVersion(object);
      byte[] body =
          record
              .value()
              .map(value ->
                  version == 0
                      ? LeaseObject.createBody(namespace, path, value, offset, nonce)
                      : LeaseObject.replaceBody(namespace, path, value, offset, version, nonce))
              .orElseGet(() -> LeaseObject.raiseBody(offset, version, nonce));
      return write(records.objectUrl(path), version, body);
    }
  }
}
