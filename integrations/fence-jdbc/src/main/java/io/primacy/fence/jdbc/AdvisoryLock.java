package io.primacy.fence.jdbc;

/**
 * SQL expressions for the PostgreSQL advisory lock that keeps a new leader from being starved. In
 * each, the alias {@code f} is the election's row in {@code primacy_fence}.
 *
 * <p>A new leader <em>enters</em> by writing its token to that row, on which the old leader's
 * transactions hold share locks. A steady stream of them could block the write forever. Advisory
 * locks are granted in request order, so transactions first take this lock in shared mode, and a
 * new leader takes it exclusively. The lock also shows a new leader which sessions to terminate.
 *
 * <p>Any database role can take any advisory lock, so safety never depends on this lock. A holder
 * is a <em>participant</em> only if it has also locked the table, which requires write permission.
 * Any other holder is a <em>stranger</em>, and is not worth waiting for.
 */
final class AdvisoryLock {

  private static final String KEY = "(f.tableoid::int4, f.lock_id)";
  private static final String WAIT_FOR_SHARED = "pg_advisory_xact_lock_shared" + KEY;

  /**
   * Takes the lock in shared mode until the transaction ends, unless someone holds or has requested
   * it exclusively.
   */
  static final String TRY_SHARE = "pg_try_advisory_xact_lock_shared" + KEY;

  /**
   * Selects the other processes that hold or request the lock. {@link #IS_PARTICIPANT} closes this
   * subquery's parenthesis.
   */
  private static final String PROCESSES =
      "(select l.pid from pg_locks l where l.locktype = 'advisory' and l.objsubid = 2"
          + " and l.classid = f.tableoid and l.objid = f.lock_id::oid"
          + " and l.database = (select oid from pg_database where datname = current_database())"
          + " and l.pid <> pg_backend_pid()";

  /* Whether 'l.pid' is a participant. A session that only reads the table is a stranger. */
  private static final String IS_PARTICIPANT =
      "exists (select from pg_locks t where t.pid = l.pid and t.locktype = 'relation'"
          + " and t.relation = f.tableoid and t.granted and t.mode <> 'AccessShareLock'))";

  private static final String LEADER_IS_ENTERING =
      "exists " + PROCESSES + " and l.mode = 'ExclusiveLock' and " + IS_PARTICIPANT;

  /**
   * Takes the lock in shared mode until the transaction ends, waiting for a new leader that is
   * entering. If a stranger holds the lock too, the transaction fails after 10 s, which is longer
   * than a new leader needs by default. The last two branches set that timeout for this wait only,
   * unless the session has its own. Their null tests only serve to call the functions in order.
   */
  static final String SHARE =
      "case when "
          + TRY_SHARE
          + " then true when not "
          + LEADER_IS_ENTERING
          + " then "
          + TRY_SHARE
          + " when current_setting('lock_timeout') <> '0' then "
          + WAIT_FOR_SHARED
          + " is not null when set_config('lock_timeout', '10s', true) is null or "
          + WAIT_FOR_SHARED
          + " is null then false else set_config('lock_timeout', '0', true) is not null end";

  /**
   * Tries to take the lock exclusively. Yields true if there is no point in waiting, because the
   * lock was taken or a stranger holds it, and false if only participants hold it.
   */
  static final String TRY_EXCLUSIVE =
      "case when pg_try_advisory_xact_lock"
          + KEY
          + " then true else exists "
          + PROCESSES
          + " and l.granted and not "
          + IS_PARTICIPANT
          + " end";

  /** Takes the lock exclusively. */
  static final String TAKE_EXCLUSIVE = "pg_advisory_xact_lock" + KEY;

  /* A second lock, which a new leader holds from terminating connections until it has entered. */
  private static final String FORCE_KEY = "(f.tableoid::int4, -f.lock_id)";

  /**
   * Signals that a new leader is terminating connections, unless a stranger has taken that lock.
   */
  static final String ANNOUNCE_FORCE = "pg_try_advisory_xact_lock" + FORCE_KEY;

  /** Waits for the end of the transaction that has executed {@link #ANNOUNCE_FORCE}. */
  static final String AWAIT_FORCE = "pg_advisory_xact_lock_shared" + FORCE_KEY;

  /** Selects the participants that hold the lock. */
  static final String HOLDERS = PROCESSES + " and l.granted and " + IS_PARTICIPANT;

  private AdvisoryLock() {}
}
