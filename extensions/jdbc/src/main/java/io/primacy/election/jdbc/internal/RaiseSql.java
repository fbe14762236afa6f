package io.primacy.election.jdbc.internal;

import java.sql.SQLException;
import java.util.Optional;

/**
 * The SQL that raises all versions on a new server without a recovery, on one connection. A raise
 * keeps fencing tokens from repeating on a server that should have all commits, but cannot prove
 * it.
 */
public interface RaiseSql {

  /** The path of the internal row that holds the note about the last raise. */
  String NOTE = "raised";

  /**
   * Returns whether unrelated servers can have the same name, so that only the {@linkplain
   * ServerIdentity#place place} tells them apart. All clients must then see the same place.
   */
  boolean hasAmbiguousNames();

  /**
   * Returns the statement, if any, that an administrator must run before this user can raise the
   * versions.
   */
  default Optional<String> missingGrant() throws SQLException {
    return Optional.empty();
  }

  /**
   * Atomically replaces the note, and puts all present and future versions above the floor. Changes
   * no record unless the note has the expected version and the tables have the owner that {@link
   * HistorySql#find} last read.
   *
   * @return whether this call raised the versions
   */
  boolean raise(long expectedVersion, byte[] note, long floor) throws SQLException;
}
