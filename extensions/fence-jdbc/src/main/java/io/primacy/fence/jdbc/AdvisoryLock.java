package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Sql.oneLine;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/**
 * The PostgreSQL advisory lock that gives a new leader its turn.
 *
 * <p>A new leader must update its election's row in {@code primacy_fence}, while the old leader's
 * transactions hold share locks on that row. PostgreSQL lets further share locks overtake a waiting
 * update, so a busy old leader could block the new one forever. Advisory locks are granted in the
 * order of the requests. So each transaction first takes this lock in shared mode, and a new leader
 * takes it exclusively. Everyone holds it until their transaction ends.
 *
 * <p>Any role can take any advisory lock, so safety never depends on this one, and nobody waits for
 * a session that has nothing to do with the fence. The statements recognize the fence's own
 * sessions by their lock on the table {@code primacy_fence}: anything stronger than a reader's
 * {@code AccessShareLock} requires write permission.
 */
final class AdvisoryLock {

  /**
   * An SQL expression that takes the lock in shared mode without waiting, and is true if it did.
   * The alias {@code f} must be the election's row.
   */
  static final String TRY_SHARED = "pg_try_advisory_xact_lock_shared(f.tableoid::int4, f.lock_id)";

  /**
   * Like {@link #TRY_SHARED}, but waits behind a new leader. This is one expression, and not
   * several statements, so that it can travel in the same round trip as a commit.
   */
  static final String QUEUE_FOR_SHARED =
      oneLine(
          """
          case
            -- Usually, the lock is free.
            when pg_try_advisory_xact_lock_shared(f.tableoid::int4, f.lock_id) then true

            -- If no new leader is in the way, do not wait. Try once more, in case one just left.
            when not exists (
              select l.pid from pg_locks l
              where l.locktype = 'advisory' and l.objsubid = 2
                and l.classid = f.tableoid and l.objid = f.lock_id::oid
                and l.database = (select oid from pg_database where datname = current_database())
                and l.pid <> pg_backend_pid()
                and l.mode = 'ExclusiveLock'
                and exists ( -- The session belongs to the fence.
                  select from pg_locks t
                  where t.pid = l.pid and t.locktype = 'relation' and t.relation = f.tableoid
                    and t.granted and t.mode <> 'AccessShareLock'))
              then pg_try_advisory_xact_lock_shared(f.tableoid::int4, f.lock_id)

            -- Wait for the new leader, within the session's own timeout if it has one.
            when current_setting('lock_timeout') <> '0'
              then pg_advisory_xact_lock_shared(f.tableoid::int4, f.lock_id) is not null

            -- Otherwise set a timeout, because an unrelated session may be in the queue too. Then
            -- wait, and remove the timeout again. None of the three calls returns null: the tests
            -- for null are only there to make SQL run them in this order.
            when set_config('lock_timeout', '10s', true) is null
              or pg_advisory_xact_lock_shared(f.tableoid::int4, f.lock_id) is null
              then false
            else set_config('lock_timeout', '0', true) is not null
          end
          """);

  /** What became of a new leader's attempt to take the lock. */
  enum Attempt {
    TAKEN,
    /** Only the fence's sessions hold the lock. Their transactions will end, or can be ended. */
    HELD_BY_FENCE,
    /** An unrelated session holds the lock, and may never release it. */
    HELD_BY_OTHERS
  }

  private static final String TRY_EXCLUSIVE =
      oneLine(
          """
          select case
              when pg_try_advisory_xact_lock(f.tableoid::int4, f.lock_id) then 'TAKEN'
              when exists (
                select l.pid from pg_locks l
                where l.locktype = 'advisory' and l.objsubid = 2
                  and l.classid = f.tableoid and l.objid = f.lock_id::oid
                  and l.database = (select oid from pg_database where datname = current_database())
                  and l.pid <> pg_backend_pid()
                  and l.granted
                  and not exists ( -- The session does not belong to the fence.
                    select from pg_locks t
                    where t.pid = l.pid and t.locktype = 'relation' and t.relation = f.tableoid
                      and t.granted and t.mode <> 'AccessShareLock'))
                then 'HELD_BY_OTHERS'
              else 'HELD_BY_FENCE'
            end
          from primacy_fence f where election = ?
          """);

  private static final String WAIT_FOR_EXCLUSIVE =
      oneLine(
          """
          select pg_advisory_xact_lock(f.tableoid::int4, f.lock_id)
          from primacy_fence f where election = ?
          """);

  private AdvisoryLock() {}

  /** Tries to take the lock exclusively, without waiting. */
  static Attempt tryExclusive(Connection connection, String election) throws SQLException {
    try (PreparedStatement statement = Postgres.prepare(connection, TRY_EXCLUSIVE, election);
        ResultSet rows = statement.executeQuery()) {
      // If someone has just deleted the election's row, there is no lock to wait for.
      return rows.next() ? Attempt.valueOf(rows.getString(1)) : Attempt.TAKEN;
    }
  }

  /** Takes the lock exclusively, or fails after the transaction's {@code lock_timeout}. */
  static void waitForExclusive(Connection connection, String election) throws SQLException {
    Postgres.run(connection, WAIT_FOR_EXCLUSIVE, election);
  }
}
