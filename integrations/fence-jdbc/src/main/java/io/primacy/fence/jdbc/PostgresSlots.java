package io.primacy.fence.jdbc;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * The table {@code primacy_fence_slot}, whose rows are called slots. A fenced transaction locks one
 * slot instead of sharing the lock on its election's row in {@code primacy_fence}. PostgreSQL
 * stores the holders of a shared row lock as a MultiXact, and writes a new one for each holder that
 * joins. A slot has one holder, so it needs no MultiXact.
 *
 * <p>A slot is as safe as the row. Only the transaction that writes the row creates slots, and a
 * trigger deletes them whenever the row changes, which waits for their holders. A deleted slot
 * cannot be locked. So locking a slot proves that the row which the transaction sees is current,
 * and keeps the row from changing until the transaction ends. The trigger also works for library
 * versions that predate slots.
 *
 * <p>A transaction that gets no slot locks the row. A transaction with a slot always holds the
 * {@link AdvisoryLock} in shared mode too, so that a new leader can find and terminate the
 * transaction if it hangs, even if that leader's library predates slots.
 */
final class PostgresSlots {

  private static final Logger LOG = System.getLogger(PostgresSlots.class.getName());

  /* Connections begin their search at different slots, so that they rarely meet a locked one. */
  private static final int START_POSITIONS = 32;

  /*
   * The most concurrent transactions to provide slots for, capped because each change of leader
   * rewrites all slots. START_POSITIONS more are created, since a search does not wrap around.
   */
  private static final int MAX_TRANSACTIONS = 512;

  /**
   * An SQL expression that tries to lock a slot without waiting. It yields 1 on success, and
   * otherwise null. The alias {@code f} must be the election's row in {@code primacy_fence}. The
   * {@code order by} makes the planner use the index.
   *
   * <p>Any role can take the {@link AdvisoryLock}, so a new leader ignores holders that have not
   * also locked the table {@code primacy_fence}. The enclosing statement must therefore contain a
   * {@code for share} query of that table, which takes the table lock even if it is never
   * evaluated.
   */
  static final String TAKE =
      "case when "
          + AdvisoryLock.TRY_SHARE
          + " then (select 1 from primacy_fence_slot s where s.election = f.election"
          + " and s.slot >= mod(pg_backend_pid(), "
          + START_POSITIONS
          + ") order by s.slot limit 1 for update skip locked) end";

  /** An SQL condition: the table and its trigger exist, and the trigger fires in each session. */
  static final String INSTALLED =
      "exists (select from pg_trigger t, pg_class f, pg_class s"
          + " where f.oid = to_regclass('primacy_fence') and s.oid = to_regclass('primacy_fence_slot')"
          + " and s.relnamespace = f.relnamespace and t.tgrelid = f.oid"
          + " and t.tgname = 'primacy_fence_revoke_slots' and t.tgenabled = 'A')";

  /* True if the slots are installed, and this role may read, create and lock them. */
  private static final String USABLE =
      "select bool_and(has_table_privilege(to_regclass('primacy_fence_slot')::oid, needed)) and "
          + INSTALLED
          + " from unnest(array['select', 'insert', 'update']) needed";

  private static final String CREATE =
      "insert into primacy_fence_slot (election, slot) select ?, generate_series(0, %s + least(%s,"
              .formatted(START_POSITIONS - 1, MAX_TRANSACTIONS)
          + " current_setting('max_connections')::int))";

  private PostgresSlots() {}

  /**
   * Creates the slots of an election, in the transaction that has just written its row.
   *
   * @return false if the database has no slots that this role can use
   */
  static boolean create(Connection connection, String election) throws SQLException {
    if (!Postgres.isTrue(connection, USABLE)) {
      return false;
    }
    Postgres.run(connection, CREATE, election);
    return true;
  }

  static void warnOfAbsence(String election) {
    LOG.log(
        Level.WARNING,
        "The fence cannot use the table primacy_fence_slot, so concurrent transactions"
            + " share one row lock. That is safe, but uses up the MultiXact space of the database"
            + " server. Let the owner of primacy_fence run primacy_fence_slots.sql of this"
            + " library, which also grants the permissions; the next leader then uses the slots:"
            + " election={0}",
        election);
  }
}
