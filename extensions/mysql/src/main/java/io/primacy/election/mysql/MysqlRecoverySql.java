package io.primacy.election.mysql;

import io.primacy.election.jdbc.internal.RecoverySql;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.StoreRecovery.Rewrite;
import io.primacy.election.spi.StoreRecovery.VersionClock;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The SQL for a recovery on MySQL and MariaDB. {@link MysqlRecordSql} explains how the columns
 * {@code origin} and {@code writes} form a version. The record table also has <em>internal
 * rows</em>, such as the recovery's progress, whose paths contain no slash. They are inserted with
 * origin 1, so they consume no auto-increment value, and they count their changes in {@code
 * writes}.
 */
final class MysqlRecoverySql implements RecoverySql {

  private static final Logger LOG = System.getLogger(MysqlRecoverySql.class.getName());

  /**
   * Replaces the name in the server table during a recovery, so that no node uses the tables. It is
   * stored, so its text cannot change.
   */
  static final String RECOVERY_MARK = "a recovery that is under way";

  /*
   * The rate at which a recovery converts the server's time into a version. It allows for one new
   * record every 333 s and keeps versions below 2^53 until the year 2121.
   */
  private static final long VERSIONS_PER_MILLI = 3000;

  private final MysqlConnection database;
  private final Supplier<String> owner;

  /**
   * @param owner the owner to store in the server table when the recovery finishes
   */
  MysqlRecoverySql(MysqlConnection database, Supplier<String> owner) {
    this.database = database;
    this.owner = owner;
  }

  @Override
  public Row row(String path) throws SQLException {
    List<Row> found = new ArrayList<>();
    database.query(
        "SELECT writes, " + MysqlRecordSql.VALUE + " FROM primacy_record WHERE path = ?",
        row -> found.add(new Row(row.getLong(1), row.getBytes(2))),
        path);
    return found.isEmpty() ? Row.MISSING : found.getFirst();
  }

  @Override
  public void put(String path, byte[] value) throws SQLException {
    if (!insertIfAbsent(path, Origins.VERSIONS_PER_ORIGIN, value)) {
      update("UPDATE primacy_record SET value = ? WHERE path = ?", List.of(value, path));
    }
  }

  /*
   * Inserts a row, or returns false if it exists. It checks first, because the driver would log a
   * failed INSERT as a warning.
   */
  boolean insertIfAbsent(String path, long version, byte[] value) throws SQLException {
    if (database.query("SELECT 1 FROM primacy_record WHERE path = ?", row -> {}, path) > 0) {
      return false;
    }
    update(
        "INSERT IGNORE INTO primacy_record (path, origin, writes, value)"
            + " SELECT ?, ?, ?, ? FROM DUAL WHERE TRUE",
        List.of(
            path,
            version / Origins.VERSIONS_PER_ORIGIN,
            version % Origins.VERSIONS_PER_ORIGIN,
            value));
    return true;
  }

  @Override
  public Map<String, Long> versions(int limit) throws SQLException {
    Map<String, Long> versions = new HashMap<>();
    database.query(
        "SELECT path, "
            + MysqlRecordSql.VERSION
            + " FROM primacy_record WHERE INSTR(path, '/') > 0 LIMIT ?",
        row -> versions.put(row.getString(1), row.getLong(2)),
        limit);
    return versions;
  }

  @Override
  public Map<String, StoredRecord> read(Collection<String> paths) throws SQLException {
    return MysqlRecordSql.read(database, "TRUE", paths);
  }

  @Override
  public VersionClock clock() throws SQLException {
    long millis =
        database.number(
            "SELECT TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(6)) DIV 1000");
    return new VersionClock(Instant.ofEpochMilli(millis), ZERO, VERSIONS_PER_MILLI);
  }

  @Override
  public void save(long expectedVersion, byte[] progress) throws SQLException {
    if (expectedVersion == 0) {
      insertIfAbsent(PROGRESS, Origins.VERSIONS_PER_ORIGIN, new byte[0]);
    }
    replaceProgress(expectedVersion, progress, RECOVERY_MARK);
  }

  private void replaceProgress(long expectedVersion, byte[] progress, String newOwner)
      throws SQLException {
    update(
        "UPDATE primacy_record r, primacy_server s SET r.value = ?, r.writes = r.writes + 1,"
            + " s.history = ? WHERE r.path = ? AND r.writes = ?",
        List.of(progress, newOwner, PROGRESS, expectedVersion));
  }

