package io.primacy.election.mysql;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.BlockingBackend.RecordConnection;
import io.primacy.election.spi.BlockingBackend.Write;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.jdbc.JdbcLogin;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads and writes records on one connection.
 *
 * <p>The version of a record is {@code origin * 1000000000 + writes}. Each new record draws a new
 * origin, and each write adds 1, so versions do not repeat after a deletion, and no counter makes
 * all nodes wait for each other.
 */
final class Records implements RecordConnection {

  private static final String VERSION = "origin * " + ServerHistory.PER_ORIGIN + " + writes";

  private static final int MAX_BYTES = 1 << 20; // In one statement. The server limits its length.
  private static final int MAX_ATTEMPTS = 3;

  private final Database database;
  private final ServerHistory history;
  private final JdbcLogin login;
  private final long checkNanos;
  private final boolean isNode;
  private long writer; // Identifies a statement that changes records.
  private boolean exist; // Whether there are tables.
  private long nextCheck;

  /**
   * Begins to use a connection.
   *
   * @throws BackendException if an administrator must act first
   */
  Records(Database database, ServerHistory history, JdbcLogin login, BackendContext context)
      throws SQLException {
    this.database = database;
    this.history = history;
    this.login = login;
    this.checkNanos = context.lease().toNanos() / 2;
    this.writer = context.environment().nonce();
    this.isNode = !context.clientOnly();
    this.exist = history.check(database, isNode);
    this.nextCheck = System.nanoTime() + checkNanos;
  }

  @Override
  public Map<String, StoredRecord> read(Collection<String> paths) throws SQLException {
    checkAgain();
    Map<String, StoredRecord> records = new HashMap<>();
    // People can write a record of any size with SQL.
    select(
        paths,
        "LEFT(r.value, " + (StoredRecord.MAX_BYTES + 1) + ")",
        row -> records.put(row.getString(1), new StoredRecord(row.getLong(2), row.getBytes(4))));
    Map<String, Long> versions = new HashMap<>();
    records.forEach((path, record) -> versions.put(path, record.version()));
    history.read(versions, database);
    return records;
  }

  @Override
  public Map<String, Long> versions(Collection<String> paths) throws SQLException {
    checkAgain();
    Map<String, Long> versions = new HashMap<>();
    select(paths, "1", row -> versions.put(row.getString(1), row.getLong(2)));
    history.read(versions, database);
    return versions;
  }

  /* Settings change, and a server can leave its cluster, while a connection lasts. */
  private void checkAgain() throws SQLException {
    if (System.nanoTime() - nextCheck > 0) {
      exist = history.check(database, isNode);
      nextCheck = System.nanoTime() + checkNanos;
    }
  }

  /* One row at least, so that the condition is always returned. */
  private void select(Collection<String> paths, String value, Database.RowReader reader)
      throws SQLException {
    if (!exist) {
      return; // Without tables, there are no records.
    }
    database.query(
        "SELECT r.path, r."
            + VERSION.replace("writes", "r.writes")
            + ", s.here, "
            + value
            + " FROM (SELECT "
            + database.here()
            + " AS here) s LEFT JOIN primacy_record r ON r.path IN ("
            + Database.parameters(paths.size())
            + ")",
        row -> {
          if (!row.getBoolean(3)) {
            throw Problems.elsewhere();
          }
          if (row.getString(1) != null) {
            reader.read(row);
          }
        },
        paths.toArray());
  }

  @Override
  public Map<String, Long> write(Collection<Write> writes) throws SQLException {
    if (!exist) {
      exist = history.check(database, true);
    }
    Map<String, Long> versions = new HashMap<>();
    try {
      for (List<Write> part : parts(writes)) {
        versions.putAll(part.get(0).expectedVersion() == 0 ? create(part) : replace(part));
      }
    } catch (SQLException e) {
      throw Problems.explain(e, database);
    }
    history.committed(versions);
    return versions;
  }

