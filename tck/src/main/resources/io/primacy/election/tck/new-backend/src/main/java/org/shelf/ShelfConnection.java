package org.shelf;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BlockingBackend;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * A connection to shelf. Its methods may block, because {@link BlockingBackend} calls them on its
 * own thread.
 */
final class ShelfConnection implements BlockingBackend.RecordConnection {

  private static final Duration BETWEEN_POLLS = Duration.ofMillis(100); // Replace if shelf is slow.

  private ShelfConnection(List<String> servers, Duration callTimeout) {
    // Replace: connect to the servers, with timeouts that are shorter than the call timeout.
  }

  static ElectionBackend open(BackendContext context) {
    List<String> servers = context.settings().get(ShelfProvider.SERVERS);
    return new BlockingBackend(
        context,
        "shelf at " + String.join(",", servers),
        BETWEEN_POLLS,
        () -> new ShelfConnection(servers, context.callTimeout()));
  }

  @Override
  public Map<String, StoredRecord> read(Collection<String> paths) {
    // Replace: return the values and the versions of the records that exist.
    return Map.of();
  }

  @Override
  public Map<String, Long> write(Collection<BlockingBackend.Write> writes) {
    // Replace: write each record in one atomic step if it still has the expected version. Return
    // the new versions of the records that were written.
    throw new UnsupportedOperationException("not implemented");
  }

  @Override
  public void close() {
    // Replace: close the connection, and abort any call that another thread is waiting for.
  }
}
