package io.primacy.fence.jdbc;

/**
 * An election's advisory lock, as SQL expressions for a row {@code f} of {@code primacy_fence}. The
 * leader's transactions hold it in shared mode, and a new leader takes it exclusively when it
 * {@linkplain JdbcFence enters the fence}, that is, stores its token.
 *
 * <p>PostgreSQL grants advisory locks in request order. With row locks alone, a steady stream of
 * transactions could starve a new leader. Some nodes also rely on this lock to find a frozen
 * leader's transactions.
 *
 * <p>Any database role can take any advisory lock, so safety never depends on this lock. A holder
 * counts as a participant only if it has also locked the table, which requires write permission.
 * Nobody waits for any other holder, called a stranger here.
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
   * Tries to take the lock exclusively. False means that only participants hold it, so waiting is
   * worthwhile.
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