  /* Only records to create, or only records to replace. */
  private static List<List<Write>> parts(Collection<Write> writes) {
    List<List<Write>> parts = new ArrayList<>();
    for (boolean isNew : new boolean[] {false, true}) {
      int bytes = MAX_BYTES + 1; // The first write begins a part, also an empty one.
      for (Write write : writes) {
        if ((write.expectedVersion() == 0) == isNew) {
          bytes += write.value().length;
          if (bytes > MAX_BYTES) {
            parts.add(new ArrayList<>());
            bytes = write.value().length;
          }
          parts.get(parts.size() - 1).add(write);
        }
      }
    }
    return parts;
  }

  private Map<String, Long> replace(List<Write> writes) throws SQLException {
    writer++;
    List<Object> parameters = new ArrayList<>(List.of(writer));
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
        changed(
            "UPDATE primacy_record FORCE INDEX (PRIMARY) SET writer = ?, value = CASE path"
                + values
                + " END, writes = writes + 1 WHERE "
                + database.here()
                + " AND ("
                + records
                + ")",
            parameters);
    Map<String, Long> versions = new HashMap<>();
    if (count > 0) {
      writes.forEach(write -> versions.put(write.path(), write.expectedVersion() + 1));
    }
    if (count > 0 && count < writes.size()) {
      versions.keySet().retainAll(writtenNow(versions.keySet()));
      if (versions.size() != count) {
        throw new SQLException("Another node has already replaced a record that was written");
      }
    }
    return versions;
  }

  private Collection<String> writtenNow(Collection<String> paths) throws SQLException {
    List<Object> parameters = new ArrayList<>(List.of(writer));
    parameters.addAll(paths);
    List<String> written = new ArrayList<>();
    database.query(
        "SELECT path FROM primacy_record WHERE writer = ? AND path IN ("
            + Database.parameters(paths.size())
            + ")",
        row -> written.add(row.getString(1)),
        parameters.toArray());
    return written;
  }

  /* If one of several records exists, the statement creates none. */
  private Map<String, Long> create(List<Write> writes) throws SQLException {
    List<Write> missing = writes;
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      try {
        return insert(missing);
      } catch (SQLException e) {
        if (e.getErrorCode() != Problems.DUPLICATE) {
          throw e;
        }
      }
      List<String> existing = new ArrayList<>();
      select(
          missing.stream().map(Write::path).toList(), "1", row -> existing.add(row.getString(1)));
      missing = missing.stream().filter(write -> !existing.contains(write.path())).toList();
      if (missing.isEmpty()) {
        return Map.of();
      }
    }
    throw new SQLException("Records are created and deleted again and again");
  }

  /*
   * The server rejects a path that is null. The number of rows is known before, so their origins
   * follow each other.
   */
  private Map<String, Long> insert(List<Write> writes) throws SQLException {
    writer++;
    List<Object> parameters = new ArrayList<>();
    StringBuilder rows = new StringBuilder();
    for (Write write : writes) {
      rows.append(rows.isEmpty() ? "" : ", ");
      rows.append("(IF(").append(database.here()).append(", ?, NULL), ?, ?)");
      parameters.addAll(List.of(write.path(), writer, write.value()));
    }
    int unused =
        changed("INSERT INTO primacy_record (path, writer, value) VALUES " + rows, parameters);
    Map<String, Long> versions = new HashMap<>();
    database.query(
        "SELECT LAST_INSERT_ID(), @@auto_increment_increment",
        row -> {
          long origin = row.getLong(1);
          for (Write write : writes) {
            versions.put(write.path(), origin * ServerHistory.PER_ORIGIN);
            origin += row.getLong(2);
          }
        });
    return versions;
  }

  /* After some errors, a single statement had no effect. */
  private int changed(String sql, List<Object> parameters) throws SQLException {
    for (int attempt = 1; ; attempt++) {
      try {
        return database.update(sql, parameters);
      } catch (SQLException e) {
        if (!Problems.hadNoEffect(e) || attempt == MAX_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  @Override
  public List<String> warnings() throws SQLException {
    return Problems.warnings(database, login, history.durability());
  }

  @Override
  public void close() {
    database.close();
  }
}
