package io.primacy.example.sqlite;

import io.primacy.election.spi.BlockingBackend.RecordConnection;
import io.primacy.election.spi.BlockingBackend.Write;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.sqlite.SQLiteConfig;

/** An open connection to the SQLite file. Blocks only to wait for a lock. */
final class RecordFile implements RecordConnection {

  /*
   * A record's version is its row id. AUTOINCREMENT never reuses an id in the same file, even
   * after the row was deleted, and a replaced row gets a new id. So versions increase with every
   * write, across restarts and deletions by an operator.
   */
  private static final String SCHEMA =
      "CREATE TABLE IF NOT EXISTS record (version INTEGER PRIMARY KEY AUTOINCREMENT,"
          + " path TEXT NOT NULL UNIQUE, value BLOB NOT NULL)";

  private static final String READ = "SELECT version, value FROM record WHERE path = ?1";

  private static final String WRITE =
      "INSERT OR REPLACE INTO record (path, value) SELECT ?1, ?2"
          + " WHERE ?3 = coalesce((SELECT version FROM record WHERE path = ?1), 0)"
          + " RETURNING version";

  private final Connection connection;

  /** Opens or creates the file. Each later operation waits at most this long for a lock. */
  RecordFile(Path file, Duration lockTimeout) throws SQLException {
    SQLiteConfig config = new SQLiteConfig();
    config.setBusyTimeout((int) lockTimeout.toMillis());
    config.setJournalMode(SQLiteConfig.JournalMode.WAL); // Reads do not wait for writes.
    config.setSynchronous(SQLiteConfig.SynchronousMode.FULL); // Each commit reaches the disk.
    connection = config.createConnection("jdbc:sqlite:" + file);
    try {
      execute(SCHEMA);
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
  }

  @Override
  public Map<String, StoredRecord> read(Collection<String> paths) throws SQLException {
    Map<String, StoredRecord> found = new HashMap<>();
    try (PreparedStatement read = connection.prepareStatement(READ)) {
      for (String path : paths) {
        read.setString(1, path);
        try (ResultSet row = read.executeQuery()) {
          if (row.next()) {
            found.put(path, new StoredRecord(row.getLong(1), row.getBytes(2)));
          }
        }
      }
    }
    return found;
  }

  /* IMMEDIATE locks the file: no other process can write until the commit. */
  @Override
  public Map<String, Long> write(Collection<Write> writes) throws SQLException {
    Map<String, Long> versions = new HashMap<>();
    execute("BEGIN IMMEDIATE");
    try (PreparedStatement statement = connection.prepareStatement(WRITE)) {
      for (Write write : writes) {
        statement.setString(1, write.path());
        statement.setBytes(2, write.value());
        statement.setLong(3, write.expectedVersion());
        try (ResultSet row = statement.executeQuery()) {
          if (row.next()) {
            versions.put(write.path(), row.getLong(1));
          }
        }
      }
    }
    execute("COMMIT");
    return versions;
  }

  @Override
  public Map<String, Long> versions(Collection<String> paths) throws SQLException {
    Map<String, Long> versions = new HashMap<>();
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SELECT path, version FROM record")) {
      while (row.next()) {
        versions.put(row.getString(1), row.getLong(2));
      }
    }
    return versions;
  }

  /** Rolls back an open transaction. */
  @Override
  public void close() throws SQLException {
    connection.close();
  }

  private void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }
}
