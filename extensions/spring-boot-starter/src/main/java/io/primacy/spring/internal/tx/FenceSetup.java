package io.primacy.spring.internal.tx;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.primacy.election.Elections;
import io.primacy.election.internal.stores.DaemonThreads;
import io.primacy.election.spi.jdbc.MysqlDurability;
import io.primacy.fence.jdbc.FenceEntry;
import io.primacy.fence.jdbc.FencedConnection;
import io.primacy.fence.jdbc.FencedDataSource;
import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.spring.internal.StartupException;
import io.primacy.spring.internal.config.StoreChoice;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

/**
 * Finds out whether the default transaction manager's database can fence {@code @LeaderOnly}
 * methods, and prepares it.
 *
 * <p>A database that refuses the fence fails the start, because no leader could ever work there.
 * One that is down or read-only may recover, so the application starts, and each new leadership
 * tries again.
 */
final class FenceSetup {

  private static final Logger LOG = System.getLogger("io.primacy.spring.FenceSetup");

  private static final String OPT_OUT =
      "write @LeaderOnly(unfenced = true) on the leader's methods";

  /* These change nothing, but need the permissions with which a leader stores its token. */
  private static final List<String> PERMISSION_CHECKS =
      List.of(
          "update primacy_fence set token = token where 1 = 0",
          "insert into primacy_fence (election, token, node, process)"
              + " select election, token, node, process from primacy_fence where 1 = 0");

  private static final int MAX_NAME_LENGTH = 120; // The limit of JdbcFence.

  private static final int CHECK_TIMEOUT_SECONDS = 5;

  /* The classes of SQL states for missing permissions, features, databases and schemas. */
  private static final Set<String> REFUSALS = Set.of("42", "0A", "3D", "3F");
  private static final String READ_ONLY = "25006";

  private enum State {
    UNKNOWN,
    READY,
    NO_FENCE
  }

  private interface Connector {
    Connection connect() throws SQLException;
  }

  private final DataSource declared;
  private final DataSourceFences fences;
  private final MysqlDurability durability;
  private final boolean isStrict;
  private final boolean isTestStore;
  private volatile State state = State.UNKNOWN;

  /**
   * @param declared the transaction manager's data source
   * @param isStrict whether a method has {@code fenced = true}, which accepts no other database
   */
  FenceSetup(
      DataSource declared,
      DataSourceFences fences,
      MysqlDurability durability,
      boolean isStrict,
      boolean isTestStore) {
    this.declared = declared;
    this.fences = fences;
    this.durability = durability;
    this.isStrict = isStrict;
    this.isTestStore = isTestStore;
  }

  /** Returns the data source without its proxy, as Spring binds it to a transaction. */
  DataSource source() {
    return (DataSource) TransactionSynchronizationUtils.unwrapResourceIfNecessary(declared);
  }

  boolean hasFence() {
    return state == State.READY;
  }

  /**
   * Returns the fence of an election. Its name is stored in the database, so it must never change.
   */
  JdbcFence fenceOf(Elections elections, String election) {
    String name = elections.originalNamespace() + "/" + election;
    if (name.length() > MAX_NAME_LENGTH) {
      String hash = UUID.nameUUIDFromBytes(name.getBytes(UTF_8)).toString();
      name = name.substring(0, MAX_NAME_LENGTH - hash.length()) + hash;
    }
    return JdbcFence.of(source(), name).withDurability(durability);
  }

  /**
   * @throws StartupException if the database refuses the fence
   */
  void atStartup() {
    try {
      prepare(this::connectQuickly);
    } catch (SQLException e) {
      LOG.log(
          Level.WARNING,
          "This instance does not lead until it can write to its database, where the fence of"
              + " @LeaderOnly is: {0}. If the methods never write there, {1}.",
          firstLine(e),
          OPT_OUT);
    }
  }

  /**
   * Prepares the database, unless that has been done.
   *
   * @throws SQLException if the database is not available
   * @throws StartupException if it refuses the fence
   */
  void prepare() throws SQLException {
    prepare(declared::getConnection);
  }

  private void prepare(Connector connector) throws SQLException {
    if (state == State.UNKNOWN) {
      state = examine(connector);
      if (state == State.NO_FENCE) {
        fences.switchOff();
      }
    }
  }

