package io.primacy.election.jdbc.internal;

import io.primacy.election.spi.BackendException;
import java.util.List;

/**
 * The connected server's state, together with what the tables record about their owner.
 *
 * @param owner the server or cluster on which the tables were last used; empty if they are new, or
 *     if an administrator has cleared it to allow a switch to another server
 * @param isMarked whether a recovery has replaced the owner with a mark
 * @param isPromoted whether this server is known to be a promoted or restored copy of the owner
 * @param names the owners whose commits this server is known to have; the first is the name under
 *     which it would own the tables. That is its own name, or in MySQL its cluster's if it has one.
 *     May be empty if the storage is trusted
 * @param difference describes, for an error message, how this server differs from the owner, if it
 *     does
 * @param trustsStorage whether the underlying storage keeps every commit in a failover
 * @param isReplicated whether commits wait for a synchronous standby
 * @param lastVersion the highest version that this server can have issued
 * @param highestStored the highest version in the tables, or 0 if it cannot exceed {@code
 *     lastVersion}
 */
public record ServerState(
    String owner,
    boolean isMarked,
    boolean isPromoted,
    List<String> names,
    String difference,
    boolean trustsStorage,
    boolean isReplicated,
    long lastVersion,
    long highestStored) {

  private static final int SUPPORTED_FORMAT = 1;

  /** Returns whether the tables were last used on a server whose commits this one may lack. */
  boolean isAnotherServer() {
    return !trustsStorage && !owner.isEmpty() && !names.contains(owner);
  }

  /**
   * Rejects tables created by a newer version of Primacy.
   *
   * @param title the name of the database in messages
   */
  public static void requireFormat(String title, int format) {
    if (format > SUPPORTED_FORMAT) {
      throw BackendException.refused(
          "Primacy's tables in "
              + title
              + " have format "
              + format
              + ", and this version of Primacy supports only format "
              + SUPPORTED_FORMAT
              + ". Install the version that the other nodes use.");
    }
  }
}
