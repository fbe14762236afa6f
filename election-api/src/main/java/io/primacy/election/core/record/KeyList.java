package io.primacy.election.core.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * A part of the index of record keys that a move to another store must copy. Nodes keep this index
 * in the old store, hashed over several records. The store's own listing would not do: some stores
 * have none, and no listing shows a record that is still being created.
 *
 * @param version the version of this list's record; 0 if it does not exist
 * @param closed whether the move has closed the list, so that no more keys can be added
 * @param keys the listed keys, each in the form {@code kind/name}
 */
public record KeyList(long version, boolean closed, Set<String> keys) {

  /** The record keys under which the lists are stored. */
  public static final List<RecordKey> ALL =
      IntStream.range(0, 16).mapToObj(n -> new RecordKey(RecordKinds.MOVES, "keys-" + n)).toList();

  public static final KeyList EMPTY = new KeyList(0, /* closed= */ false, Set.of());

  private static final String CLOSED = "closed";

  public KeyList {
    keys = Collections.unmodifiableSet(new TreeSet<>(keys));
  }

  /**
   * Returns the record key of the list to which a key belongs. Java specifies the hash code of a
   * string, so all nodes agree.
   */
  public static RecordKey listKeyFor(RecordKey key) {
    return ALL.get(Math.floorMod(key.toString().hashCode(), ALL.size()));
  }

  public KeyList withKeys(Collection<String> more) {
    Set<String> all = new TreeSet<>(keys);
    all.addAll(more);
    return new KeyList(version, closed, all);
  }

  public KeyList close() {
    return new KeyList(version, /* closed= */ true, keys);
  }

  /** Returns whether a store accepts this list, even after it has been closed. */
  public boolean fits() {
    return close().encode().length <= StoredRecord.MAX_BYTES;
  }

  public byte[] encode() {
    StringBuilder text = new StringBuilder(Line.FORMAT).append('\n');
    keys.forEach(key -> text.append(key).append('\n'));
    return text.append(closed ? CLOSED + "\n" : "").toString().getBytes(UTF_8);
  }

  public static KeyList decode(Optional<StoredRecord> found) {
    if (found.isEmpty()) {
      return EMPTY;
    }
    Set<String> lines =
        new TreeSet<>(new String(found.get().value(), UTF_8).lines().skip(1).toList());
    boolean closed = lines.remove(CLOSED);
    return new KeyList(found.get().version(), closed, lines);
  }
}
