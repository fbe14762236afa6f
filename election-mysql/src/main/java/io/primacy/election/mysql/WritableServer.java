package io.primacy.election.mysql;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.jdbc.JdbcLogin;
import io.primacy.election.spi.jdbc.MysqlDurability;
import io.primacy.election.spi.jdbc.ServerChoice;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One of several servers in a URL that accepts writes, with what tells it from the others. */
record WritableServer(Database database, JdbcLogin login, String identity, boolean ownsTables)
    implements ServerChoice.Candidate<WritableServer> {

  static final String REMEDY =
      "Set read_only = ON on every replica, or list only the primary in the URL.";

  /** Asks the server, and changes nothing. */
  static WritableServer inspect(Database database, JdbcLogin login, MysqlDurability durability)
      throws SQLException {
    Map<String, String> variables = database.variables();
    List<String> names = ServerHistory.names(database, variables);
    boolean isManaged = durability.trustsStorage(variables); // The tables name no server then.
    boolean isInCluster = names.size() > 1;
    return new WritableServer(
        database,
        login,
        isInCluster ? names.get(0) : names.get(0) + installation(database),
        ownsTables(database, names, isManaged));
  }

  /* Unrelated MariaDB servers share the server_id 1, and a cloned MySQL keeps its server_uuid. */
  private static Map<String, String> installation(Database database) throws SQLException {
    Map<String, String> found = new TreeMap<>();
    database.query(
        "SHOW GLOBAL VARIABLES WHERE Variable_name IN"
            + " ('hostname', 'port', 'datadir', 'server_id', 'server_uid')",
        row -> found.put(row.getString(1), String.valueOf(row.getString(2))));
    return found;
  }

  private static boolean ownsTables(Database database, List<String> names, boolean isManaged)
      throws SQLException {
    try {
      return ServerHistory.stored(database)
          .filter(owner -> isManaged || owner.isEmpty() || names.contains(owner))
          .isPresent();
    } catch (BackendException e) {
      if (e.getCause() instanceof SQLException cause && Problems.isOfConnection(cause)) {
        throw cause; // Also the answer of a Galera member that has lost its cluster.
      }
      return true; // Other nodes may be able to read them. Using the server reports the problem.
    }
  }

  @Override
  public String address() {
    return Drivers.address(login);
  }

  @Override
  public void close() {
    database.close();
  }
}
