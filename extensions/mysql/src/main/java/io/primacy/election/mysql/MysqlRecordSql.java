package io.primacy.election.mysql;

import io.primacy.election.jdbc.internal.RecordSql;
import io.primacy.election.jdbc.internal.SqlConnection;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.BlockingBackend.Write;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.SharedSessions;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads and writes records on one connection.
 *
 * <p>The version of a record is {@code origin * 1000000000 + writes}. A new record takes its origin
 * from an auto-increment counter, so versions do not repeat after a deletion. An update only
 * increments the record's own {@code writes}, so updates never contend for that counter. For a few
 * days after a recovery, new records get {@link ReservedVersions} instead, which keeps tokens from
 * repeating if commits are lost again.
 */
final class MysqlRecordSql implements RecordSql {

  /**
   * Anyone with SQL access can write a record of any size, so read only enough bytes to show that a
   * record is too large.
   */
  static final String VALUE = "LEFT(value, " + (StoredRecord.MAX_BYTES + 1) + ")";

  static final String VERSION = "origin * " + Origins.VERSIONS_PER_ORIGIN + " + writes";

  private static final int MAX_ATTEMPTS = 3;

  /** Finds what is unsafe about the servers. */
  interface Warnings {
    List<String> find(MysqlConnection database) throws SQLException;
  }

  private final MysqlConnection database;
  private final Warnings warnings;
  // Each write statement stores a new id in the column "writer", so that its rows can be found.
  private long statementId;

  /**
   * @param statementId a random initial value for the ids of this connection's write statements
   */
  MysqlRecordSql(MysqlConnection database, Warnings warnings, long statementId) {
    this.database = database;
    this.warnings = warnings;
    this.statementId = statementId;
  }

  @Override
  public Found read(Collection<String> paths) throws SQLException {
    // This store never relies on a synchronous standby, so areReplicated is false.
    return new Found(
        read(database, database.sameServerCondition(), paths), /* areReplicated= */ false);
  }

  /**
   * Reads records.
   *
   * @param condition an SQL condition; the read fails if the server does not meet it
   */
  static Map<String, StoredRecord> read(
      MysqlConnection database, String condition, Collection<String> paths) throws SQLException {
    Map<String, StoredRecord> records = new HashMap<>();
    select(
        database,
        condition,
        paths,
        VALUE,
        row -> records.put(row.getString(1), new StoredRecord(row.getLong(2), row.getBytes(4))));
    return records;
  }

  @Override
  public Set<String> paths(int limit) throws SQLException {
    Set<String> paths = new HashSet<>();
    database.query(
        "SELECT path FROM primacy_record LIMIT " + limit, row -> paths.add(row.getString(1)));
    return paths;
  }

  @Override
  public Map<String, StoredRecord> openSessions(String after, int limit) throws SQLException {
    Map<String, StoredRecord> sessions = new LinkedHashMap<>();
    database.query(
        "SELECT path, "
            + VERSION
            + ", "
            + VALUE
            + " FROM primacy_record WHERE path > ? AND path LIKE ? AND INSTR(value, ?) > 0"
            + " ORDER BY path LIMIT "
            + limit,
        row -> sessions.put(row.getString(1), new StoredRecord(row.getLong(2), row.getBytes(3))),
        after,
        "%/sessions/%",
        SharedSessions.OPEN);
    return sessions;
  }

  @Override
  public Map<String, Long> versions(Collection<String> paths) throws SQLException {
    Map<String, Long> versions = new HashMap<>();
    select(
        database,
        database.sameServerCondition(),
        paths,
        "1",
        row -> versions.put(row.getString(1), row.getLong(2)));
    return versions;
  }

  /*
   * Selects each record's path, its version, the condition's result and valueSql, which is a
   * constant if the value is not needed. Fails if the condition is false, as when a proxy has
   * switched servers. The left join yields a row with that result even if no record exists.
   */
  private static void select(
      MysqlConnection database,
      String condition,
      Collection<String> paths,
      String valueSql,
      SqlConnection.RowReader reader)
      throws SQLException {
    database.query(
        "SELECT r.path, r."
            + VERSION.replace("writes", "r.writes")
            + ", s.here, "
            + valueSql
            + " FROM (SELECT "
            + condition
            + " AS here) s LEFT JOIN primacy_record r ON r.path IN ("
            + MysqlConnection.placeholders(paths.size())
            + ")",
        row -> {
          if (!row.getBoolean(3)) {
            throw MysqlErrors.serverChanged();
          }
          if (row.getString(1) != null) {
            reader.read(row);
          }
        },
        paths.toArray());
  }

  @Override
  public Map<String, Long> replace(List<Write> writes) throws SQLException {
    statementId++;
    List<Object> parameters = new ArrayList<>(List.of(statementId));
    StringBuilder values = new StringBuilder();
    StringBuilder records = new StringBuilder();
    for (Write write : writes) {
      values.append(" WHEN ? THEN ?");
      parameters.addAll(List.of(write.path(), write.value()));
      records.append(records.isEmpty() ? "" : " OR ").append("path = ? AND ");
      records.append(VERSION).append(" = ?");
    }
    writes.forEach(write -> parameters.addAll(List.of(write.path(), write.expectedVersion())));
    int count =
        updateWithRetries(
            "UPDATE primacy_record FORCE INDEX (PRIMARY) SET writer = ?, value = CASE path"
                + values
                + " END, writes = writes + 1 WHERE "
                + database.sameServerCondition()
                + " AND ("
                + records
                + ")",
            parameters);
    Map<String, Long> versions = new HashMap<>();
    if (count > 0) {
      writes.forEach(write -> versions.put(write.path(), write.expectedVersion() + 1));
    }
    // The row count does not say which writes succeeded, so look for the rows with this statement's
    // id.
    if (count > 0 && count < writes.size()) {
      versions.keySet().retainAll(pathsWrittenByLastStatement(versions.keySet()));
      // If a row has been overwritten since, its id is gone, and the outcome is unknown.
      if (versions.size() != count) {
        throw new SQLException("Another node has already replaced a record that was written");
      }
    }
    return versions;
  }

