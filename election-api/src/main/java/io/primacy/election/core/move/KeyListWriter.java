package io.primacy.election.core.move;

import io.primacy.election.core.record.KeyList;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Adds the keys that this process uses in the old store to one {@link KeyList}, so that a move to
 * another store finds their records. Batches concurrent additions into one write. Thread-safe.
 */
final class KeyListWriter {

  private final RecordKey listKey;
  private final RawStore store;
  private final MoveContext context;
  private final Set<String> requestedKeys = ConcurrentHashMap.newKeySet();
  private final SingleFlight writing = new SingleFlight();
  private volatile KeyList lastSeen = KeyList.EMPTY;

  KeyListWriter(RecordKey listKey, RawStore store, MoveContext context) {
    this.listKey = listKey;
    this.store = store;
    this.context = context;
  }

  KeyList lastSeen() {
    return lastSeen;
  }

  /**
   * Makes one attempt to list the key. The caller must retry unless {@link #lastSeen()} then
   * contains the key or is closed, which means that the move has begun.
   */
  CompletableFuture<Void> add(RecordKey key) {
    requestedKeys.add(key.toString());
    return writing.run(() -> context.runSharedCall(this::write));
  }

  private CompletableFuture<Void> write(Call call) {
    KeyList before = lastSeen;
    KeyList changed = before.withKeys(requestedKeys);
    if (before.closed() || changed.equals(before)) {
      return Call.DONE;
    }
    if (!changed.fits()) {
      requestedKeys.clear();
      throw BackendException.refused(MoveMessages.tooManyRecords(listKey));
    }
    return store
        .put(call, listKey, before.version(), changed.encode())
        .thenAccept(found -> lastSeen = KeyList.decode(found));
  }
}
