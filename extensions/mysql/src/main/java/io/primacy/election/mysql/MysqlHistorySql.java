package io.primacy.election.mysql;

import io.primacy.election.jdbc.internal.HistorySql;
import io.primacy.election.jdbc.internal.RaiseSql;
import io.primacy.election.jdbc.internal.RecoverySql;
import io.primacy.election.jdbc.internal.ServerState;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.jdbc.MysqlDurability;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Notices that the connection leads to another MySQL or MariaDB server than before. Such a server
 * may lack the latest commits, and could then grant the same fencing token a second time.
 *
 * <p>Neither the address nor the records reveal the switch. A failover can keep the address, and a
 * replica that lags behind has records that look valid. So the column {@code
 * primacy_server.history} names the tables' <em>owner</em>: the server or cluster on which the
 * tables were last used. Replication copies that name, but each server has its own identity.
 *
 * <p>For example, the column holds "server 3e11..." when a replica is promoted. The replica's own
 * name is "server 8a94...". {@link #find} reports both names, and {@code ServerHistory} holds back
 * all ordinary calls until a <em>recovery</em> has made the replica safe to use. During the
 * recovery, the column holds {@link MysqlRecoverySql#RECOVERY_MARK} instead of a name. Afterwards,
 * the column holds "server 8a94...".
 *
 * <p>To <em>claim</em> the tables is to store the connected server as their owner. The storage is
 * <em>trusted</em> if it keeps every commit in a failover, as with {@code durability = managed}.
 * The names are then not compared.
 *
 * <p>Call {@link #find} or {@link #create} first. The other methods use the state that these two
 * have read.
 */
final class MysqlHistorySql implements HistorySql {

  /** The tables are new or missing, or their owner has been cleared. */
  private static final String NO_OWNER = "";

  private final MysqlConnection database;
  private final MysqlDurability durability;
  private final boolean isCommand; // True for any process that is not a node.
  private @Nullable ServerState lastState;
  private String claimedOwner = NO_OWNER; // The owner that a claim will store.
  private @Nullable Membership membership; // Null if the storage is trusted.
  private boolean isOutsideCluster; // See Membership.

  MysqlHistorySql(MysqlConnection database, MysqlDurability durability, boolean isCommand) {
    this.isCommand = isCommand;
    this.database = database;
    this.durability = durability;
  }

  @Override
  public Optional<ServerState> find() throws SQLException {
    Map<String, String> variables = database.variables();
    MysqlServerChecks.requireOnePrimary(variables);
    MysqlServerChecks.requireFlushedCommits(variables, durability);
    Optional<String> owner = storedOwner(database);
    return owner.isEmpty() ? Optional.empty() : Optional.of(refreshState(owner.get(), variables));
  }

  @Override
  public ServerState create() throws SQLException {
    Map<String, String> variables = database.variables();
    if (!durability.trustsStorage() && isOutsideClusterBeforeFirstUse(variables)) {
      throw BackendException.refused(
          ("MySQL: %s runs outside its cluster, so Primacy creates no tables there. Let it rejoin. If it is to stay alone,"
                  + " ask an administrator to run this SQL, and then accept the server:\n%s")
              .formatted(Drivers.address(database.login()), MysqlTables.setupScript(database)));
    }
    MysqlTables.create(database);
    return refreshState(storedOwner(database).orElse(NO_OWNER), variables);
  }

  private boolean isOutsideClusterBeforeFirstUse(Map<String, String> variables)
      throws SQLException {
    List<String> names = ServerNames.of(database, variables, NO_OWNER);
    return new Membership(database, variables, names).isOutside(NO_OWNER);
  }

  private ServerState refreshState(String owner, Map<String, String> variables)
      throws SQLException {
    // Each new record gets its own block of versions (see Origins). Every version issued so far is
    // below the block that the next new record will get.
    long lastVersion = Origins.nextOrigin(database) * Origins.VERSIONS_PER_ORIGIN - 1;
    boolean trustsStorage = durability.trustsStorage();
    List<String> names = trustsStorage ? List.of() : ServerNames.of(database, variables, owner);
    membership = trustsStorage ? null : new Membership(database, variables, names);
    isOutsideCluster = membership != null && membership.isOutside(owner);
    String difference = trustsStorage ? "" : describeDifference(owner, names.getFirst());
    claimedOwner = ownerToClaim(owner, names, variables);
    lastState =
        new ServerState(
            owner,
            /* isMarked= */ owner.equals(MysqlRecoverySql.RECOVERY_MARK),
            /* isPromoted= */ false, // This store cannot prove a promotion.
            names,
            difference,
            trustsStorage,
            /* isReplicated= */ false, // This store cannot prove that commits wait for a standby.
            lastVersion,
            /* highestStored= */ 0); // No stored version exceeds lastVersion.
    return lastState;
  }

  /**
   * Returns the name to store as the tables' owner.
   *
   * @param names the name of the server's cluster, if any, followed by the server's own name
   */
  private String ownerToClaim(String owner, List<String> names, Map<String, String> variables)
      throws SQLException {
    if (durability.trustsStorage()) {
      boolean isInRecovery = owner.equals(MysqlRecoverySql.RECOVERY_MARK);
      return isInRecovery ? NO_OWNER : owner;
    }
    if (!isCommand) {
      return names.getFirst();
    }
    // A command's database account may have more privileges than the nodes' account. The command
    // may then find the name of a replication group, while the nodes find only the server's name.
    // If the command stored the group's name, the nodes would take it for another server's. So a
    // command keeps a matching owner, and otherwise chooses the name that the nodes would choose.
    return names.contains(owner)
        ? owner
        : ServerNames.inRecovery(database, variables, /* isCommand= */ true).getFirst();
  }

  private String describeDifference(String owner, String name) {
    String tables = "its tables belong to " + owner + ", and ";
    if (!isOutsideCluster) {
      return tables + "this is " + name;
    }
    boolean hasOtherOwner = !owner.equals(NO_OWNER) && !owner.equals(name);
    return (hasOtherOwner ? tables : "")
        + Drivers.address(database.login())
        + " runs outside its cluster (let it rejoin; accept it only if it is a copy or the last member)";
  }

  @Override
  public boolean isOutsideCluster() {
    return isOutsideCluster;
  }

  @Override
  public void claim() throws SQLException {
    ServerState state = Objects.requireNonNull(lastState);
    boolean changesOwner = !state.trustsStorage() && !state.owner().equals(claimedOwner);
    if (changesOwner) {
      database.update(
          "UPDATE primacy_server SET history = ? WHERE history = ? AND "
              + database.sameServerCondition(),
          List.of(claimedOwner, state.owner()));
    }
    if (membership != null) {
      membership.recordGroupIfNeeded();
    }
  }

  /** Returns the tables' owner, or an empty Optional if the server table or its row is missing. */
  static Optional<String> storedOwner(MysqlConnection database) throws SQLException {
    if (database.lacksTables()) {
      return Optional.empty();
    }
    List<String> found = new ArrayList<>();
    try {
      database.query(
          "SELECT format, history FROM primacy_server",
          row -> {
            ServerState.requireFormat(MysqlErrors.TITLE, /* format= */ row.getInt(1));
            found.add(row.getString(2));
          });
    } catch (SQLException e) {
      if (e.getErrorCode() != MysqlErrors.NO_TABLE) {
        throw MysqlTables.explain(e, database);
      }
    }
    return found.stream().findFirst();
  }

  @Override
  public boolean hasOneSequence() {
    return false;
  }

  @Override
  public String describeGap(long used, long reached) {
    // The numbers are left out, because each record counts its own versions.
    return "it has not created all records that this process has seen";
  }

  @Override
  public String claimedOwner() {
    return claimedOwner;
  }

  @Override
  public RecoverySql recovery() {
    return new MysqlRecoverySql(database, this::claimedOwner);
  }

  @Override
  public Optional<RaiseSql> raising() {
    return Optional.of(
        new MysqlRaiseSql(
            new MysqlRecoverySql(database, this::claimedOwner),
            Objects.requireNonNull(lastState).owner()));
  }
}
