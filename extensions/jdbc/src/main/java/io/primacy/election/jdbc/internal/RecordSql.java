package io.primacy.election.jdbc.internal;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.BlockingBackend.Write;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.WritePurpose;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The SQL for records, on one connection. Used only while the tables are known to exist. */
public interface RecordSql extends AutoCloseable {

  /**
   * The records that exist, by path.
   *
   * @param areReplicated whether commits wait for a synchronous standby
   */
  record Found(Map<String, StoredRecord> records, boolean areReplicated) {}

  /**
   * Reads records. An oversized record is truncated to just enough bytes to show that it is too
   * large.
   */
  Found read(Collection<String> paths) throws SQLException;

  /** Returns the versions of the records that exist. */
  Map<String, Long> versions(Collection<String> paths) throws SQLException;

  /**
   * Replaces each record that has the expected version, in one transaction. May skip records that
   * another transaction has locked.
   *
   * @param writes at most one per path, sorted by path
   * @return the new version for each write that took effect, by path
   */
  Map<String, Long> replace(List<Write> writes) throws SQLException;

  /** Like {@link #replace}, for records that must not exist yet. */
  Map<String, Long> create(List<Write> writes) throws SQLException;

  /**
   * Tells other nodes about committed writes, if the database can do that.
   *
   * @param versions what {@link #replace} or {@link #create} returned for these writes
   */
  default void announce(List<Write> writes, Map<String, Long> versions) {}

  /**
   * Like {@link #announce(List, Map)}, but with each write's purpose, so that a store can leave out
   * session renewals.
   *
   * @param purposes the reason for each write, by path
   */
  default void announce(
      List<Write> writes, Map<String, Long> versions, Map<String, WritePurpose> purposes) {
    announce(writes, versions);
  }

  /** Returns the paths of the records in all namespaces, up to the limit. */
  Set<String> paths(int limit) throws SQLException;

  /**
   * Returns the first open sessions after the given path, from all namespaces, in the order of the
   * primary key. A session is open if its value contains {@link
   * io.primacy.election.spi.SharedSessions#OPEN}. Nodes use this to find and close dead sessions,
   * which can hold up a recovery if a store does not override this method.
   */
  default Map<String, StoredRecord> openSessions(String after, int limit) throws SQLException {
    return Map.of();
  }

  /** Returns problems with the configuration of the server. */
  default List<String> warnings() throws SQLException {
    return List.of();
  }

  /**
   * Like {@link Dialect#explain}, with the SQL for an administrator if a permission is missing.
   *
   * @param mayWrite whether this process needs the permissions to write
   */
  BackendException explain(SQLException failure, boolean mayWrite);

  /** Closes the connection. Any thread may call this. */
  @Override
  void close();
}
