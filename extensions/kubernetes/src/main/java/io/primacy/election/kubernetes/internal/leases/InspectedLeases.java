package io.primacy.election.kubernetes.internal.leases;

import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * The Leases of one Primacy namespace as a recovery found them, and the versions derived from them.
 * A recovery raises all record versions above a <i>floor</i>, by increasing the offset that {@link
 * VersionHistory} adds to each resourceVersion.
 *
 * @param offsetLease empty if it is missing and this process may not create it
 * @param objects the records, by path
 * @param resourceVersion the cluster's resourceVersion when they were listed
 */
record InspectedLeases(
    RecoveryMarker marker,
    Optional<JsonNode> offsetLease,
    Map<String, JsonNode> objects,
    long resourceVersion) {

  /**
   * Returns the cluster's resourceVersion at the start of the recovery, or its current one if no
   * recovery has started.
   */
  long startResourceVersion() {
    return marker.progress().isPresent() ? marker.startResourceVersion() : resourceVersion;
  }

  /**
   * Returns the records by path. Each uses its own offset, so that raising one does not make the
   * others look raised. No version is lower than the cluster's at the start of the recovery, so
   * that the floor includes etcd's {@code --bump-revision}.
   */
  Map<String, StoredRecord> records() {
    Map<String, StoredRecord> records = new HashMap<>();
    objects.forEach((path, object) -> {
      long version =
          Math.max(LeaseObject.resourceVersion(object), marker.startResourceVersion())
              + Math.max(LeaseObject.offset(object), offset());
      records.put(path, new StoredRecord(version, LeaseObject.value(object)));
    });
    return records;
  }

  /**
   * Returns the offset that gives a version just above the floor to writes that follow the marker's
   * last update. The floor itself would be too high an offset: it is derived from the clock, so
   * tokens would run ahead of the clock by the cluster's resourceVersion, and a second restore of
   * the same backup could repeat them.
   */
  long offsetFor(long floor) {
    return objects.values().stream()
        .mapToLong(LeaseObject::offset)
        .reduce(Math.max(offset(), floor - marker.resourceVersion()), Math::max);
  }

  private long offset() {
    return offsetLease.map(OffsetLease::offset).orElse(0L);
  }
}
