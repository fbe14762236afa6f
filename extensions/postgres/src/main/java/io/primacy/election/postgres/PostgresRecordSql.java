package io.primacy.election.postgres;

import io.primacy.election.jdbc.internal.RecordSql;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.BlockingBackend.Write;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.SharedSessions;
import io.primacy.election.spi.WritePurpose;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads and writes records in PostgreSQL, and notifies other nodes of changes, on one connection.
 */
final class PostgresRecordSql implements RecordSql {

  private static final Logger LOG = System.getLogger(PostgresRecordSql.class.getName());

  /*
   * Base64 is more compact than PostgreSQL's hex format. Decoding needs the MIME variant, because
   * PostgreSQL's encode() inserts line breaks.
   */
  private static final Base64.Encoder TO_BASE64 = Base64.getEncoder();

  private static final Base64.Decoder FROM_BASE64 = Base64.getMimeDecoder();

  /*
   * Selects path, version, value, and whether commits wait for a standby, in which case the reader
   * must wait until what it read is replicated. The caller appends the list of paths. Anyone with
   * SQL access can write a record of any size, so the server sends only enough bytes to show that a
   * record is too large.
   */
  private static final String READ =
      "SELECT path p, version v, encode(substr(value, 1, "
          + (StoredRecord.MAX_BYTES + 1)
          + "), 'base64') b, current_setting('synchronous_standby_names') <> '' r"
          + " FROM %1$s.record WHERE path = ANY";

  /*
   * These statements are prepared, so that requests are short and are not planned each time. The
   * placeholders are the schema (1), READ (2), and the query for the notification channel (3). The
   * two writes return the position and new version of each input that took effect; a row that
   * another transaction has locked is not replaced. announce_changes creates the random secret
   * behind the channel's name if it is missing. Nobody can listen before that, so it then notifies
   * no channel.
   */
  private static final String STATEMENTS =
      """
      PREPARE read_records(text[]) AS
        %2$s($1);
      PREPARE replace_records(text[], int8[], text[]) AS
        WITH locked AS MATERIALIZED (
          SELECT i.* FROM unnest($1, $2, $3) WITH ORDINALITY AS i(path, expected, value, number)
            JOIN %1$s.record r ON r.path = i.path AND r.version = i.expected
            FOR UPDATE OF r SKIP LOCKED)
        UPDATE %1$s.record r
          SET value = decode(l.value, 'base64'), version = nextval('%1$s.version')
          FROM locked l WHERE r.path = l.path AND r.version = l.expected
          RETURNING l.number, r.version;
      PREPARE create_records(text[], int8[], text[]) AS
        WITH input AS MATERIALIZED (
          SELECT * FROM unnest($1, $2, $3) WITH ORDINALITY AS i(path, expected, value, number)
            ORDER BY path),
        created AS (
          INSERT INTO %1$s.record (path, version, value)
            SELECT path, nextval('%1$s.version'), decode(value, 'base64') FROM input
            ON CONFLICT DO NOTHING RETURNING path, version)
        SELECT number, version FROM created JOIN input USING (path);
      PREPARE announce_changes(text[]) AS
        WITH created AS (
          INSERT INTO %1$s.record (path, version, value)
            SELECT 'channel', 0, convert_to(gen_random_uuid()::text, 'UTF8')
            WHERE NOT EXISTS (SELECT FROM %1$s.record WHERE path = 'channel')
            ON CONFLICT DO NOTHING)
        SELECT set_config('synchronous_commit', 'off', true),
          (SELECT pg_notify(channel, change) FROM (%3$s) AS secret(channel))
        FROM unnest($1) AS change;
      """;

  private final PostgresConnection database;
  private boolean statementsPrepared;

  PostgresRecordSql(PostgresConnection database) {
    this.database = database;
  }

  /*
   * Prepares the statements lazily, because the tables must exist first.
   */
  private void prepareStatements() throws SQLException {
    if (!statementsPrepared) {
      String schema = database.schema();
      database.execute(
          STATEMENTS.formatted(
              schema, READ.formatted(schema), PostgresConnection.CHANNEL.formatted(schema)));
      statementsPrepared = true;
    }
  }

  @Override
  public Found read(Collection<String> paths) throws SQLException {
    prepareStatements();
    return read(database, "EXECUTE read_records(?)", paths);
  }

