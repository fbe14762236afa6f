package io.primacy.fence.jdbc;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Elections;
import io.primacy.election.FencingToken;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.spi.jdbc.MysqlDurability;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Rejects database transactions of former leaders. A transaction commits only if no leader with a
 * higher fencing token has entered; the check is part of the transaction. For PostgreSQL 10 and
 * later, MySQL and MariaDB, at isolation level READ COMMITTED and above.
 *
 * <p>A new leader first {@linkplain #enter enters} once, which stores its token in the table {@code
 * primacy_fence}. When that call returns, no transaction under a lower token can commit, even if
 * its process was suspended inside the transaction. The leader then either {@linkplain
 * FenceEntry#guard guards} each transaction at its beginning, so that none remains open under a
 * lower token, or checks it {@linkplain FenceEntry#commit with its commit}, which costs less.
 *
 * <p>Does not protect against writes without {@link FenceEntry}, and does not support two-phase
 * commit. Tokens are as durable as the database: after a failover to a replica that lags, the last
 * tokens may be lost together with the last commits.
 *
 * <p>Thread-safe. All methods block until the database answers, so configure the timeouts of the
 * driver ({@code socketTimeout}).
 */
public final class JdbcFence {

  /** The default grace period in which transactions with lower tokens can finish. */
  public static final Duration PATIENCE = Duration.ofSeconds(1);

  /*
   * How long entering may take after the grace period. Terminated transactions release their locks
   * immediately, so this is a margin for a busy server.
   */
  static final Duration FORCED_ENTRY_TIMEOUT = Duration.ofSeconds(4);

  private final DataSource source;
  private final String election;
  private final Duration gracePeriod;
  private final MysqlDurability durability;

  /* Distinguishes this process from one that got the same token before the store was wiped. */
  private final UUID process = UUID.randomUUID();

  /*
   * The row that this object last wrote. If enter() is repeated with the same token, the work in
   * progress is this leader's own, and must not be terminated.
   */
  private final AtomicReference<FenceTable.@Nullable Row> lastEntered = new AtomicReference<>();

  private JdbcFence(
      DataSource source, String election, Duration gracePeriod, MysqlDurability durability) {
    this.source = source;
    this.election = election;
    this.gracePeriod = gracePeriod;
    this.durability = durability;
  }

  /**
   * Creates a fence for one election.
   *
   * @param source supplies connections to the database that the leader writes to
   * @param election the name of the election; if several namespaces share a database, add the
   *     namespace, for example {@code production/ledger}
   */
  public static JdbcFence of(DataSource source, String election) {
    requireNonNull(source, "source");
    requireNonNull(election, "election");
    if (election.isEmpty() || election.length() > 120) {
      throw new IllegalArgumentException(
          "The name of an election must have 1 to 120 characters, not " + election.length());
    }
    return new JdbcFence(source, election, PATIENCE, MysqlDurability.AUTO);
  }

  /**
   * Returns a fence with another grace period in which transactions with lower tokens can finish.
   *
   * @param time 1 ms to 1 hour
   */
  public JdbcFence withPatience(Duration time) {
    return new JdbcFence(source, election, validPatience(time), durability);
  }

  static Duration validPatience(Duration time) {
    if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(Duration.ofHours(1)) > 0) {
      throw new IllegalArgumentException("The patience must be 1 ms to 1 hour, not " + time);
    }
    return time;
  }

  /**
   * Returns a fence that checks a MySQL or MariaDB server's durability as the store does for this
   * value of {@code primacy.election.mysql.durability}. Has no effect with PostgreSQL.
   */
  public JdbcFence withDurability(MysqlDurability chosen) {
    return new JdbcFence(source, election, gracePeriod, requireNonNull(chosen, "chosen"));
  }

  /**
   * Creates or updates the table {@code primacy_fence}. Has no effect if it is up to date. Several
   * nodes may call this at the same time. Rolls back an open transaction of the connection.
   *
   * <p>In PostgreSQL, this also applies {@code primacy_fence_slots.sql} if the role owns the table,
   * so that concurrent transactions need no MultiXacts.
   *
   * @return the version of the schema
   */
  public static int migrate(Connection connection) throws SQLException {
    return migrate(connection, MysqlDurability.AUTO);
  }

  /**
   * Like {@link #migrate(Connection)}, but for a fence {@linkplain #withDurability with another
   * durability}.
   */
  public static int migrate(Connection connection, MysqlDurability durability) throws SQLException {
    requireNonNull(durability, "durability");
    PgjdbcVersion.requireSupported(connection);
    return FenceTables.of(connection, durability).migrate(connection);
  }

  /** Returns the name of the election. */
  public String election() {
    return election;
  }

  /**
   * Returns the highest token that has entered, or empty before the first one. After the
   * coordination store was wiped, new tokens must be higher: see {@code LeaderElection.raiseAbove}.
   */
  public Optional<FencingToken> floor() throws SQLException {
    try (Connection connection = source.getConnection()) {
      return FenceTables.of(connection)
          .row(connection, election)
          .filter(row -> row.token() > 0)
          .map(row -> new FencingToken(row.token()));
    }
  }

  /**
   * Returns the longest time that {@link #enter(FencingToken, String)} waits for other
   * transactions: the grace period plus 4 s. MySQL and MariaDB count in whole seconds, and can take
   * one more.
   */
  public Duration longestEnter() {
    return gracePeriod.plus(FORCED_ENTRY_TIMEOUT);
  }

  /**
   * {@linkplain #enter(FencingToken, String) Enters} for a leadership or an owned shard. Call it
   * first in a component's {@code start} or in {@code granted}, and let its exceptions escape.
   * Transactions that the database refuses later are {@linkplain LeaderElection#refusedWrites
   * counted}. If a transaction finds that the database has lost this entry, the leadership ends.
   *
   * @param elections the node that holds the leadership
   * @throws StaleTokenException if the database rejects the token, as after the coordination store
   *     was wiped or replaced. This logs a warning and ends the leadership, and the next token is
   *     higher than the database's. The call waits up to 5 s for that end, so that the exception
   *     does not count as a failed start
   * @throws SQLException if the database cannot be reached, or former transactions do not end
   */
  public FenceEntry enter(Leadership leadership, Elections elections)
      throws SQLException, StaleTokenException {
    requireNonNull(leadership, "leadership");
    requireNonNull(elections, "elections");
    RejectionReporter reporter =
        new RejectionReporter(leadership, () -> elections.election(leadership.election()));
    try {
      return reporter.attachTo(enter(leadership.token(), elections.node()));
    } catch (StaleTokenException stale) {
      reporter.endLeadershipAndWait(stale);
      throw stale;
    }
  }

  /**
   * Enters with the token of a new leadership. After that, no transaction under a lower token can
   * commit. Open guarded transactions get the {@linkplain #withPatience grace period} to finish;
   * then the database terminates their connections. The same fence may repeat this with the same
   * token.
   *
   * @param token the token of the new leadership
   * @param node the name of this node, for messages
   * @throws StaleTokenException if another process has entered with the same or a higher token
   * @throws SQLTimeoutException if transactions under lower tokens did not finish and could not be
   *     terminated within {@link #longestEnter}
   */
  public FenceEntry enter(FencingToken token, String node)
      throws SQLException, StaleTokenException {
    requireNonNull(node, "node");
    FenceTable.Row row = new FenceTable.Row(token.value(), node, process);
    long startNanos = System.nanoTime();
    long deadline = startNanos + longestEnter().toNanos();
    Set<Long> terminatedIds = new TreeSet<>();
    // The first attempt waits for the grace period. Later attempts terminate what blocks them.
    for (boolean byForce = false; ; byForce = true) {
      try (Connection connection = source.getConnection()) {
        FenceTable table = tableOf(connection);
        try {
          FenceTable.Row entered =
              byForce
                  ? table.enterByForce(connection, election, row, terminatedIds)
                  : table.enter(connection, election, row, gracePeriod);
          FenceTable.Row before = lastEntered.get();
          if (before == null || !before.isSameEntry(entered)) {
            table.endFormerWork(
                connection, election, entered, startNanos + gracePeriod.toNanos(), deadline);
            lastEntered.set(entered);
          }
          return new FenceEntry(source, election, entered, table.timeline(connection));
        } catch (SQLException e) {
          if (!table.isBlocked(e)) {
            discardIfLost(connection, e);
            throw e;
          }
          if (System.nanoTime() + table.maxForcedEntryTime().toNanos() - deadline > 0) {
            throw timeoutException(row, terminatedIds, table, e);
          }
        }
      }
    }
  }

  private FenceTable tableOf(Connection connection) throws SQLException {
    try {
      PgjdbcVersion.requireSupported(connection);
      return FenceTables.of(connection, durability);
    } catch (SQLException e) {
      discardIfLost(connection, e);
      throw e;
    }
  }

  /* A pool that does not test its connections would lend a lost one to each new leadership. */
  private static void discardIfLost(Connection connection, SQLException failure) {
    if (Jdbc.isLost(connection, failure)) {
      Jdbc.discard(connection);
    }
  }

  private SQLException timeoutException(
      FenceTable.Row row, Set<Long> terminatedIds, FenceTable table, SQLException cause) {
    return new SQLTimeoutException(
        ("Token %d of election %s could not enter within %s. Ended server processes that held its"
                    + " lock: %s. If the list is empty, ")
                .formatted(row.token(), election, longestEnter(), terminatedIds)
            + table.blockedEntryAdvice(),
        cause.getSQLState(),
        cause);
  }
}
