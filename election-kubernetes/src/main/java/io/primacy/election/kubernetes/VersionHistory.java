package io.primacy.election.kubernetes;

import io.primacy.election.spi.BackendException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Notices that the cluster was restored from a backup. Its records are old then, so that a token
 * could be granted twice, and its versions can be lower. Nothing is read or written until an
 * administrator accepts the cluster: he deletes the records, and adds a number to all versions of
 * new ones.
 *
 * <p>Confined to one thread.
 */
final class VersionHistory {

  /* More than a cluster uses between a backup and its restoration. */
  private static final long TO_SKIP = 10_000_000_000L;

  /** What this process knows about an object: its version of Kubernetes, and what is added. */
  record Seen(long resourceVersion, long added) {
    long version() {
      return resourceVersion + added;
    }
  }

  private final Map<String, Seen> seen = new HashMap<>(); // By path.
  private long latest; // The highest version of Kubernetes.
  private long highest; // The highest version with what was added.
  private String problem = "";
  private int era;

  /** Increases when a restored cluster is accepted. Versions of different eras are unrelated. */
  int era() {
    return era;
  }

  /** The highest version of Kubernetes that this process has seen. */
  long latest() {
    return latest;
  }

  boolean knowsAny() {
    return !seen.isEmpty();
  }

  boolean knows(String path) {
    return seen.containsKey(path);
  }

  /** The version of Kubernetes that belongs to a version of a known record. */
  long resourceVersion(String path, long version) {
    return version - seen.getOrDefault(path, new Seen(0, 0)).added();
  }

  /** The version of a record that a read must show at least, if it begins now. */
  long least(String path) {
    return seen.getOrDefault(path, new Seen(0, 0)).version();
  }

  /**
   * An object was read.
   *
   * @param least what {@link #least} returned when the request began: a write can overtake a read
   */
  void read(String path, Seen now, long least) {
    if (now.version() < least) {
      problem = path + " has version " + now.version() + ", and had " + least;
    }
    if (now.version() >= least(path)) {
      remember(path, now);
    }
  }

  /**
   * An object was written.
   *
   * @param before what {@link #latest} returned when the request began
   */
  void committed(String path, Seen now, long before) {
    reached(now.resourceVersion(), before);
    remember(path, now);
  }

  /** The cluster has reached a version, see {@link #committed}. */
  void reached(long resourceVersion, long before) {
    if (resourceVersion < before) {
      problem = "the cluster has reached version " + resourceVersion + " after version " + before;
    }
    latest = Math.max(latest, resourceVersion);
  }

  private void remember(String path, Seen now) {
    if (problem.isEmpty()) {
      seen.put(path, now);
      latest = Math.max(latest, now.resourceVersion());
      highest = Math.max(highest, now.version());
    }
  }

  boolean isRestored() {
    return !problem.isEmpty();
  }

  /** Continues if an administrator has added enough to all versions. */
  void accept(long added) {
    if (isRestored() && added >= highest) {
      problem = "";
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
                    highest + TO_SKIP,
                    seconds,
                    LeaseObject.NAMESPACE)
            // Other messages end this one with a full stop, which must not become part of the
            // command.
            + "\nThen the nodes continue by themselves.");
  }
}
