package io.primacy.election.jdbc.internal;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Tracks, by address, which servers in the URL accepted writes when this process connected to them.
 * Once its primary is down, a replica that was always writable looks like a promoted one, and only
 * this history tells the two apart. Thread-safe.
 */
final class ListedServers {

  private final Map<String, String> writable = new ConcurrentHashMap<>(); // Address to server id.
  private final Set<String> readOnly = ConcurrentHashMap.newKeySet();
  private final Set<String> everReadOnly = ConcurrentHashMap.newKeySet();

  /**
   * Starts a new server selection. Only servers that answer during the same selection count as
   * writable at the same time.
   */
  void beginSelection() {
    writable.clear();
  }

  void sawWritable(String address, String id) {
    writable.put(address, id);
    readOnly.remove(address);
  }

  void sawReadOnly(String address) {
    readOnly.add(address);
    everReadOnly.add(address);
  }

  /** Records that the last selection chose this server, and returns the other writable servers. */
  Set<String> recordWritableBeside(String id) {
    Set<String> others =
        writable.entrySet().stream()
            .filter(each -> !each.getValue().equals(id))
            .map(Map.Entry::getKey)
            .collect(Collectors.toUnmodifiableSet());
    everReadOnly.removeAll(others);
    return others;
  }

  /** Returns whether the server was read-only when it was last queried. */
  boolean isReadOnly(String address) {
    return readOnly.contains(address);
  }

  /**
   * Returns whether the server has been seen read-only since it was last writable alongside the
   * primary.
   */
  boolean wasReadOnly(String address) {
    return everReadOnly.contains(address);
  }
}
