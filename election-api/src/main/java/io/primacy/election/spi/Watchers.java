package io.primacy.election.spi;

import io.primacy.election.spi.ElectionBackend.Hint;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The watches of a backend, by the path of the record. Hints run on the calling thread.
 * Thread-safe.
 */
public final class Watchers {

  private final Map<String, Set<Watcher>> watchers = new ConcurrentHashMap<>();

  /** Adds a watch. A hint that is added twice is called twice. */
  public Registration add(String path, Hint hint) {
    Watcher watcher = new Watcher(hint);
    watchers.compute(
        path,
        (_, existing) -> {
          Set<Watcher> all = existing == null ? ConcurrentHashMap.newKeySet() : existing;
          all.add(watcher);
          return all;
        });
    return () -> remove(path, watcher);
  }

  /** Returns whether the record is watched. */
  public boolean has(String path) {
    return watchers.containsKey(path);
  }

  /** Returns the paths of the watched records. */
  public List<String> paths() {
    return List.copyOf(watchers.keySet());
  }

  /** Notifies the watchers of a record with {@link Hint#UNKNOWN} as the version. */
  public void hint(String path) {
    hint(path, Hint.UNKNOWN);
  }

  /** Notifies the watchers of a record, see {@link Hint#mayHaveChanged}. */
  public void hint(String path, long version) {
    watchers.getOrDefault(path, Set.of()).forEach(watcher -> watcher.sendHint(version));
  }

  /** Notifies the watchers of all records. */
  public void hintAll() {
    paths().forEach(this::hint);
  }

  /** Removes all watches. */
  public void clear() {
    watchers.clear();
  }

  private void remove(String path, Watcher watcher) {
    watchers.computeIfPresent(
        path,
        (_, all) -> {
          all.remove(watcher);
          return all.isEmpty() ? null : all;
        });
  }

  /** One watch. Compared by identity, because the same hint can be added twice. */
  private static final class Watcher {

    private final Hint hint;

    Watcher(Hint hint) {
      this.hint = hint;
    }

    void sendHint(long version) {
      hint.mayHaveChanged(version);
    }
  }
}
