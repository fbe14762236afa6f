package io.primacy.election.postgres;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.jdbc.ServerMemory;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Makes sure that the connected server has everything that was committed before. A server that was
 * restored from a backup, or promoted without the last commits, could grant a token twice. Nothing
 * is read from such a server or written to it until an administrator accepts it.
 *
 * <p>Confined to one thread.
 */
final class ServerHistory {

  private static final int FORMAT = 1;

  /* More than all nodes use between a backup and its restoration. */
  private static final long VERSIONS_TO_SKIP = 10_000_000_000L;

  private static final String UNDEFINED_TABLE = "42P01";
  private static final String NO_REPLICA_IDENTITY = "55000"; // Among others.

  private static final String ARE_REPLICATED =
      "SELECT (current_setting('synchronous_standby_names') <> '')::int";

  static final String SYSTEM_AND_TIMELINE =
      "SELECT system_identifier,"
          + " ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint"
          + " FROM pg_control_system()";

  /* One transaction: if the wait fails, for example because of a timeout, nothing is accepted. */
  private static final String ACCEPTANCE =
      "BEGIN; SELECT pg_sleep(%3$d); DELETE FROM %1$s.record;"
          + " SELECT setval('%1$s.version', %2$d); %4$sUPDATE %1$s.server SET system = 0; COMMIT;"
          + Tables.END;

  private final boolean isManaged;
  private final ServerMemory memory;
  private boolean isReplicated; // Whether the table says that commits wait for a standby.
  private boolean lacksKey; // Whether the table has no primary key yet.
  private boolean isReader; // Whether this process changes nothing.

  /**
   * @param isManaged whether the storage below PostgreSQL keeps every commit, so that a failover
   *     loses none
   * @param lease how long a node can lead after the old server has stopped
   */
  ServerHistory(boolean isManaged, Duration lease) {
    this.isManaged = isManaged;
    this.memory = new ServerMemory("PostgreSQL", lease);
  }

  /**
   * Checks the server. Creates missing tables only for a process that writes.
   *
   * @param use for this and all later calls
   * @return false if there are no tables, so no records
   * @throws BackendException if an administrator must act first
   */
  boolean check(Database database, Tables.Use use) throws SQLException {
    isReader = use == Tables.Use.READ;
    try {
      compare(database);
      return true;
    } catch (SQLException e) {
      if (!UNDEFINED_TABLE.equals(e.getSQLState())) {
        throw e;
      }
    }
    if (isReader) {
      Tables.requireOwner(database);
      return false;
    }
    Tables.create(database);
    compare(database);
    return true;
  }

  /**
   * Compares again what can change while a connection lasts: whether commits wait for a standby,
   * and whether the table can be given its key.
   */
  void checkAgain(Database database) throws SQLException {
    if (isReplicated != database.number(ARE_REPLICATED) > 0) {
      compare(database);
    } else if (lacksKey && !isReader) {
      lacksKey = !ServerKey.add(database);
    }
  }

  /**
   * What the tables and the server say.
   *
   * @param system identifies the server and its standbys, as stored in the table; 0 if an
   *     administrator accepted the next server
   * @param timeline changes when a standby is promoted or a backup is restored
   * @param wasReplicated whether commits waited for a standby
   */
  private record State(
      int format,
      long system,
      long timeline,
      boolean wasReplicated,
      long actualSystem,
      long actualTimeline,
      boolean isReplicated,
      long lastVersion,
      long highestVersion) {

    boolean isSameServer() {
      return system == actualSystem && timeline == actualTimeline;
    }
  }

