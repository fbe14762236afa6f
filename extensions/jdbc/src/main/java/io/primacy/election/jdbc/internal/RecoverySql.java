package io.primacy.election.jdbc.internal;

import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.StoreRecovery.Rewrite;
import io.primacy.election.spi.StoreRecovery.VersionClock;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The SQL for a recovery, on one connection. Each method is effectively atomic: if it needs several
 * transactions, only the last one makes a significant change.
 *
 * <p>Primacy keeps internal rows in the record table. Their paths contain no slash, and their
 * versions count only their own changes.
 */
public interface RecoverySql {

  /**
   * The path of the row that holds the recovery's progress. The row is empty when no recovery is
   * under way.
   */
  String PROGRESS = "recovery";

  /** The time that corresponds to version 0 on the {@linkplain #clock version clock}. */
  Instant ZERO = Instant.parse("2026-01-01T00:00:00Z");

  /** An internal row. A missing row is empty and has version 0. */
  @SuppressWarnings("ArrayRecordComponent") // Rows are not compared.
  record Row(long version, byte[] value) {

    public static final Row MISSING = new Row(0, new byte[0]);
  }

  /** Reads an internal row. */
  Row row(String path) throws SQLException;

  /** Creates or replaces an internal row. */
  void put(String path, byte[] value) throws SQLException;

  /** Returns the versions of the records in all namespaces, up to the limit. */
  Map<String, Long> versions(int limit) throws SQLException;

  /** Reads records, without any check of the server. */
  Map<String, StoredRecord> read(Collection<String> paths) throws SQLException;

  /** Returns the server's time, and the mapping from time to versions. */
  VersionClock clock() throws SQLException;

  /** Returns what, if anything, an administrator must do before this user can {@link #finish}. */
  default Optional<String> missingPermission() throws SQLException {
    return Optional.empty();
  }

  /**
   * If the progress has the expected version, replaces it and {@linkplain ServerState#isMarked
   * marks} the tables.
   */
  void save(long expectedVersion, byte[] progress) throws SQLException;

  /** Rewrites the records that have their expected versions, and sets each to the new version. */
  void rewrite(List<Rewrite> records, long newVersion) throws SQLException;

  /**
   * If the progress row has the expected version: clears it, makes all future versions greater than
   * {@code floor + 1}, and replaces the recovery mark with this server as {@link HistorySql#find}
   * last read it.
   */
  void finish(long expectedVersion, long floor) throws SQLException;
}
