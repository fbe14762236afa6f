package io.primacy.election.postgres;

import io.primacy.election.jdbc.internal.HistorySql;
import io.primacy.election.jdbc.internal.RaiseSql;
import io.primacy.election.jdbc.internal.RecoverySql;
import io.primacy.election.jdbc.internal.ServerState;
import io.primacy.election.spi.BackendException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The SQL that shows whether a PostgreSQL server still has every earlier commit. The table {@code
 * server} names the <em>owner</em> of Primacy's tables: the system identifier and the timeline on
 * which they were last used. It also says whether a failover from there is {@linkplain Replication
 * lossless}.
 */
final class PostgresHistorySql implements HistorySql, PostgresRecoverySql.ServerTable {

  private static final String UNDEFINED_TABLE = "42P01";
  private static final String NO_REPLICA_IDENTITY = "55000"; // Other errors share this state.

  private static final String CHANGEABLE_STATE =
      "SELECT " + ServerSettings.COLUMNS + ", s.system, s.replicated FROM %s.server s";

  /** The timeline is the first eight hex digits of the name of the current WAL file. */
  static final String SYSTEM_AND_TIMELINE =
      "SELECT system_identifier,"
          + " ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint"
          + " FROM pg_control_system()";

  private final PostgresConnection database;
  private final StorageRules storage;
  private final boolean trustsStorage;
  private @Nullable State lastState;
  private boolean lacksPrimaryKey; // See ServerKey.

  PostgresHistorySql(PostgresConnection database, StorageRules storage) {
    this.database = database;
    this.storage = storage;
    this.trustsStorage = storage.trustsStorage();
  }

  /**
   * The stored and the actual state of the server.
   *
   * @param system identifies the server and its standbys, as stored in the table; 0 if the tables
   *     are new, or an administrator has cleared it to allow a switch to another server
   * @param timeline changes when a standby is promoted or a backup is restored
   * @param wasLossless whether the owner's settings proved that a failover keeps every commit
   */
  private record State(
      int format,
      long system,
      long timeline,
      boolean wasLossless,
      long actualSystem,
      long actualTimeline,
      Replication replication,
      long lastVersion,
      long highestVersion) {

    boolean isSameServer() {
      return system == actualSystem && timeline == actualTimeline;
    }
  }

  @Override
  public Optional<ServerState> find() throws SQLException {
    try {
      Optional<State> state = queryState();
      return state.isEmpty() ? Optional.empty() : Optional.of(toServerState(state.get()));
    } catch (SQLException e) {
      if (!UNDEFINED_TABLE.equals(e.getSQLState())) {
        throw e;
      }
      return Optional.empty();
    }
  }

  @Override
  public ServerState create() throws SQLException {
    PostgresTables.create(database);
    return toServerState(queryState().orElseThrow(() -> PostgresTables.wrongRowCount(database)));
  }

  @Override
  public void requireCreator() throws SQLException {
    PostgresTables.requireCreatableOrEmpty(database);
  }

  private ServerState toServerState(State state) throws SQLException {
    ServerState.requireFormat(PostgresProblems.TITLE, state.format);
    lastState = state;
    lacksPrimaryKey = ServerKey.isMissing(database);
    String owner = state.system == 0 ? "" : serverName(state.system, state.timeline);
    String actualServer = serverName(state.actualSystem, state.actualTimeline);
    boolean isCopy = state.system != state.actualSystem;
    return new ServerState(
        owner,
        state.system == PostgresRecoverySql.RECOVERY_MARK,
        !isCopy && state.timeline != state.actualTimeline,
        // A promoted synchronous standby has all commits of the former owner. Versions are raised
        // anyway, in case the promoted standby was not a synchronous one.
        !isCopy && state.wasLossless ? List.of(actualServer, owner) : List.of(actualServer),
        isCopy
            ? "its tables were copied from another server"
            : "it was promoted or restored, and synchronous replication was not proven before",
        trustsStorage,
        state.replication.commitsWait(),
        state.lastVersion,
        state.highestVersion);
  }

  private static String serverName(long system, long timeline) {
    return "system " + system + " on timeline " + timeline;
  }

