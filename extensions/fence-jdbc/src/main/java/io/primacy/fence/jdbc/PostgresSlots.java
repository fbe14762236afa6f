package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Sql.oneLine;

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
 * <p>{@link PostgresGuard} locks the slots, or the row if it finds no free one. A transaction with
 * a slot always holds the {@link AdvisoryLock} in shared mode too, so that a new leader can find
 * and terminate the transaction if it hangs, even if that leader's library predates slots.
 */
final class PostgresSlots {

  private static final Logger LOG = System.getLogger(PostgresSlots.class.getName());

  /** Connections begin their search at different slots, so that they rarely meet a locked one. */
  static final int START_POSITIONS = 32;

  /*
   * The most concurrent transactions to provide slots for, capped because each change of leader
   * rewrites all slots. START_POSITIONS more are created, since a search does not wrap around.
   */
  private static final int MAX_TRANSACTIONS = 512;

  /** An SQL condition: the table and its trigger exist, and the trigger fires in each session. */
  static final String INSTALLED =
      oneLine(
          """
          exists (
            select from pg_trigger t, pg_class f, pg_class s
            where f.oid = to_regclass('primacy_fence') and s.oid = to_regclass('primacy_fence_slot')
              and s.relnamespace = f.relnamespace
              and t.tgrelid = f.oid and t.tgname = 'primacy_fence_revoke_slots'
              and t.tgenabled = 'A') -- ENABLE ALWAYS
          """);

  /* True if this role may read, create and lock the slots, and they are installed. */
  private static final String USABLE =
      oneLine(
          """
          select bool_and(has_table_privilege(to_regclass('primacy_fence_slot')::oid, needed)) and %s
          from unnest(array['select', 'insert', 'update']) needed
          """,
          INSTALLED);

  private static final String CREATE =
      oneLine(
          """
          insert into primacy_fence_slot (election, slot)
          select ?, generate_series(0, %s + least(%s, current_setting('max_connections')::int))
          """,
          START_POSITIONS - 1, MAX_TRANSACTIONS);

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