  /** Reads records on a connection that has no prepared statements. */
  static Found readUnprepared(PostgresConnection database, Collection<String> paths)
      throws SQLException {
    return read(database, READ + "(?)", paths);
  }

  private static Found read(PostgresConnection database, String sql, Collection<String> paths)
      throws SQLException {
    Map<String, StoredRecord> records = new HashMap<>();
    Set<Boolean> waitsForStandby = new HashSet<>();
    database.query(
        sql,
        row -> {
          records.put(
              row.getString(1),
              new StoredRecord(row.getLong(2), FROM_BASE64.decode(row.getString(3))));
          waitsForStandby.add(row.getBoolean(4));
        },
        (Object) paths.toArray(String[]::new));
    return new Found(records, waitsForStandby.contains(true));
  }

  @Override
  public Set<String> paths(int limit) throws SQLException {
    Set<String> paths = new HashSet<>();
    database.query("SELECT path FROM %s.record LIMIT " + limit, row -> paths.add(row.getString(1)));
    return paths;
  }

  @Override
  public Map<String, StoredRecord> openSessions(String after, int limit) throws SQLException {
    Map<String, StoredRecord> sessions = new LinkedHashMap<>();
    database.query(
        "SELECT path, version, encode(substr(value, 1, "
            + (StoredRecord.MAX_BYTES + 1)
            + "), 'base64') FROM %s.record WHERE path > ? AND path LIKE ?"
            + " AND position(convert_to(?, 'UTF8') IN value) > 0 ORDER BY path LIMIT "
            + limit,
        row ->
            sessions.put(
                row.getString(1),
                new StoredRecord(row.getLong(2), FROM_BASE64.decode(row.getString(3)))),
        after,
        "%/sessions/%",
        SharedSessions.OPEN);
    return sessions;
  }

  @Override
  public Map<String, Long> versions(Collection<String> paths) throws SQLException {
    return database.versions(paths);
  }

  /*
   * The new version is taken from the sequence while the record is locked, so it is higher than all
   * earlier ones.
   */
  @Override
  public Map<String, Long> replace(List<Write> writes) throws SQLException {
    return write("EXECUTE replace_records(?, ?, ?)", writes);
  }

  /*
   * Inserting in path order prevents a deadlock between nodes that create the same records.
   */
  @Override
  public Map<String, Long> create(List<Write> writes) throws SQLException {
    return write("EXECUTE create_records(?, ?, ?)", writes);
  }

  private Map<String, Long> write(String sql, List<Write> writes) throws SQLException {
    prepareStatements();
    Map<String, Long> versions = new HashMap<>();
    database.query(
        sql,
        row -> versions.put(writes.get(row.getInt(1) - 1).path(), row.getLong(2)),
        writes.stream().map(Write::path).toArray(String[]::new),
        writes.stream().map(Write::expectedVersion).toArray(Long[]::new),
        writes.stream()
            .map(write -> TO_BASE64.encodeToString(write.value()))
            .toArray(String[]::new));
    database.requireReplicated();
    return versions;
  }

  /*
   * announce_changes turns synchronous_commit off, to wait for neither the disk nor a standby, because PostgreSQL serializes the
   * commits of all transactions that send notifications, server-wide.
   *
   * Renewals are left to polling: each notification wakes every listener in the database, so the
   * load would grow with the square of the number of nodes.
   */
  @Override
  public void announce(
      List<Write> writes, Map<String, Long> versions, Map<String, WritePurpose> purposes) {
    List<String> changes = new ArrayList<>();
    for (Write write : writes) {
      Long version = versions.get(write.path());
      if (version != null && purposes.get(write.path()) != WritePurpose.RENEW_SESSION) {
        changes.add(write.path() + " " + version);
      }
    }
    if (changes.isEmpty()) {
      return;
    }
    try {
      database.query(
          "EXECUTE announce_changes(?)", row -> {}, (Object) changes.toArray(String[]::new));
    } catch (SQLException e) {
      // The server's queue may be full, or another transaction with notifications may take long.
      // The writes are committed all the same, and polling finds them. If the connection is broken,
      // the next call reports that.
      LOG.log(Level.DEBUG, "Other nodes were not notified of a change", e);
    }
  }

  @Override
  public BackendException explain(SQLException failure, boolean mayWrite) {
    return PostgresTables.explain(
        failure, database, mayWrite ? PostgresTables.Use.WRITE : PostgresTables.Use.READ);
  }

  @Override
  public void close() {
    database.close();
  }
}