  /*
   * Only these things can change during a connection: whether a recovery has begun, the server's
   * settings and standbys, whether the primary key is missing, and the column "replicated". A node
   * of preview 14 sets that column whenever it connects, and commits wait for any standby.
   */
  @Override
  public boolean mayHaveChanged(boolean mayWrite) throws SQLException {
    if (lacksPrimaryKey && mayWrite) {
      return true;
    }
    record Row(ServerSettings settings, long system, boolean wasLossless) {}
    List<Row> rows = new ArrayList<>();
    database.query(
        CHANGEABLE_STATE,
        row ->
            rows.add(
                new Row(
                    ServerSettings.read(row),
                    row.getLong("system"),
                    row.getBoolean("replicated"))));
    for (Row row : rows) {
      ServerSettings now = row.settings.withClients(database);
      boolean isOutdated = row.wasLossless != now.replication().isLossless();
      if (row.system == PostgresRecoverySql.RECOVERY_MARK
          || refusal(now).isPresent()
          || now.replication().commitsWait() != lastState().replication.commitsWait()
          || (isOutdated && mayWrite && !trustsStorage)) {
        return true;
      }
    }
    return false;
  }

  private Optional<String> refusal(ServerSettings settings) {
    return storage.refusal(settings, database.route().isLoopback());
  }

  @Override
  public void claim() throws SQLException {
    State state = Objects.requireNonNull(lastState);
    if (lacksPrimaryKey) {
      lacksPrimaryKey = !ServerKey.add(database);
    }
    boolean isLossless = state.replication.isLossless();
    if (!trustsStorage && (!state.isSameServer() || state.wasLossless != isLossless)) {
      // This commit waits for a standby too, so once it returns, all earlier commits are
      // replicated.
      update(
          "UPDATE %s.server SET system = ?, timeline = ?, replicated = ? WHERE system <> ?"
              + " RETURNING 1",
          state.actualSystem, state.actualTimeline, isLossless, PostgresRecoverySql.RECOVERY_MARK);
    }
  }

  @Override
  public void update(String sql, Object... parameters) throws SQLException {
    if (lacksPrimaryKey) {
      lacksPrimaryKey = !ServerKey.add(database);
    }
    try {
      database.query(sql, row -> {}, parameters);
    } catch (SQLException e) {
      if (lacksPrimaryKey && NO_REPLICA_IDENTITY.equals(e.getSQLState())) {
        throw BackendException.refused(ServerKey.problem(database.schema()), e);
      }
      throw e;
    }
  }

  private Optional<State> queryState() throws SQLException {
    // This comes first, so that no tables are created on a server that is refused.
    ServerSettings settings = ServerSettings.read(database);
    Optional<String> refusal = refusal(settings);
    if (refusal.isPresent()) {
      throw BackendException.refused(refusal.get());
    }
    // Not every managed service supports the functions that SYSTEM_AND_TIMELINE calls.
    String server = trustsStorage ? "SELECT 0::bigint, 0::bigint" : SYSTEM_AND_TIMELINE;
    List<State> states = new ArrayList<>();
    database.query(
        "SELECT s.format, s.system, s.timeline, s.replicated, a.system, a.timeline,"
            + " v.last_value,"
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
                    settings.replication(),
                    row.getLong(7),
                    row.getLong(8))));
    if (states.size() > 1) {
      throw PostgresTables.wrongRowCount(database);
    }
    return states.stream().findFirst();
  }

  @Override
  public boolean hasOneSequence() {
    return true;
  }

  @Override
  public void awaitReplication() throws SQLException {
    database.awaitReplication();
  }

  @Override
  public String describeGap(long used, long reached) {
    return "version " + used + " was used, and the server has only reached " + reached;
  }

  @Override
  public String claimedOwner() {
    State state = lastState();
    long system = trustsStorage ? state.system : state.actualSystem;
    long timeline = trustsStorage ? state.timeline : state.actualTimeline;
    return system == 0 ? "" : serverName(system, timeline);
  }

  @Override
  public RecoverySql recovery() {
    return new PostgresRecoverySql(database, this);
  }

  @Override
  public Optional<RaiseSql> raising() {
    return Optional.of(new PostgresRaiseSql(database, lastState().system, lastState().timeline));
  }

  @Override
  public PostgresRecoverySql.Owner connectedServer() {
    State state = lastState();
    return new PostgresRecoverySql.Owner(
        state.actualSystem, state.actualTimeline, state.replication.isLossless());
  }

  private State lastState() {
    return Objects.requireNonNull(lastState);
  }
}
