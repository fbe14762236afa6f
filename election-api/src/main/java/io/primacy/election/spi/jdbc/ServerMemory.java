package io.primacy.election.spi.jdbc;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers the record versions that this process has seen, to detect lost commits. A server with
 * lower versions was restored from a backup, or promoted without the last commits, and could grant
 * a token twice. Confined to one thread.
 */
public final class ServerMemory {

  private final Map<String, Long> versionsByPath = new HashMap<>();
  private long highest;

  /** Creates a memory that has seen no record. */
  public ServerMemory() {}

  private ServerMemory(ServerMemory original) {
    remember(original.versionsByPath);
    this.highest = original.highest;
  }

  /** Returns a copy for use on another thread. */
  public ServerMemory copy() {
    return new ServerMemory(this);
  }

  /** Returns the highest version of all records. */
  public long highest() {
    return highest;
  }

  /** Returns whether all these versions, given by record path, are already remembered. */
  public boolean knows(Map<String, Long> versions) {
    return versionsByPath.entrySet().containsAll(versions.entrySet());
  }

  /** Describes a record whose version is lower than before, if there is one. */
  public Optional<String> contradiction(Map<String, Long> versions) {
    for (Map.Entry<String, Long> read : versions.entrySet()) {
      long before = versionsByPath.getOrDefault(read.getKey(), 0L);
      if (read.getValue() < before) {
        return Optional.of(
            read.getKey() + " has version " + read.getValue() + " and had " + before);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the remembered versions, by path, of the records that are now older or missing.
   *
   * @param all the versions of all records in the store
   */
  public Map<String, Long> missingFrom(Map<String, Long> all) {
    Map<String, Long> missing = new HashMap<>(versionsByPath);
    missing.entrySet().removeIf(each -> each.getValue() <= all.getOrDefault(each.getKey(), 0L));
    return missing;
  }

  /** Remembers these versions, given by record path. */
  public void remember(Map<String, Long> versions) {
    versionsByPath.putAll(versions);
    versions.values().forEach(version -> highest = Math.max(highest, version));
  }
}
