package io.primacy.election.kubernetes.internal.leases;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Converts Kubernetes resourceVersions into record versions by adding an offset that never
 * decreases. An object that was recreated from a backup carries an old offset, so the current
 * offset is used instead.
 *
 * <p>Also detects that etcd was restored from a backup, which makes resourceVersions go backwards.
 * Nothing is then read or written until {@link KubernetesRecovery} has raised all versions.
 *
 * <p>Confined to one thread, except for {@link #offset} and {@link #restoreEvidence}.
 */
final class VersionHistory {

  /**
   * How fast the offset grows with time. This is more than a cluster uses, yet keeps versions below
   * 2^53 for 28,000 years.
   */
  static final long VERSIONS_PER_MILLI = 10;

  /** An object's resourceVersion and the offset in its annotation. */
  record Seen(long resourceVersion, long annotatedOffset) {}

  private final Map<String, Long> resourceVersionsByPath = new HashMap<>();
  private long latestResourceVersion;
  private long highestVersion; // Includes the offset.
  private volatile long offset;
  private volatile Optional<String> restoreEvidence = Optional.empty();
  private long lastFloor;
  private int era;

  /** Returns the minimum offset for an {@link OffsetLease} that was created at the given time. */
  static long offsetAt(Instant time) {
    return time.getEpochSecond() * 1000 * VERSIONS_PER_MILLI;
  }

  /**
   * Returns the era, a counter that increases with each recovery. The resourceVersions from
   * different eras cannot be compared.
   */
  int era() {
    return era;
  }

  /** Returns the highest resourceVersion that this process has seen in this era. */
  long latestResourceVersion() {
    return latestResourceVersion;
  }

  /** Returns the highest version of a record that this process has ever seen. */
  long highestVersion() {
    return highestVersion;
  }

  /** Returns the highest offset that this process has seen. */
  long offset() {
    return offset;
  }

  void raiseOffset(long found) {
    offset = Math.max(offset, found);
  }

  boolean knowsAny() {
    return !resourceVersionsByPath.isEmpty();
  }

  boolean knows(String path) {
    return resourceVersionsByPath.containsKey(path);
  }

  /** Returns the lowest resourceVersion that a read of this record may return if it starts now. */
  long minResourceVersion(String path) {
    return resourceVersionsByPath.getOrDefault(path, 0L);
  }

  /**
   * Records the result of a read, and detects a restore if the resourceVersion went backwards.
   *
   * @param minResourceVersion what {@link #minResourceVersion} returned when the request began. Its
   *     current value may be higher, because a write can overtake a read
   * @return the version of the record
   */
  long onRead(String path, Seen observed, long minResourceVersion) {
    if (observed.resourceVersion() < minResourceVersion) {
      markRestored(
          path + " has version " + observed.resourceVersion() + ", and had " + minResourceVersion);
    }
    return remember(path, observed);
  }

  /**
   * Records a committed write, and detects a restore if the resourceVersion went backwards.
   *
   * @param latestBeforeWrite what {@link #latestResourceVersion} returned when the request began
   * @return the version of the record
   */
  long onCommitted(String path, Seen observed, long latestBeforeWrite) {
    if (observed.resourceVersion() < latestBeforeWrite) {
      markRestored(
          "the cluster has reached version "
              + observed.resourceVersion()
              + " after version "
              + latestBeforeWrite);
    }
    return remember(path, observed);
  }

  /**
   * Records the resourceVersion of a list. A low value does not prove a restore, because the list
   * can come from a lagging cache.
   */
  void onListed(long resourceVersion) {
    latestResourceVersion = Math.max(latestResourceVersion, resourceVersion);
  }

  private long remember(String path, Seen observed) {
    if (isRestored()) {
      return 0; // The caller rejects the result.
    }
    raiseOffset(observed.annotatedOffset());
    resourceVersionsByPath.merge(path, observed.resourceVersion(), Math::max);
    latestResourceVersion = Math.max(latestResourceVersion, observed.resourceVersion());
    long version = observed.resourceVersion() + offset;
    highestVersion = Math.max(highestVersion, version);
    return version;
  }

  private void markRestored(String found) {
    if (!isRestored()) {
      restoreEvidence = Optional.of("etcd was restored from a backup (" + found + ")");
    }
  }

  boolean isRestored() {
    return restoreEvidence.isPresent();
  }

  /** Returns the evidence that etcd was restored, as a clause for an error message. */
  Optional<String> restoreEvidence() {
    return restoreEvidence;
  }

  /**
   * Records that a recovery has raised all versions above a floor. Begins a new era if the floor is
   * new or a restore was detected, unless this process has already seen a version above the floor.
   *
   * @param floor 0 if there has been no recovery
   * @return whether a new era has begun
   */
  boolean applyFloor(long floor) {
    boolean isNewFloor = floor > lastFloor && latestResourceVersion > 0;
    lastFloor = Math.max(lastFloor, floor);
    if (floor == 0 || floor < highestVersion || !(isNewFloor || isRestored())) {
      return false;
    }
    restoreEvidence = Optional.empty();
    resourceVersionsByPath.clear();
    latestResourceVersion = 0;
    era++;
    return true;
  }
}
