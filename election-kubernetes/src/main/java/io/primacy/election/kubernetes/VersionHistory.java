package io.primacy.election.kubernetes;

import io.primacy.election.spi.BackendException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Turns versions of Kubernetes into versions of records, by adding an offset that never falls. An
 * object that was created again from a backup names an old offset, and gets the present one.
 *
 * <p>Also notices that etcd was restored from a backup, so that versions of Kubernetes are lower.
 * Nothing is read or written then until an administrator accepts the cluster, by raising the offset
 * and deleting the records.
 *
 * <p>Confined to one thread, except for {@link #offset}.
 */
final class VersionHistory {

  /* More versions than a cluster uses in a second, and below 2^53 for 28,000 years. */
  private static final long PER_SECOND = 10_000;

  /* More than a cluster uses between a backup and its restoration. */
  private static final long TO_SKIP = 10_000_000_000L;

  /** What an object says: its version of Kubernetes, and the offset in its annotation. */
  record Seen(long resourceVersion, long added) {}

  private final Supplier<Instant> clock;
  private final Map<String, Long> seen = new HashMap<>(); // Versions of Kubernetes, by path.
  private long latest; // The highest version of Kubernetes.
  private long highest; // The highest version with the offset.
  private volatile long offset;
  private String problem = "";
  private long offsetToAccept;
  private int era;

  /* Records from before an accepted restore keep their offset. With their low versions they stay
   * unusable until the administrator has waited for the last leader, and has deleted them. */
  private final Set<String> toBeDeleted = new HashSet<>();
  private long offsetBeforeRestore;

  /**
   * @param clock the time of day, only for the command that accepts a restored cluster
   */
  VersionHistory(Supplier<Instant> clock) {
    this.clock = clock;
  }

  /** The offset that belongs to a time. */
  static long offsetAt(Instant time) {
    return time.getEpochSecond() * PER_SECOND;
  }

  /** Increases when a restored cluster is accepted. Versions of different eras are unrelated. */
  int era() {
    return era;
  }

  /** The highest version of Kubernetes that this process has seen. */
  long latest() {
    return latest;
  }

  /** The highest offset that this process has seen. */
  long offset() {
    return offset;
  }

  void raiseOffset(long found) {
    offset = Math.max(offset, found);
  }

  /** What is added to the versions of a record. */
  long added(String path) {
    return toBeDeleted.contains(path) ? offsetBeforeRestore : offset;
  }

  boolean knowsAny() {
    return !seen.isEmpty();
  }

  boolean knows(String path) {
    return seen.containsKey(path);
  }

  /** The version of Kubernetes that a read of a record must show at least, if it begins now. */
  long least(String path) {
    return seen.getOrDefault(path, 0L);
  }

  /**
   * An object was read.
   *
   * @param least what {@link #least} returned when the request began: a write can overtake a read
   * @return the version of the record
   */
  long read(String path, Seen now, long least) {
    if (now.resourceVersion() < least) {
      restored(path + " has version " + now.resourceVersion() + ", and had " + least);
    }
    return remember(path, now);
  }

  /**
   * An object was written.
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

  /** A list had this version. A low one proves nothing: the list can come from a lagging cache. */
  void listed(long resourceVersion) {
    latest = Math.max(latest, resourceVersion);
  }

  private long remember(String path, Seen now) {
    if (isRestored()) {
      return 0; // The caller refuses.
    }
    if (now.added() > offsetBeforeRestore) {
      toBeDeleted.remove(path);
    }
    raiseOffset(now.added());
    seen.merge(path, now.resourceVersion(), Math::max);
    latest = Math.max(latest, now.resourceVersion());
    long version = now.resourceVersion() + added(path);
    highest = Math.max(highest, version);
    return version;
  }

  private void restored(String found) {
    if (!isRestored()) {
      // An offset that is ahead of the time would be lost if all Leases were deleted.
      long byTime = offsetAt(clock.get());
      offsetToAccept = byTime > highest ? byTime : highest + TO_SKIP;
    }
    problem = found;
  }

  boolean isRestored() {
    return !problem.isEmpty();
  }

  /** Continues if an administrator has added enough to all versions. */
  void accept(long added) {
    if (isRestored() && added >= highest) {
      problem = "";
      toBeDeleted.addAll(seen.keySet());
      offsetBeforeRestore = offset;
      raiseOffset(added);
      seen.clear();
      latest = 0;
      era++;
    }
  }

  /**
   * States what was found, and how to accept the cluster.
   *
   * @param namespace of Primacy
   * @param lease of this node. A leader can lead for that time after its last renewal
   */
  BackendException refusal(String namespace, Access access, Duration lease) {
    long seconds = 1 + lease.toMillis() * 5 / 4000; // Clocks differ.
    return BackendException.refused(
        "Kubernetes was restored from a backup: "
            + problem
            + ". A token could be granted twice, so no node leads until an administrator accepts the"
            + " cluster. Execute the following. It waits for "
            + seconds
            + " s, because a leader can lead for one lease without Kubernetes. Increase the number if"
            + " a node has a longer lease than this one.\n"
            + "kubectl -n %1$s annotate --overwrite lease -l %2$s=%3$s %4$s=%5$d && sleep %6$d && kubectl -n %1$s delete lease -l %7$s=%3$s"
                .formatted(
                    access.namespace(),
                    LeaseObject.VERSIONS,
                    LeaseObject.label(namespace),
                    LeaseObject.ADDED,
                    offsetToAccept,
                    seconds,
                    LeaseObject.NAMESPACE)
            // Other messages end this one with a full stop, which must not become part of the
            // command.
            + "\nThen the nodes continue by themselves.");
  }
}
