package io.primacy.election.tck.internal.rules.store;

import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.Registration;
import io.primacy.election.tck.internal.cluster.Client;
import io.primacy.election.tck.internal.cluster.TckCluster;

/**
 * Follows a record as a node does: it reads the record after a hint, unless it already knows the
 * hint's version. It notices if the hint for a change is lost, has an old version, or comes too
 * early for the read.
 */
final class HintReader {

  private final TckCluster cluster;
  private final CallHistory history;
  private final Client watcher;
  private final RecordKey key;
  private final Registration registration;
  private long version; // Of the last read. Guarded by this, like all that follow.
  private long highestHint;
  private long lastHintWithoutVersion = -1; // A time of the history.
  private boolean needsRead;
  private boolean isReading;
  private boolean followsHints = true;

  HintReader(TckCluster cluster, CallHistory history, Client watcher, RecordKey key) {
    this.cluster = cluster;
    this.history = history;
    this.watcher = watcher;
    this.key = key;
    this.registration = watcher.backend().watch(key, this::onHint);
  }

  /** Waits until a read after a hint shows the newest version that any call has shown. */
  void awaitNewest(String situation) {
    long expected = history.newestVersion(key);
    String change = describeChange(expected, situation);
    awaitHint(expected, change);
    cluster.await(
        () ->
            "a read that %s starts after a hint shows that %s%s"
                .formatted(watcher.name(), change, history.lastFailure()),
        () -> {
          readIfNeeded(); // Repeats a read that has failed.
          return version() >= expected;
        });
  }

  /** Waits for a hint about the newest version that any call has shown. */
  void awaitHint(String situation) {
    long expected = history.newestVersion(key);
    awaitHint(expected, describeChange(expected, situation));
  }

  private void awaitHint(long expected, String change) {
    long beforeChange = history.timeBeforeNewest(key);
    cluster.await(
        () -> "%s gets a hint that %s. %s".formatted(watcher.name(), change, describeHints()),
        () -> expected == 0 || hasHint(expected, beforeChange));
  }

  private String describeChange(long version, String situation) {
    return "%s changed to version %d %s".formatted(key, version, situation);
  }

  /**
   * Forgets the hints without a version, and stops reading. A store may answer each change with a
   * hint for every watch, which over a thousand changes would cause a million reads.
   */
  synchronized void onlyNoteNewHints() {
    lastHintWithoutVersion = -1;
    followsHints = false;
  }

  void close() {
    registration.close();
  }

  private synchronized long version() {
    return version;
  }

  private synchronized boolean hasHint(long expected, long beforeChange) {
    return highestHint >= expected || lastHintWithoutVersion > beforeChange;
  }

  private synchronized String describeHints() {
    return highestHint == 0
        ? "No hint had a version"
        : "The newest hint had version " + highestHint;
  }

  private void onHint(long hinted) {
    long time = history.nextTime();
    synchronized (this) {
      highestHint = Math.max(highestHint, hinted);
      if (hinted == Hint.UNKNOWN) {
        lastHintWithoutVersion = Math.max(lastHintWithoutVersion, time);
      }
      needsRead |= hinted == Hint.UNKNOWN || hinted > version;
    }
    readIfNeeded();
  }

  /* Only one read is open at a time, because a store may send any number of hints. */
  private void readIfNeeded() {
    synchronized (this) {
      if (!needsRead || isReading || !followsHints) {
        return;
      }
      needsRead = false;
      isReading = true;
    }
    history.read(watcher, key).thenAccept(this::onRead);
  }

  private void onRead(Call read) {
    synchronized (this) {
      isReading = false;
      if (!read.isAnswered()) {
        needsRead = true;
        return;
      }
      version = read.version();
    }
    cluster.execute(this::readIfNeeded);
  }
}