  private void compare(Database database) throws SQLException {
    State state = state(database);
    if (state.format > FORMAT) {
      throw BackendException.refused(
          "The tables of Primacy in PostgreSQL have format "
              + state.format
              + ", and this version of Primacy supports only format "
              + FORMAT
              + ". Install the version that the other nodes use.");
    }
    lacksKey = ServerKey.isMissing(database);
    long used = Math.max(memory.highest(), state.highestVersion);
    if (used > state.lastVersion) {
      throw refusal(
          "version " + used + " was used, and the server has only reached " + state.lastVersion,
          database,
          used);
    }
    if (!isManaged && state.system != 0 && !state.isSameServer()) {
      if (state.system != state.actualSystem) {
        throw refusal("its tables were copied from another server", database, state.lastVersion);
      }
      if (!state.wasReplicated) {
        throw refusal(
            "it was promoted or restored, and commits did not wait for a standby before",
            database,
            state.lastVersion);
      }
    }
    if (isReader) {
      isReplicated = state.isReplicated;
      return;
    }
    if (lacksKey) {
      lacksKey = !ServerKey.add(database);
    }
    if (!isManaged && (!state.isSameServer() || state.wasReplicated != state.isReplicated)) {
      update(state, database);
    }
    isReplicated = state.isReplicated;
  }

  private void update(State state, Database database) throws SQLException {
    try {
      // This commit also waits for a standby. So everything before it is replicated from now on.
      database.query(
          "UPDATE %s.server SET system = ?, timeline = ?, replicated = ? RETURNING 1",
          row -> {}, state.actualSystem, state.actualTimeline, state.isReplicated);
    } catch (SQLException e) {
      if (lacksKey && NO_REPLICA_IDENTITY.equals(e.getSQLState())) {
        throw BackendException.refused(ServerKey.problem(database.schema()), e);
      }
      throw e;
    }
  }

  private State state(Database database) throws SQLException {
    // Not every managed service supports these functions.
    String server = isManaged ? "SELECT 0::bigint, 0::bigint" : SYSTEM_AND_TIMELINE;
    List<State> states = new ArrayList<>();
    database.query(
        "SELECT s.format, s.system, s.timeline, s.replicated, a.system, a.timeline,"
            + " current_setting('synchronous_standby_names') <> '', v.last_value,"
            + " (SELECT coalesce(max(version), 0) FROM %1$s.record)"
            + " FROM %1$s.server s, %1$s.version v, ("
            + server
            + ") AS a(system, timeline)",
        row ->
            states.add(
                new State(
                    row.getInt(1),
                    row.getLong(2),
                    row.getLong(3),
                    row.getBoolean(4),
                    row.getLong(5),
                    row.getLong(6),
                    row.getBoolean(7),
                    row.getLong(8),
                    row.getLong(9))));
    if (states.size() != 1) {
      throw BackendException.refused(
          "The table %1$s.server in PostgreSQL must have one row. Execute: DELETE FROM %1$s.server; INSERT INTO %1$s.server VALUES (1, 0, 0, false);"
                  .formatted(database.schema())
              + Tables.END);
    }
    return states.get(0);
  }

  private BackendException refusal(String found, Database database, long version) {
    return memory.refusal(
        found,
        ACCEPTANCE.formatted(
            database.schema(),
            version + VERSIONS_TO_SKIP,
            memory.secondsToWait(),
            lacksKey ? ServerKey.STATEMENT.formatted(database.schema()) + " " : ""));
  }

  /* ---- Versions ---- */

  /** Checks the versions of writes that were committed, and remembers them. */
  void committed(Map<String, Long> versions, Database database) {
    long before = memory.highest();
    for (long version : versions.values()) {
      if (version <= before) {
        throw refusal(
            "version " + before + " was used, and the server has only reached " + version,
            database,
            before);
      }
    }
    memory.remember(versions);
  }

  /**
   * Checks versions that were read, and remembers them. Returns when a failover cannot lose them
   * any more.
   *
   * @param areReplicated whether commits wait for a standby
   */
  void read(Map<String, Long> versions, boolean areReplicated, Database database)
      throws SQLException {
    Optional<String> contradiction = memory.contradiction(versions);
    if (contradiction.isPresent()) {
      throw refusal(contradiction.get(), database, memory.highest());
    }
    if (!versions.isEmpty() && areReplicated != isReplicated) {
      compare(database);
    }
    if (areReplicated && !memory.knows(versions)) {
      database.awaitReplication();
    }
    memory.remember(versions);
  }
}
