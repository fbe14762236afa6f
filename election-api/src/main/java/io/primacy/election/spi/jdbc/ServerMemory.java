package io.primacy.election.spi.jdbc;

import io.primacy.election.internal.Durations;
import io.primacy.election.spi.BackendException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers the record versions that this process has seen, to detect lost commits. A server with
 * lower versions was restored from a backup, or promoted without the last commits, and could grant
 * a token twice. Confined to one thread.
 */
public final class ServerMemory {

  private final String database;
  private final long secondsToWait;
  private final Map<String, Long> versionsByPath = new HashMap<>();
  private long highest;

  /**
   * @param database the product name for messages: "PostgreSQL"
   * @param lease how long a node can lead after the old server has stopped
   */
  public ServerMemory(String database, Duration lease) {
    this.database = database;
    // Wait 1.25 leases, rounded up to seconds, to leave a margin for clock drift.
    this.secondsToWait = 1 + Durations.capped(lease).toMillis() * 5 / 4000;
  }

  private ServerMemory(ServerMemory original) {
    this.database = original.database;
    this.secondsToWait = original.secondsToWait;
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

  /**
   * Returns how long an administrator must wait until nodes that cannot reach the new server have
   * stopped leading.
   */
  public long secondsToWait() {
    return secondsToWait;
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

  Map<String, Long> versions() {
    return Map.copyOf(versionsByPath);
  }

  /** Remembers these versions, given by record path. */
  public void remember(Map<String, Long> versions) {
    versionsByPath.putAll(versions);
    versions.values().forEach(version -> highest = Math.max(highest, version));
  }

  /**
   * Returns the exception that refuses a server until an administrator accepts it.
   *
   * @param found the evidence that the server has been replaced, or lacks commits
   * @param acceptance the SQL that accepts the server, and waits for {@link #secondsToWait} first
   */
  public BackendException refusal(String found, String acceptance) {
    return BackendException.refused(
        database
            + " may lack commits that Primacy relies on: "
            + found
            + ". No node leads until an administrator accepts this server. Stop the old server for"
            + " good, then execute the following. It first waits for "
            + secondsToWait
            + " s, because a leader can lead for one lease without a server. Increase the number if"
            + " a node has a longer lease than this one.\n"
            + acceptance);
  }
}
