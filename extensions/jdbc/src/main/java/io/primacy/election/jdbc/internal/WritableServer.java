package io.primacy.election.jdbc.internal;

import io.primacy.election.spi.jdbc.ServerChoice;
import java.util.Optional;

/**
 * A writable server among those in a multi-host JDBC URL, with the facts needed to choose the
 * primary.
 *
 * @param identity equal for two addresses of one server, and for the members of a synchronous
 *     cluster
 * @param ownsTables whether the server has Primacy's tables, and they are not known to be a copy
 * @param lineage the server's position in a chain of failovers; empty if the server cannot be asked
 *     for it
 */
public record WritableServer<C extends SqlConnection>(
    C connection, String address, String identity, boolean ownsTables, Optional<Lineage> lineage)
    implements ServerChoice.Candidate<WritableServer<C>> {

  /**
   * A server's position in a chain of failovers.
   *
   * @param system an identifier that is the same for a primary and its standbys
   * @param timeline increases when a standby is promoted
   * @param isStranded whether commits wait for a standby, and none is connected
   */
  public record Lineage(long system, long timeline, boolean isStranded) {}

  @Override
  public boolean isReplacedBy(WritableServer<C> other) {
    if (lineage.isEmpty() || other.lineage.isEmpty()) {
      return false;
    }
    Lineage current = lineage.get();
    Lineage later = other.lineage.get();
    // A primary is replaced if it cannot commit, and one of its standbys has been promoted.
    return current.isStranded
        && current.system == later.system
        && current.timeline < later.timeline;
  }

  @Override
  public void close() {
    connection.close();
  }
}