  private Collection<String> pathsWrittenByLastStatement(Collection<String> paths)
      throws SQLException {
    List<Object> parameters = new ArrayList<>(List.of(statementId));
    parameters.addAll(paths);
    List<String> written = new ArrayList<>();
    database.query(
        "SELECT path FROM primacy_record WHERE writer = ? AND path IN ("
            + MysqlConnection.placeholders(paths.size())
            + ")",
        row -> written.add(row.getString(1)),
        parameters.toArray());
    return written;
  }

  /*
   * The INSERT creates nothing if any record already exists, but still uses up origins. So those
   * records are left out first.
   */
  @Override
  public Map<String, Long> create(List<Write> writes) throws SQLException {
    for (int attempt = 0; attempt <= MAX_ATTEMPTS; attempt++) {
      Set<String> existing = versions(writes.stream().map(Write::path).toList()).keySet();
      List<Write> missing =
          writes.stream().filter(write -> !existing.contains(write.path())).toList();
      if (missing.isEmpty()) {
        // 'primacy doctor' tests the privilege to write by creating a record that exists, so run an
        // INSERT that needs the privilege but adds no row.
        database.execute(
            "INSERT INTO primacy_record (path, value) SELECT '', '' FROM DUAL WHERE FALSE");
        return Map.of();
      }
      try {
        return insert(missing);
      } catch (SQLException e) {
        if (e.getErrorCode() != MysqlErrors.DUPLICATE) {
          throw e;
        }
      }
    }
    throw new SQLException("Records keep being created and deleted concurrently");
  }

  private Map<String, Long> insert(List<Write> writes) throws SQLException {
    Optional<ReservedVersions> reserved = ReservedVersions.current(database);
    return reserved.isPresent()
        ? insertReserved(writes, reserved.get())
        : insertWithNewOrigins(writes);
  }

  /*
   * Inserts records with reserved versions, which the server computes. LAST_INSERT_ID(expr) keeps
   * the computed value for this connection. Reading the rows back would not do, because another
   * node may change them at once.
   */
  private Map<String, Long> insertReserved(List<Write> writes, ReservedVersions reserved)
      throws SQLException {
    insertRows(
        writes,
        database.sameServerCondition() + " AND " + reserved.stillAppliesSql(),
        reserved.firstOrigin() + ", LAST_INSERT_ID(" + reserved.initialWritesColumnSql() + ")");
    Map<String, Long> versions = new HashMap<>();
    long first = reserved.firstOrigin() * Origins.VERSIONS_PER_ORIGIN;
    // Without "0 +", a proxy may answer the query itself, and return the origin instead.
    long version = first + database.number("SELECT 0 + LAST_INSERT_ID()");
    writes.forEach(write -> versions.put(write.path(), version));
    return versions;
  }

  /* The row count is known in advance, so the rows get consecutive auto-increment values. */
  private Map<String, Long> insertWithNewOrigins(List<Write> writes) throws SQLException {
    // A NULL origin makes the server take the counter's next value.
    insertRows(writes, database.sameServerCondition(), "NULL, 0");
    Map<String, Long> versions = new HashMap<>();
    database.query(
        "SELECT LAST_INSERT_ID(), @@auto_increment_increment",
        row -> {
          long origin = row.getLong(1);
          for (Write write : writes) {
            versions.put(write.path(), origin * Origins.VERSIONS_PER_ORIGIN);
            origin += row.getLong(2);
          }
        });
    return versions;
  }

  /* If the condition fails, the path evaluates to NULL and the INSERT is rejected. */
  private void insertRows(List<Write> writes, String condition, String originAndWrites)
      throws SQLException {
    statementId++;
    List<Object> parameters = new ArrayList<>();
    writes.forEach(write -> parameters.addAll(List.of(write.path(), statementId, write.value())));
    String row = "(IF(" + condition + ", ?, NULL), ?, ?, " + originAndWrites + ")";
    updateWithRetries(
        "INSERT INTO primacy_record (path, writer, value, origin, writes) VALUES "
            + String.join(", ", Collections.nCopies(writes.size(), row)),
        parameters);
  }

  /*
   * Executes an update, and retries it after errors that guarantee that it had no effect.
   */
  private int updateWithRetries(String sql, List<Object> parameters) throws SQLException {
    for (int attempt = 1; ; attempt++) {
      try {
        return database.update(sql, parameters);
      } catch (SQLException e) {
        if (!MysqlErrors.hadNoEffect(e) || attempt == MAX_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  @Override
  public List<String> warnings() throws SQLException {
    return warnings.find(database);
  }

  @Override
  public BackendException explain(SQLException failure, boolean mayWrite) {
    return MysqlTables.explain(failure, database);
  }

  @Override
  public void close() {
    database.close();
  }
}
