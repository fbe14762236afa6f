package io.primacy.election.atomix;

import io.atomix.primitive.service.ServiceConfig;
import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.protocols.raft.storage.snapshot.Snapshot;
import io.atomix.protocols.raft.storage.snapshot.SnapshotReader;
import io.atomix.protocols.raft.storage.snapshot.SnapshotStore;
import io.atomix.utils.serializer.Serializer;
import io.primacy.election.spi.BackendException;

/**
 * Checks that a voter can read a snapshot before Atomix uses it. Given an unreadable snapshot,
 * Atomix would log an error and continue without the records of the snapshot, so that fencing
 * tokens would start again.
 *
 * <p>Reads the format of Atomix 3.1.12, the last release.
 */
final class SnapshotCheck {

  private SnapshotCheck() {}

  /**
   * Checks the current snapshot, if there is one.
   *
   * @throws BackendException if the snapshot cannot be read; nothing is changed in that case
   */
  static void requireReadable(RaftStorage storage) {
    try (SnapshotStore store = storage.openSnapshotStore()) {
      Snapshot snapshot = store.getCurrentSnapshot();
      if (snapshot != null) {
        try {
          read(snapshot);
        } catch (RuntimeException e) {
          throw new BackendException(
              "The snapshot of entry "
                  + snapshot.index()
                  + " in "
                  + storage.directory()
                  + " cannot be read ("
                  + e
                  + "). Nothing was changed. If a newer version of Primacy has written it, install"
                  + " that version again. Otherwise it is damaged: while all other voters run, move"
                  + " this directory away and start this voter with an empty one; see"
                  + " docs/stores/atomix.md.",
              e);
        }
      }
    }
  }

  /**
   * Reads a snapshot as Atomix does.
   *
   * @throws RuntimeException of any kind if it cannot be read
   */
  static void read(Snapshot snapshot) {
    Serializer serializer = new KnownTypes.MapType().newService(new ServiceConfig()).serializer();
    try (SnapshotReader reader = snapshot.openReader()) {
      while (reader.hasRemaining()) {
        int length = reader.readInt();
        if (length > 0) {
          SnapshotReader map = new SnapshotReader(reader.buffer().slice(length), snapshot);
          readHeader(map);
          readSessions(map);
          readMap(map, serializer);
          reader.skip(length);
        }
      }
    }
  }

  /* Skips the map's id, type, name and configuration, then the first three again. */
  private static void readHeader(SnapshotReader map) {
    map.readLong();
    map.readString();
    map.readString();
    map.skip(map.readInt());
    map.readLong();
    map.readString();
    map.readString();
  }

  /* Skips the index and the time, then the sessions. */
  private static void readSessions(SnapshotReader map) {
    map.skip(2 * Long.BYTES);
    for (int left = map.readInt(); left > 0; left--) {
      map.readLong(); // Its id.
      map.readString(); // Its client.
      map.readString(); // Its consistency.
      map.skip(7 * Long.BYTES); // Its timeouts, time and progress.
    }
  }

  private static void readMap(SnapshotReader map, Serializer serializer) {
    readObject(map, serializer); // Listeners.
    readObject(map, serializer); // Prepared keys.
    readObject(map, serializer); // The records.
    readObject(map, serializer); // Transactions.
    map.readLong(); // The version.
    readObject(map, serializer); // Iterators.
  }

  /*
   * Checks the length first, because Atomix would allocate an array of whatever length a damaged
   * snapshot specifies.
   */
  private static void readObject(SnapshotReader map, Serializer serializer) {
    int length = map.readInt();
    if (length < 0 || length > map.remaining()) {
      throw new IllegalStateException("it contains an object of " + length + " bytes");
    }
    serializer.decode(map.readBytes(length));
  }
}
