package io.primacy.fence.jdbc;

import static java.util.Objects.requireNonNull;

import io.primacy.election.HeldLock;
import io.primacy.election.LockHolder;
import io.primacy.election.spi.jdbc.MysqlDurability;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;

/**
 * Rejects the database transactions of former holders of a {@linkplain HeldLock lock}. For
 * PostgreSQL, MySQL and MariaDB, with the table that {@link JdbcFence#migrate} creates.
 *
 * <pre>{@code
 * try (HeldLock lock = coins.tryLock(keys, "flow 4711", wait).orElseThrow()) {
 *   fence.enter(lock).transact(connection -> spend(connection));
 * }
 * }</pre>
 *
 * <p>It fences nodes, not keys: the table gets one row for each node, however many keys there are.
 * A new holder <em>shuts out</em> a former one by raising the token in that node's row. One fence
 * serves all sets of locks, so create one for each database and share it. Thread-safe. The limits
 * of {@link JdbcFence} apply.
 */
public final class LockFence {

  /** How long {@link #enter} may exceed the grace period before other threads stop waiting. */
  private static final Duration SLOW_ENTRY_MARGIN = Duration.ofSeconds(2);

  /**
   * This node's permission to write, valid for one <em>generation</em>: the rising number under
   * which a node holds all its locks (see {@link LockRows}).
   */
  private record Own(long generation, FenceEntry entry) {}

  private final LockRows rows;
  private final EntryTurn entryMutex;
  private final ShutOuts shutOuts;

  /* Keyed by row name. Only the thread that holds entryMutex changes this map. */
  private final Map<String, Own> entries = new ConcurrentHashMap<>();

  private LockFence(LockRows rows) {
    this.rows = rows;
    this.shutOuts = new ShutOuts(rows);
    this.entryMutex = new EntryTurn(rows.gracePeriod().plus(SLOW_ENTRY_MARGIN));
  }

  /**
   * Creates a fence.
   *
   * @param source supplies connections to the database that the holders write to
   */
  public static LockFence of(DataSource source) {
    requireNonNull(source, "source");
    return new LockFence(new LockRows(source, JdbcFence.PATIENCE, MysqlDurability.AUTO));
  }

  /** See {@link JdbcFence#withPatience}. */
  public LockFence withPatience(Duration time) {
    return new LockFence(
        new LockRows(rows.source(), JdbcFence.validPatience(time), rows.durability()));
  }

  /** See {@link JdbcFence#withDurability}. */
  public LockFence withDurability(MysqlDurability chosen) {
    return new LockFence(
        new LockRows(rows.source(), rows.gracePeriod(), requireNonNull(chosen, "chosen")));
  }

  /**
   * Shuts out the former holders of a lock's keys. When this returns, none of them can commit.
   *
   * <p>This usually needs no SQL statement. It needs a connection of its own for the first lock of
   * a session, after a node has lost a lock, and after a recovery of the store. It then waits for
   * the open transactions of each such node as {@link JdbcFence#enter} does.
   *
   * @throws StaleTokenException if the lock has ended, or its holder has been shut out
   * @throws java.sql.SQLTransientException if another thread has been entering for more than the
   *     {@linkplain #withPatience grace period} plus 2 s. Return your connection to the pool, if
   *     you hold one, and try again
   */
  public LockEntry enter(HeldLock lock) throws SQLException, StaleTokenException {
    LockHolder holder = lock.holder();
    if (!lock.isHeld()) {
      throw LockEntry.lockEndedException(lock);
    }
    Own cached = entries.get(LockRows.nodeRowName(holder.namespace(), holder.node()));
    // No SQL is needed if this generation's token is stored, the database is not known to have lost
    // it, and the former holders are already shut out.
    if (cached != null
        && cached.generation() == holder.generation()
        && !cached.entry().isLost()
        && shutOuts.areDoneFor(holder)) {
      return new LockEntry(lock, cached.entry(), shutOuts);
    }
    entryMutex.acquire();
    try {
      // A database that has lost this node's token may have lost the shut-outs too.
      if (entries.values().removeIf(each -> each.entry().isLost())) {
        shutOuts.clearCache();
      }
      shutOuts.shutOutFormerHolders(holder);
      return new LockEntry(lock, ownEntry(holder), shutOuts);
    } catch (StaleTokenException e) {
      // The database rejects this node's generation. A pin normally delays a lock's release during
      // a transaction. This one is taken only for abandon(), which gives up the lock and makes the
      // node continue with a higher generation.
      lock.pin().ifPresent(HeldLock.Pin::abandon);
      throw LockEntry.refusalException(lock, e);
    } finally {
      entryMutex.release();
    }
  }

  private FenceEntry ownEntry(LockHolder holder) throws SQLException, StaleTokenException {
    String row = LockRows.nodeRowName(holder.namespace(), holder.node());
    Own cached = entries.get(row);
    if (cached == null || cached.generation() != holder.generation()) {
      cached = new Own(holder.generation(), rows.enter(holder));
      entries.put(row, cached);
    }
    return cached.entry();
  }
}
