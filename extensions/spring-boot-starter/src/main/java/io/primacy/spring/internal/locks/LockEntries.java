package io.primacy.spring.internal.locks;

import static java.util.Objects.requireNonNull;

import io.primacy.election.HeldLock;
import io.primacy.fence.jdbc.LockEntry;
import io.primacy.fence.jdbc.LockFence;
import io.primacy.fence.jdbc.StaleTokenException;
import io.primacy.spring.internal.tx.FencedDatabase;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * Obtains the {@link LockEntry} with which {@code LockGuard} guards a transaction. That is called
 * <em>entering</em> the {@link LockFence}, and makes the database reject the lock's former holders.
 *
 * <p>Entering usually needs no database access. After a start, a lost lock or a recovery of the
 * store, however, it needs a connection besides the one that the caller's transaction holds. If
 * such transactions held all of the pool's connections, none could get a second. So this class
 * opens a <em>direct</em> connection, outside the pool, where possible.
 */
public final class LockEntries {

  private static final Logger LOG = System.getLogger("io.primacy.spring.LockEntries");

  /* Lets the fence's data source find the call of enter() that needs a connection. */
  private static final ThreadLocal<@Nullable Attempt> ATTEMPT = new ThreadLocal<>();

  private final DataSource pool;
  private final Optional<DirectConnections> directConnections;
  private final LockFence fence;

  public LockEntries(FencedDatabase database) {
    pool = database.source();
    directConnections = findDirectConnections(pool);
    DataSource attemptSource =
        new DelegatingDataSource(pool) {
          @Override
          public Connection getConnection() throws SQLException {
            return requireNonNull(ATTEMPT.get()).connection();
          }
        };
    fence = LockFence.of(attemptSource).withDurability(database.durability());
  }

  private static Optional<DirectConnections> findDirectConnections(DataSource pool) {
    try {
      Optional<DirectConnections> found = DirectConnections.forPool(pool);
      if (found.isEmpty()) {
        warn("its URL and credentials lead to another database, role or durability");
      }
      return found;
    } catch (SQLException | RuntimeException e) {
      warn(e);
      return Optional.empty();
    }
  }

  /* The exception's message is not logged, because it can contain the URL and its password. */
  private static void warn(Exception failure) {
    warn(
        failure instanceof SQLException e
            ? "connecting failed with SQL state " + e.getSQLState()
            : "its URL and credentials cannot be read");
  }

  private static void warn(String reason) {
    LOG.log(
        Level.WARNING,
        "LockGuard cannot open a connection outside the pool, because {0}. After a start or a lost"
            + " lock, it needs a second one from the pool, and can fail if all are in use. Make the"
            + " pool larger than the number of concurrent transactions.",
        reason);
  }

  /**
   * Enters the fence for a lock, outside the caller's transaction.
   *
   * @param caller the connection of the transaction that is to be guarded. A direct connection is
   *     used only if it has the same URL and schema
   */
  public LockEntry enter(HeldLock lock, Connection caller)
      throws SQLException, StaleTokenException {
    Attempt attempt = new Attempt(caller);
    ATTEMPT.set(attempt);
    try {
      return fence.enter(lock);
    } finally {
      ATTEMPT.remove();
      if (attempt.directSource != null) {
        attempt.directSource.destroy();
      }
    }
  }

  /**
   * One call of {@link #enter}. It opens a direct connection when the fence first requests a
   * connection, and reuses it until the call ends. It falls back to the pool.
   */
  private final class Attempt {
    private final Connection caller;
    private boolean hasTriedDirect;
    private @Nullable SingleConnectionDataSource directSource;

    Attempt(Connection caller) {
      this.caller = caller;
    }

    Connection connection() throws SQLException {
      if (!hasTriedDirect && directConnections.isPresent()) {
        hasTriedDirect = true;
        try {
          directSource =
              directConnections
                  .get()
                  .openFor(caller)
                  .map(opened -> new SingleConnectionDataSource(opened, /* suppressClose= */ true))
                  .orElse(null);
        } catch (SQLException | RuntimeException e) {
          warn(e);
        }
      }
      return (directSource == null ? pool : directSource).getConnection();
    }
  }
}