  @Override
  public void rewrite(List<Rewrite> records, long newVersion) throws SQLException {
    // A CASE needs at least one branch, even if no record gets a new value.
    StringBuilder values = new StringBuilder(" WHEN '' THEN value");
    List<String> conditions = new ArrayList<>();
    List<Object> parameters = new ArrayList<>();
    List<Object> expected = new ArrayList<>();
    for (Rewrite record : records) {
      if (record.version() == 0) {
        insertIfAbsent(record.path(), newVersion, record.value().orElseThrow());
        continue;
      }
      if (record.value().isPresent()) {
        values.append(" WHEN ? THEN ?");
        parameters.addAll(List.of(record.path(), record.value().get()));
      }
      conditions.add("path = ? AND " + MysqlRecordSql.VERSION + " = ?");
      expected.addAll(List.of(record.path(), record.version()));
    }
    if (!conditions.isEmpty()) {
      parameters.addAll(
          List.of(
              newVersion / Origins.VERSIONS_PER_ORIGIN, newVersion % Origins.VERSIONS_PER_ORIGIN));
      parameters.addAll(expected);
      update(
          "UPDATE primacy_record FORCE INDEX (PRIMARY) SET value = CASE path"
              + values
              + " ELSE value END, origin = ?, writes = ? WHERE ("
              + String.join(" OR ", conditions)
              + ")",
          parameters);
    }
  }

  @Override
  public void finish(long expectedVersion, long floor) throws SQLException {
    if (raiseFutureVersions(PROGRESS, expectedVersion, floor, expectedVersion + 1)) {
      update(
          "UPDATE primacy_record SET value = ? WHERE path = ?",
          List.of(new byte[0], Membership.GROUP_ROW_PATH));
      replaceProgress(expectedVersion, new byte[0], owner.get());
    }
  }

  /**
   * Makes new records start above the floor, a version chosen to exceed any that was lost. Setting
   * a higher origin in any row raises the auto-increment counter, which avoids the need for the
   * ALTER privilege.
   *
   * @param progressVersion the version of the recovery's row once the floor applies
   * @return false if the internal row at {@code path} does not have the expected version
   */
  boolean raiseFutureVersions(String path, long expectedVersion, long floor, long progressVersion)
      throws SQLException {
    ReservedVersions reserved =
        new ReservedVersions(
            floor, database.number("SELECT " + ReservedVersions.TICKS), progressVersion);
    long origin = reserved.lastOrigin();
    update(
        "UPDATE primacy_record SET origin = GREATEST(origin, ?) WHERE path = ? AND writes = ?",
        List.of(origin, path, expectedVersion));
    boolean isRaised = Origins.nextOrigin(database) > origin;
    if (row(path).version() != expectedVersion) {
      return false;
    }
    if (!isRaised) {
      throw new SQLException(
          "The auto-increment counter of primacy_record did not increase. Execute: ALTER"
              + " TABLE primacy_record"
              + (" AUTO_INCREMENT = " + (origin + 1)));
    }
    if (Origins.hasDrawnAfter(origin, database)) {
      LOG.log(
          Level.WARNING,
          "MySQL: the auto-increment counter of primacy_record is ahead of the server's clock. If"
              + " the lost commits have created an election or a set of locks, its fencing tokens can"
              + " repeat. Check the highest token that your resources have seen.");
    }
    // Store the reserved range, unless another process has stored one with the same or a higher
    // floor.
    insertIfAbsent(ReservedVersions.PATH, Origins.VERSIONS_PER_ORIGIN, new byte[0]);
    update(
        "UPDATE primacy_record SET writes = ?, value = ? WHERE path = ? AND writes < ?",
        List.of(floor, reserved.encode(), ReservedVersions.PATH, floor));
    return true;
  }

  /*
   * Executes a statement that ends with a WHERE clause, adding the condition that the server is
   * still the same.
   */
  int update(String sql, List<Object> parameters) throws SQLException {
    try {
      return database.update(sql + " AND " + database.sameServerCondition(), parameters);
    } catch (SQLException e) {
      throw MysqlTables.explain(e, database);
    }
  }
}
