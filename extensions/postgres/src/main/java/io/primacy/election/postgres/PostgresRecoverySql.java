package io.primacy.election.postgres;

import io.primacy.election.jdbc.internal.Dialect;
import io.primacy.election.jdbc.internal.RecoverySql;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.StoreRecovery.Rewrite;
import io.primacy.election.spi.StoreRecovery.VersionClock;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The SQL that recovers a PostgreSQL store after it may have lost writes, on one connection. */
final class PostgresRecoverySql implements RecoverySql {

  /**
   * The value that replaces the system identifier in the table {@code server} during a recovery. It
   * cannot clash with a real identifier, which starts with a timestamp.
   */
  static final long RECOVERY_MARK = -1;

  /*
   * The rate at which a recovery converts the server's clock into a version. It allows 100,000
   * writes per second and keeps versions below 2^53 for 2,800 years.
   */
  private static final long VERSIONS_PER_MILLI = 100;

  /*
   * Inserts the records whose expected version is 0, and updates the others if their version
   * matches. A NULL value keeps the stored one.
   */
  private static final String REWRITE =
      """
      WITH input AS MATERIALIZED (
        SELECT path, expected, decode(value, 'base64') AS value, ?::int8 AS version
          FROM unnest(?::text[], ?::int8[], ?::text[]) AS i(path, expected, value)),
      created AS (
        INSERT INTO %1$s.record (path, version, value)
          SELECT path, version, value FROM input WHERE expected = 0 ON CONFLICT DO NOTHING)
      UPDATE %1$s.record r SET version = i.version, value = coalesce(i.value, r.value)
        FROM input i WHERE r.path = i.path AND r.version = i.expected RETURNING 1
      """;

  /*
   * Starts a statement with a compare-and-set of the recovery's progress. The rest selects from
   * "changed", and so takes effect only if that succeeded.
   */
  private static final String UPDATE_PROGRESS =
      "WITH changed AS (UPDATE %1$s.record SET value = ?, version = version + 1"
          + (" WHERE path = '" + PROGRESS + "' AND version = ? RETURNING 1)");

  /*
   * Advances the sequence to at least the given version. Runs while the progress row is locked, so
   * a process that was paused cannot lower the sequence.
   */
  private static final String RAISE_SEQUENCE =
      ", raised AS (SELECT setval('%1$s.version', greatest(?, (SELECT last_value FROM %1$s.version),"
          + " (SELECT max(version) FROM %1$s.record))) FROM changed)";

  /** A row of the {@code server} table. */
  record Owner(long system, long timeline, boolean isLossless) {}

  /** The {@code server} table. */
  interface ServerTable {

    /** Returns the row that names the connected server, as it was last read. */
    Owner connectedServer();

    /** Executes a statement that changes the table. */
    void update(String sql, Object... parameters) throws SQLException;
  }

  private final PostgresConnection database;
  private final ServerTable server;

  PostgresRecoverySql(PostgresConnection database, ServerTable server) {
    this.database = database;
    this.server = server;
  }

  @Override
  public Row row(String path) throws SQLException {
    List<Row> found = new ArrayList<>();
    database.query(
        "SELECT version, substr(value, 1, "
            + (StoredRecord.MAX_BYTES + 1)
            + ") FROM %s.record WHERE path = ?",
        row -> found.add(new Row(row.getLong(1), row.getBytes(2))),
        path);
    return found.isEmpty() ? Row.MISSING : found.getFirst();
  }

  @Override
  public void put(String path, byte[] value) throws SQLException {
    database.query(
        "INSERT INTO %s.record (path, version, value) VALUES (?, 0, ?)"
            + " ON CONFLICT (path) DO UPDATE SET value = excluded.value RETURNING 1",
        row -> {}, path, value);
  }

  @Override
  public Map<String, Long> versions(int limit) throws SQLException {
    // Paths without a slash belong to internal rows, which are not records.
    Map<String, Long> versions = new HashMap<>();
    database.query(
        "SELECT path, version FROM %s.record WHERE strpos(path, '/') > 0 AND version > 0 LIMIT ?",
        row -> versions.put(row.getString(1), row.getLong(2)), limit);
    return versions;
  }

  @Override
  public Map<String, StoredRecord> read(Collection<String> paths) throws SQLException {
    return PostgresRecordSql.readUnprepared(database, paths).records();
  }

  @Override
  public VersionClock clock() throws SQLException {
    long millis = database.number("SELECT (extract(epoch FROM clock_timestamp()) * 1000)::int8");
    return new VersionClock(Instant.ofEpochMilli(millis), ZERO, VERSIONS_PER_MILLI);
  }

  @Override
  public Optional<String> missingPermission() throws SQLException {
    return missingGrant(database)
        .map(grant ->
            "This role may not raise the versions. Run 'primacy accept --reason"
                + " old-server-stopped' as the owner of the schema, or ask an administrator to"
                + " run this in the database:\n"
                + grant);
  }

  /** Returns the GRANT that this role needs to advance the version sequence, if it lacks it. */
  static Optional<String> missingGrant(PostgresConnection database) throws SQLException {
    if (database.number("SELECT has_sequence_privilege('%s.version', 'UPDATE')::int") > 0) {
      return Optional.empty();
    }
    return Optional.of(
        "GRANT UPDATE ON SEQUENCE %s.version TO %s;".formatted(database.schema(), database.user())
            + Dialect.END_OF_SQL);
  }

  @Override
  public void save(long expectedVersion, byte[] progress) throws SQLException {
    if (expectedVersion == 0) {
      createRow(database, PROGRESS);
    }
    server.update(
        UPDATE_PROGRESS + " UPDATE %1$s.server SET system = ? FROM changed RETURNING 1",
        progress,
        expectedVersion,
        RECOVERY_MARK);
  }

  /** Creates an empty internal row, such as the one for a recovery's progress, unless it exists. */
  static void createRow(PostgresConnection database, String path) throws SQLException {
    database.query(
        "INSERT INTO %s.record (path, version, value) VALUES (?, 0, '')"
            + " ON CONFLICT DO NOTHING RETURNING 1",
        row -> {}, path);
  }

  @Override
  public void rewrite(List<Rewrite> records, long newVersion) throws SQLException {
    database.query(
        REWRITE,
        row -> {},
        newVersion,
        records.stream().map(Rewrite::path).toArray(String[]::new),
        records.stream().map(Rewrite::version).toArray(Long[]::new),
        records.stream()
            .map(record -> record.value().map(Base64.getEncoder()::encodeToString).orElse(null))
            .toArray(String[]::new));
  }

  @Override
  public void finish(long expectedVersion, long floor) throws SQLException {
    Owner owner = server.connectedServer();
    server.update(
        UPDATE_PROGRESS
            + RAISE_SEQUENCE
            + " UPDATE %1$s.server SET system = ?, timeline = ?, replicated = ? FROM raised"
            + " RETURNING 1",
        new byte[0],
        expectedVersion,
        floor + 1,
        owner.system(),
        owner.timeline(),
        owner.isLossless());
  }
}
