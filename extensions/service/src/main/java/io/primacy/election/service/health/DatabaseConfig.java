package io.primacy.election.service.health;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The servers of one replicated database, of which one accepts writes at a time. {@link Postgresql}
 * supports PostgreSQL, and {@link Mysql} MySQL and MariaDB; an application can implement {@link
 * RoleQuery} for other databases.
 *
 * @param servers at least one
 * @param schedule how often each server is polled, and how its role is damped: it becomes writable
 *     after {@code rise} consecutive answers as primary, and stops being writable after {@code
 *     fall} other answers
 * @param boost the amount added to this node's priority while a server near this node is writable;
 *     0 for no boost
 * @param elections the elections that depend on the database; empty for all
 */
public record DatabaseConfig(
    List<Server> servers, Schedule schedule, int boost, Set<String> elections) {

  /**
   * One server of the database.
   *
   * @param name the name that operators see
   * @param near whether the server is near this node
   * @param access asks the server for its role
   */
  public record Server(String name, boolean near, RoleQuery access) {}

  public DatabaseConfig {
    servers = List.copyOf(servers);
    elections = Set.copyOf(elections);
  }

  /** Returns whether the election depends on the database. */
  public boolean concerns(String election) {
    return elections.isEmpty() || elections.contains(election);
  }

  /** Asks a database server for its role. */
  @FunctionalInterface
  public interface RoleQuery {

    /**
     * Asks the server. Called by one thread at a time, which is interrupted after the limit.
     *
     * @param limit the time limit
     * @return primary or standby
     * @throws Exception if the server is unreachable; the message must contain no secrets
     */
    Role role(Duration limit) throws Exception;
  }

  /** The role of a database server, as seen from this node. */
  public enum Role {
    /** The server accepts write transactions. Its disk may still be full. */
    PRIMARY,
    /** The server accepts no writes: it is a replica, or read-only. */
    STANDBY,
    /** The server did not answer in time, or refused this user. */
    UNREACHABLE
  }

  /** A PostgreSQL server. The user needs only the right to connect. */
  public record Postgresql(JdbcAccess access) implements DatabaseConfig.RoleQuery {

    /*
     * Also checks transaction_read_only, because an operator can make the primary read-only before
     * a planned switchover.
     */
    private static final String QUERY =
        "select not pg_is_in_recovery() and current_setting('transaction_read_only') = 'off'";

    @Override
    public DatabaseConfig.Role role(Duration limit) throws SQLException {
      return access.with(
          limit,
          statement -> {
            try (ResultSet row = statement.executeQuery(QUERY)) {
              return row.next() && row.getBoolean(1)
                  ? DatabaseConfig.Role.PRIMARY
                  : DatabaseConfig.Role.STANDBY;
            }
          });
    }
  }

  /** A MySQL or MariaDB server. The user needs only the right to connect. */
  public record Mysql(JdbcAccess access) implements DatabaseConfig.RoleQuery {

    /*
     * Replicas, and a primary before a planned switchover, are read-only for everyone but
     * administrators. Amazon Aurora replicas set innodb_read_only; the others set read_only.
     */
    private static final String QUERY =
        "show global variables where variable_name in ('innodb_read_only', 'read_only')"
            + " and value <> 'OFF'";

    @Override
    public DatabaseConfig.Role role(Duration limit) throws SQLException {
      return access.with(
          limit,
          statement -> {
            try (ResultSet readOnly = statement.executeQuery(QUERY)) {
              return readOnly.next() ? DatabaseConfig.Role.STANDBY : DatabaseConfig.Role.PRIMARY;
            }
          });
    }
  }
}
