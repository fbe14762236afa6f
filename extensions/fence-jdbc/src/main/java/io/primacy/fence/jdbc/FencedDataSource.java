package io.primacy.fence.jdbc;

import static java.util.Objects.requireNonNull;

import io.primacy.fence.jdbc.FencedConnection.Caller;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLNonTransientException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Creates data sources that {@linkplain FenceEntry#guard guard} each transaction before it first
 * reads or writes data, whichever library begins the transaction.
 *
 * <pre>{@code
 * public void granted(Leadership leadership, FenceEntry entry) {
 *   // Valid for this leadership only, like any session factory that is built on it.
 *   payments.start(FencedDataSource.of(pool, entry));
 * }
 * }</pre>
 *
 * <p>In autocommit mode, {@code INSERT}, {@code UPDATE}, {@code DELETE}, {@code REPLACE} and {@code
 * MERGE} are fenced too. Other statements, such as DDL and {@code CALL}, are <b>not</b>: they are
 * refused once the lease has ended, but can still commit late if they began before that.
 */
public final class FencedDataSource {

  private static final Logger LOG = System.getLogger(FencedDataSource.class.getName());

  private static final String INVALID_TRANSACTION_STATE = "25000";

  private FencedDataSource() {}

  /**
   * Returns a data source for one leadership. Its transactions are fenced whichever thread runs
   * them. It needs no closing.
   *
   * <p>A refused statement or commit throws an {@link SQLException} with the state 25000, caused by
   * a {@link StaleTokenException} or a {@link io.primacy.election.NotLeadingException}. Its
   * transaction cannot commit. If a new leader closes the connection, the driver's exception is
   * thrown.
   *
   * @param source supplies connections to the database in which the leader has stored its token
   * @param entry the leader's permission to write, from a {@link FencedContender} or {@code
   *     JdbcFence.enter}. If {@code enter} was given only a token instead of a leadership, the
   *     lease cannot be checked, so the fence's row is read before each autocommit statement that
   *     is not a query
   */
  public static DataSource of(DataSource source, FenceEntry entry) {
    requireNonNull(source, "source");
    Caller leader = new Leader(requireNonNull(entry, "entry"));
    return Forwarding.proxy(
        DataSource.class,
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "getConnection" ->
                  ConnectionHandler.wrap(
                      (Connection) Forwarding.callNonNull(source, method, arguments),
                      () -> leader,
                      /* isSharedWithUnfencedCode= */ false);
              case "createConnectionBuilder" ->
                  throw new SQLFeatureNotSupportedException(
                      "The connections of a builder would not be fenced. Call getConnection.");
              case "unwrap" ->
                  DataSource.class.equals(arguments[0])
                      ? proxy
                      : Forwarding.call(source, method, arguments);
              default -> Forwarding.call(source, method, arguments);
            });
  }

  /**
   * Wraps a connection that fenced and unfenced code share. For framework integrations.
   *
   * @param caller asked before each statement; returns null if the current code is not fenced
   */
  @SuppressWarnings("exports") // Callers compile without the annotation's module.
  public static FencedConnection wrap(Connection connection, Supplier<@Nullable Caller> caller) {
    return ConnectionHandler.wrap(
        requireNonNull(connection, "connection"),
        requireNonNull(caller, "caller"),
        /* isSharedWithUnfencedCode= */ true);
  }

  private static final class Leader implements Caller {

    private final List<FenceEntry> entries;
    private final Set<String> warnings = ConcurrentHashMap.newKeySet();

    Leader(FenceEntry entry) {
      entries = List.of(entry);
    }

    @Override
    public List<FenceEntry> entries() {
      return entries;
    }

    @Override
    public boolean requiresGuard() {
      return true;
    }

    @Override
    public SQLException refusal(FenceEntry entry, Exception reason) {
      return new SQLNonTransientException(reason.getMessage(), INVALID_TRANSACTION_STATE, reason);
    }

    @Override
    public void unfenced(String warning) {
      if (warnings.add(warning)) {
        LOG.log(
            Level.WARNING,
            "The leader of " + entries.getFirst().election() + " " + warning,
            new Exception("The statement was executed here"));
      }
    }
  }
}
