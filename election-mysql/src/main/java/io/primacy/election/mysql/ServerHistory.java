package io.primacy.election.mysql;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.jdbc.MysqlDurability;
import io.primacy.election.spi.jdbc.ServerMemory;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes sure that the connected server has everything that was committed before, and does not lose
 * commits when it fails. Nothing is read from another server or written to it until an
 * administrator accepts it.
 *
 * <p>The table {@code primacy_server} names the server, or the cluster, whose members have all
 * commits. Confined to one thread.
 */
final class ServerHistory {

  /** The distance between the first versions of two records, created one after the other. */
  static final long PER_ORIGIN = 1_000_000_000;

  private static final int FORMAT = 1;

  /* More records than all nodes create between a backup and its restoration. */
  private static final long ORIGINS_TO_SKIP = 100_000;

  /*
   * If the wait is interrupted, the rest has no effect. The new record raises the counter for
   * origins, which outlives it.
   */
  private static final String ACCEPTANCE =
      "SET @waited = NULL, SESSION sql_safe_updates = 0; SET @waited = SLEEP(%2$d);"
          + " START TRANSACTION; DELETE FROM primacy_record WHERE @waited = 0;"
          + " INSERT INTO primacy_record (path, origin, value) SELECT 'accepted', %1$d, '' FROM DUAL"
          + " WHERE @waited = 0; DELETE FROM primacy_record WHERE @waited = 0;"
          + " UPDATE primacy_server SET history = '' WHERE @waited = 0; COMMIT;"
          + Tables.END;

  /* A new table does not have it. */
  private static final Pattern COUNTER = Pattern.compile(" AUTO_INCREMENT=(\\d+)");

  private final MysqlDurability durability;
  private final ServerMemory memory;

  /**
   * @param lease how long a node can lead after the old server has stopped
   */
  ServerHistory(MysqlDurability durability, Duration lease) {
    this.durability = durability;
    this.memory = new ServerMemory("MySQL", lease);
  }

  MysqlDurability durability() {
    return durability;
  }

  /**
   * Checks the server.
   *
   * @param mayWrite whether to create missing tables, and to note the name of the server
   * @return false if there are no tables, so no records
   * @throws BackendException if an administrator must act first
   */
  boolean check(Database database, boolean mayWrite) throws SQLException {
    Map<String, String> variables = database.variables();
    Problems.requireOnePrimary(variables);
    Problems.requireSynced(variables, durability);
    Optional<String> stored = stored(database);
    if (stored.isEmpty()) {
      if (!mayWrite) {
        return false;
      }
      Tables.create(database);
      stored = stored(database);
    }
    long counter = counter(database);
    if (memory.highest() / PER_ORIGIN >= counter) {
      throw refusal("it has not created all records that this process has seen", counter);
    }
    if (durability.trustsStorage(variables)) {
      return true;
    }
    List<String> names = names(database, variables);
    String before = stored.orElse("");
    if (!before.isEmpty() && !names.contains(before)) {
      throw refusal("its tables belong to " + before + ", and this is " + names.get(0), counter);
    }
    if (mayWrite && !before.equals(names.get(0))) {
      int unused =
          database.update(
              "UPDATE primacy_server SET history = ? WHERE history = ? AND " + database.here(),
              List.of(names.get(0), before));
    }
    return true;
  }

  /* The name of the server or cluster in the table; nothing if there is no table. */
  static Optional<String> stored(Database database) throws SQLException {
    List<String> found = new ArrayList<>();
    int[] format = {FORMAT};
    try {
      database.query(
          "SELECT format, history FROM primacy_server",
          row -> {
            format[0] = row.getInt(1);
            found.add(row.getString(2));
          });
    } catch (SQLException e) {
      if (e.getErrorCode() != Problems.NO_TABLE) {
        throw Problems.explain(e, database);
      }
    }
    if (format[0] > FORMAT) {
      throw BackendException.refused(
          "The tables of Primacy in MySQL have format "
              + format[0]
              + ", and this version of Primacy supports only format "
              + FORMAT
              + ". Install the version that the other nodes use.");
    }
    return found.stream().findFirst();
  }

  /*
   * The origin of the next record. Not from information_schema: after a crash of MySQL, it returns
   * the last origin there, until a statement opens the table, as this one does.
   */
  private static long counter(Database database) throws SQLException {
    String[] definition = {""};
    try {
      database.query(
          "SHOW CREATE TABLE primacy_record",
          row -> definition[0] = String.valueOf(row.getString(2)));
    } catch (SQLException e) {
      throw Problems.explain(e, database);
    }
    Matcher counter = COUNTER.matcher(definition[0]);
    return counter.find() ? Long.parseLong(counter.group(1)) : 1;
  }

  /*
   * What the server can be called; the first name is the best. The members of a cluster have all
   * commits, but only while they belong to it: a former primary that was started alone has the same
   * settings.
   */
  static List<String> names(Database database, Map<String, String> variables) throws SQLException {
    List<String> names = new ArrayList<>();
    if (Database.isOn(variables, "wsrep_on")) {
      String[] cluster = {"", ""};
      database.query(
          "SHOW GLOBAL STATUS WHERE Variable_name IN"
              + " ('wsrep_cluster_state_uuid', 'wsrep_cluster_status')",
          row -> cluster[row.getString(1).endsWith("uuid") ? 0 : 1] = row.getString(2));
      if (cluster[1].equalsIgnoreCase("Primary")) {
        names.add("cluster " + cluster[0]);
      }
    }
    String group = variables.getOrDefault("group_replication_group_name", "");
    if (!group.isEmpty() && isOnline(database)) {
      names.add("group " + group);
    }
    names.add("server " + variables.getOrDefault("server_uuid", variables.get("server_id")));
    return names;
  }

  private static boolean isOnline(Database database) throws SQLException {
    try {
      return database.number(
              "SELECT COUNT(*) FROM performance_schema.replication_group_members"
                  + " WHERE MEMBER_ID = @@server_uuid AND MEMBER_STATE = 'ONLINE'")
          > 0;
    } catch (SQLException e) {
      if (Problems.isMissingRight(e)) {
        return false; // Then it counts as a single server.
      }
      throw e;
    }
  }

  private BackendException refusal(String found, long counter) {
    long origin = Math.max(counter, memory.highest() / PER_ORIGIN) + ORIGINS_TO_SKIP;
    return memory.refusal(found, ACCEPTANCE.formatted(origin, memory.secondsToWait()));
  }

  /** Remembers the versions of writes that were committed. */
  void committed(Map<String, Long> versions) {
    memory.remember(versions);
  }

  /** Checks versions that were read, and remembers them. */
  void read(Map<String, Long> versions, Database database) throws SQLException {
    Optional<String> contradiction = memory.contradiction(versions);
    if (contradiction.isPresent()) {
      throw refusal(contradiction.get(), counter(database));
    }
    memory.remember(versions);
  }
}
