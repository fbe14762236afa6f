package io.primacy.election.spi;

import io.primacy.election.spi.BlockingBackend.RecordConnection;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;

/** A write that waits in a {@link BlockingBackend}, with its purpose. */
@SuppressWarnings("ArrayRecordComponent") // Opaque bytes; writes are not compared.
record QueuedWrite(String path, long expectedVersion, byte[] value, WritePurpose purpose) {

  /** Executes a batch, and returns the new versions of the written records by path. */
  static Map<String, Long> execute(Collection<QueuedWrite> batch, RecordConnection connection)
      throws Exception {
    return connection.write(
        batch.stream()
            .map(each -> new BlockingBackend.Write(each.path, each.expectedVersion, each.value))
            .toList(),
        batch.stream().collect(Collectors.toMap(QueuedWrite::path, QueuedWrite::purpose)));
  }

  /** Returns whether this write starts or extends this node's lease. */
  boolean grantsLease() {
    return purpose == WritePurpose.OPEN_SESSION || purpose == WritePurpose.RENEW_SESSION;
  }

  /** Returns whether this write has priority, because a lease or a takeover depends on it. */
  boolean isUrgent() {
    return grantsLease() || purpose == WritePurpose.CLOSE_SESSION;
  }
}