  /* A pool can wait for ever for a server that hangs, and nothing else would limit the start. */
  private Connection connectQuickly() throws SQLException {
    CompletableFuture<Connection> result = new CompletableFuture<>();
    Runnable connect =
        () -> {
          try {
            Connection connection = declared.getConnection();
            if (!result.complete(connection)) {
              connection.close();
            }
          } catch (SQLException | RuntimeException e) {
            result.completeExceptionally(e);
          }
        };
    DaemonThreads.create("primacy-fence-connect", connect).start();
    try {
      return result.orTimeout(CHECK_TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    } catch (CompletionException e) {
      switch (e.getCause()) {
        case SQLException failure -> throw failure;
        case RuntimeException failure -> throw failure;
        case null, default ->
            throw new SQLTimeoutException("No connection within " + CHECK_TIMEOUT_SECONDS + " s");
      }
    }
  }

  private State examine(Connector connector) throws SQLException {
    boolean isFenceOptional = !isStrict || isTestStore;
    if (isFenceOptional && DataSources.isOtherDatabase(declared)) {
      return State.NO_FENCE;
    }
    try (Connection connection = connector.connect()) {
      String product = connection.getMetaData().getDatabaseProductName();
      if (isFenceOptional && !StoreChoice.DATABASES.contains(product)) {
        return State.NO_FENCE;
      }
      requireFence(connection);
      return State.READY;
    } catch (StartupException e) {
      throw e;
    } catch (RuntimeException e) {
      return afterFailureOfDataSource(e);
    }
  }

  /* A router fails like this if it has no default, and the thread has not chosen a tenant. */
  private State afterFailureOfDataSource(RuntimeException failure) throws SQLException {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof SQLException unreachable) {
        throw unreachable;
      }
    }
    String problem =
        "the transaction manager's data source has no default database: "
            + firstLine(NestedExceptionUtils.getMostSpecificCause(failure));
    if (isStrict) {
      throw refusal(problem, failure);
    }
    LOG.log(Level.WARNING, "Methods with @LeaderOnly are not fenced, because {0}", problem);
    return State.NO_FENCE;
  }

  private void requireFence(Connection connection) throws SQLException {
    try {
      if (StoreChoice.DATABASES.contains(connection.getMetaData().getDatabaseProductName())) {
        fences
            .obstacle(declared, connection)
            .ifPresent(obstacle -> {
              throw refusal(obstacle, /* cause= */ null);
            });
        requireReadableDriver(connection);
      }
      JdbcFence.migrate(connection, durability);
      requirePermissions(connection);
    } catch (SQLException e) {
      if (isRefusal(e)) {
        throw refusal(String.valueOf(e.getMessage()), e);
      }
      throw e;
    }
  }

  /* A fenced connection refuses every query if the fence cannot read its driver. */
  private static void requireReadableDriver(Connection connection) throws SQLException {
    try (Statement statement = FencedDataSource.wrap(connection, Probe::new).createStatement()) {
      statement.execute("select 1");
    }
  }

  /* Uses a transaction, because in autocommit mode pgJDBC ignores that a pool is read-only. */
  private static void requirePermissions(Connection connection) throws SQLException {
    boolean autoCommit = connection.getAutoCommit();
    connection.setAutoCommit(false);
    try (Statement statement = connection.createStatement()) {
      statement.setQueryTimeout(CHECK_TIMEOUT_SECONDS);
      for (String sql : PERMISSION_CHECKS) {
        statement.execute(sql);
      }
    } catch (SQLException e) {
      throw isRefusal(e)
          ? new SQLException(
              firstLine(e) + ". Grant SELECT, INSERT and UPDATE on primacy_fence",
              e.getSQLState(),
              e)
          : e;
    } finally {
      if (!connection.isClosed()) {
        connection.rollback();
        connection.setAutoCommit(autoCommit);
      }
    }
  }

  private static boolean isRefusal(SQLException failure) {
    String state = String.valueOf(failure.getSQLState());
    return !state.equals(READ_ONLY)
        && (failure instanceof SQLFeatureNotSupportedException
            || REFUSALS.stream().anyMatch(state::startsWith));
  }

  private StartupException refusal(String problem, @Nullable Exception cause) {
    String message =
        "Cannot prepare the database for the fence of @LeaderOnly: %s. To run without the fence instead, %s."
            .formatted(problem.replaceFirst("\\.$", ""), OPT_OUT);
    return cause == null ? new StartupException(message) : new StartupException(message, cause);
  }

  private static String firstLine(Throwable failure) {
    return String.valueOf(failure.getMessage())
        .lines()
        .findFirst()
        .orElse("")
        .replaceFirst("\\.$", "");
  }

  /** Fenced code without a token. */
  private record Probe() implements FencedConnection.Caller {

    @Override
    public List<FenceEntry> entries() {
      return List.of();
    }

    @Override
    public boolean requiresGuard() {
      return true;
    }

    @Override
    public SQLException refusal(FenceEntry entry, Exception reason) {
      return new SQLException(reason);
    }

    @Override
    public void unfenced(String warning) {}
  }
}
