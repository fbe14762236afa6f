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
 * <p>Confined to one thread, except for {@link #offset} and {@link #restore}.
 */
final class VersionHistory {

  /**
   * How fast the offset grows with time. This is more than a cluster uses, yet keeps versions below
   * 2^53 for 28,000 years.
   */
  static final long PER_MILLI = 10;

  /** An object's resourceVersion and the offset in its annotation. */
  record Seen(long resourceVersion, long added) {}

  private final Map<String, Long> seen = new HashMap<>();
  private long latest;
  private long highest; // Includes the offset.
  private volatile long offset;
  private volatile Optional<String> restore = Optional.empty();
  private long lastFloor;
  private int era;

  /** Returns the minimum offset for an {@link OffsetLease} that was created at the given time. */
  static long offsetAt(Instant time) {
    return time.getEpochSecond() * 1000 * PER_MILLI;
  }

  /**
   * Returns the era, a counter that increases with each recovery. The resourceVersions from
   * different eras cannot be compared.
   */
  int era() {
    return era;
  }

  /** Returns the highest resourceVersion that this process has seen in this era. */
  long latest() {
    return latest;
  }

  /** Returns the highest version of a record that this process has ever seen. */
  long highest() {
    return highest;
  }

  /** Returns the highest offset that this process has seen. */
  long offset() {
    return offset;
  }

  void raiseOffset(long found) {
    offset = Math.max(offset, found);
  }

  boolean knowsAny() {
    return !seen.isEmpty();
  }

  boolean knows(String path) {
    return seen.containsKey(path);
  }

  /** Returns the lowest resourceVersion that a read of this record may return if it starts now. */
  long least(String path) {
    return seen.getOrDefault(path, 0L);
  }

  /**
   * Records the result of a read, and detects a restore if the resourceVersion went backwards.
   *
   * @param least what {@link #least} returned when the request began. Its current value may be
   *     higher, because a write can overtake a read
   * @return the version of the record
   */
  long read(String path, Seen now, long least) {
    if (now.resourceVersion() < least) {
      restored(path + " has version " + now.resourceVersion() + ", and had " + least);
    }
    return remember(path, now);
  }

  /**
   * Records a committed write, and detects a restore if the resourceVersion went backwards.
   *
   * @param before what {@link #latest} returned when the request began
   * @return the version of the record
   */
  long committed(String path, Seen now, long before) {
    if (now.resourceVersion() < before) {
      restored(
          "the cluster has reached version " + now.resourceVersion() + " after version " + before);
    }
    return remember(path, now);
  }

  /**
   * Records the resourceVersion of a list. A low value does not prove a restore, because the list
   * can come from a lagging cache.
   */
  void listed(long resourceVersion) {
    latest = Math.max(latest, resourceVersion);
  }

  private long remember(String path, Seen now) {
    if (isRestored()) {
      return 0; // The caller rejects the result.
    }
    raiseOffset(now.added());
    seen.merge(path, now.resourceVersion(), Math::max);
    latest = Math.max(latest, now.resourceVersion());
    long version = now.resourceVersion() + offset;
    highest = Math.max(highest, version);
    return version;
  }

  private void restored(String found) {
    if (!isRestored()) {
      restore = Optional.of("etcd was restored from a backup (" + found + ")");
    }
  }

  boolean isRestored() {
    return restore.isPresent();
  }

  /** Returns the evidence that etcd was restored, as a clause for an error message. */
  Optional<String> restore() {
    return restore;
  }

  /**
   * Records that a recovery has raised all versions above a floor. Begins a new era if the floor is
   * new or a restore was detected, unless this process has already seen a version above the floor.
   *
   * @param floor 0 if there has been no recovery
   * @return whether a new era has begun
   */
  boolean raisedAbove(long floor) {
    boolean isNews = floor > lastFloor && latest > 0;
    lastFloor = Math.max(lastFloor, floor);
    if (floor == 0 || floor < highest || !(isNews || isRestored())) {
      return false;
    }
    restore = Optional.empty();
    seen.clear();
    latest = 0;
    era++;
    return true;
  }
}
