package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Postgres.prepare;
import static io.primacy.fence.jdbc.PostgresOutcome.SERVER_RUN;
import static io.primacy.fence.jdbc.Sql.oneLine;

import io.primacy.fence.jdbc.FenceTable.Row;
import io.primacy.fence.jdbc.FenceTable.Transaction;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import java.util.UUID;

/**
 * The statements that keep a former leader's transaction from committing in PostgreSQL.
 *
 * <p>Each checks that the election's row in {@code primacy_fence} still holds this leader's token
 * and process id ({@code ownRow}), and takes a lock that keeps the row from changing until the
 * transaction ends. That is a share lock on the row itself, or, more cheaply, a lock on one of the
 * election's {@linkplain PostgresSlots slots}: rows of a second table, which a trigger must delete
 * before the election's row can change. {@code for key share} would not do, because it lets an
 * update pass.
 *
 * <p>Each statement also takes the {@link AdvisoryLock} first, so that a waiting new leader is not
 * overtaken. And each requires {@code pg_indexes_size(tableoid) > 0}, so that it finds no row while
 * {@linkplain PostgresRestore a dump is being restored}.
 */
final class PostgresGuard {

  /* The fastest guard. True if the token is right and a slot is locked. It never waits. */
  private static final String TRY_SLOT =
      oneLine(
          """
          -- This is never evaluated, but it locks the table, which tells a new leader that the
          -- session belongs to the fence.
          with participant as (select from primacy_fence for share)
          select
            case when pg_try_advisory_xact_lock_shared(f.tableoid::int4, f.lock_id) then (
              select 1 from primacy_fence_slot s
              where s.election = f.election and s.slot >= mod(pg_backend_pid(), %s)
              order by s.slot limit 1
              for update skip locked)
            end = 1
          from primacy_fence f
          where election = ? and token = ? and process = ? and pg_indexes_size(tableoid) > 0
          """,
          PostgresSlots.START_POSITIONS);

  /*
   * The next three statements return the stored token, so that a refusal can name the new leader.
   * They also identify the transaction, so that its outcome can be looked up if the connection
   * breaks during the commit. The first two find no row if a new leader has the advisory lock.
   */

  private static final String TRY_SLOT_OR_ROW =
      oneLine(
          """
          select token, node, process, txid_current() as transaction_id, %s as server_run
          from (
            select tableoid, * from primacy_fence
            where election = ? and pg_indexes_size(tableoid) > 0
            offset 0 -- Keeps the filter below from taking locks for other elections.
          ) f
          where coalesce(
            -- Lock a free slot.
            case when pg_try_advisory_xact_lock_shared(f.tableoid::int4, f.lock_id) then (
              select 1 from primacy_fence_slot s
              where s.election = f.election and s.slot >= mod(pg_backend_pid(), %s)
              order by s.slot limit 1
              for update skip locked)
            end,
            -- If there is none, lock the row, provided that it has not changed meanwhile.
            (select 1 from primacy_fence r
             where r.election = f.election and r.token = f.token and r.process = f.process
               and pg_try_advisory_xact_lock_shared(f.tableoid::int4, f.lock_id)
             for share)
          ) = 1
          """,
          SERVER_RUN, PostgresSlots.START_POSITIONS);

  private static final String TRY_ROW =
      oneLine(
          """
          select token, node, process, txid_current() as transaction_id, %s as server_run
          from primacy_fence f
          where election = ? and pg_indexes_size(tableoid) > 0
            and pg_try_advisory_xact_lock_shared(f.tableoid::int4, f.lock_id)
          for share
          """,
          SERVER_RUN);

  private static final String QUEUE_FOR_ROW =
      oneLine(
          """
          select token, node, process, txid_current() as transaction_id, %s as server_run,
            %s as has_advisory_lock -- PostgreSQL evaluates this before it locks the row.
          from primacy_fence f
          where election = ? and pg_indexes_size(tableoid) > 0
          for share
          """,
          SERVER_RUN, AdvisoryLock.QUEUE_FOR_SHARED);

  private static final String TRY_COMMIT_WITH_ROW = commitWithRow(AdvisoryLock.TRY_SHARED);
  private static final String QUEUE_COMMIT_WITH_ROW = commitWithRow(AdvisoryLock.QUEUE_FOR_SHARED);
  private static final String TRY_COMMIT_WITH_SLOT = commitWithSlot(AdvisoryLock.TRY_SHARED);
  private static final String QUEUE_COMMIT_WITH_SLOT =
      commitWithSlot(AdvisoryLock.QUEUE_FOR_SHARED);

  /*
   * The check and the commit travel in one round trip, so only an error can stop the commit. A
   * query has no command to raise one, so a former leader divides by zero. Otherwise, the integer
   * division yields 1 if the transaction got the advisory lock, and 0 if it did not.
   */
  private static String commitWithRow(String takeAdvisoryLock) {
    return oneLine(
        """
        select 1 / coalesce(
          -- If this has to wait for the row, PostgreSQL checks the token again afterwards.
          (select case when %s then 1 else 2 end
           from primacy_fence f
           where election = ? and token = ? and process = ? and pg_indexes_size(tableoid) > 0
           for share),
          0);
        commit
        """,
        takeAdvisoryLock);
  }

  private static String commitWithSlot(String takeAdvisoryLock) {
    return oneLine(
        """
        select 1 / coalesce(
          -- Lock a free slot.
          (select
             case when pg_try_advisory_xact_lock_shared(f.tableoid::int4, f.lock_id) then (
               select 1 from primacy_fence_slot s
               where s.election = f.election and s.slot >= mod(pg_backend_pid(), %s)
               order by s.slot limit 1
               for update skip locked)
             end
           from primacy_fence f
           where election = ? and token = ? and process = ? and pg_indexes_size(tableoid) > 0),
          -- If there is none, lock the row.
          (select case when %s then 1 else 2 end
           from primacy_fence f
           where election = ? and token = ? and process = ? and pg_indexes_size(tableoid) > 0
           for share),
          0);
        commit
        """,
        PostgresSlots.START_POSITIONS, takeAdvisoryLock);
  }

  private final Connection connection;
  private final String election;
  private final Row ownRow;

  PostgresGuard(Connection connection, String election, Row ownRow) {
    this.connection = connection;
    this.election = election;
    this.ownRow = ownRow;
  }

  /** Checks the token, and keeps later leaders out until the open transaction ends. */
  void guard() throws SQLException, StaleTokenException {
    if (!ownRow.hasSlots()) {
      guardAndIdentify();
      return;
    }
    boolean gotSlot =
        Postgres.isTrue(
            connection, inFenceSchema(TRY_SLOT), election, ownRow.token(), ownRow.process());
    if (!gotSlot) {
      queueForRow(); // This also finds out whether the token was the reason.
    }
  }

  /** Like {@link #guard}, but returns the transaction's id, which takes a little longer. */
  Transaction guardAndIdentify() throws SQLException, StaleTokenException {
    Optional<Transaction> guarded = lockAndCheck(ownRow.hasSlots() ? TRY_SLOT_OR_ROW : TRY_ROW);
    return guarded.isPresent() ? guarded.get() : queueForRow();
  }

  private Transaction queueForRow() throws SQLException, StaleTokenException {
    return lockAndCheck(QUEUE_FOR_ROW).orElseThrow(() -> ownRow.missingRowException(election));
  }

  /** Returns empty if the query found no row, and so has not guarded the transaction. */
  private Optional<Transaction> lockAndCheck(String query)
      throws SQLException, StaleTokenException {
    try (PreparedStatement statement = prepare(connection, inFenceSchema(query), election);
        ResultSet rows = statement.executeQuery()) {
      if (!rows.next()) {
        return Optional.empty();
      }
      ownRow.requireSameEntry(election, PostgresTable.readRow(rows));
      return Optional.of(
          new Transaction(
              rows.getLong("transaction_id"), String.valueOf(rows.getString("server_run"))));
    }
  }

  /**
   * Checks the token and commits, in one round trip. A former leader gets an {@link SQLException}.
   *
   * @return whether the transaction got the advisory lock. If not, a new leader may be waiting, and
   *     the next commit should queue behind it
   */
  boolean commit(boolean queueBehindNewLeader) throws SQLException {
    try (PreparedStatement statement = prepareCommit(queueBehindNewLeader)) {
      statement.execute();
      try (ResultSet rows = statement.getResultSet()) {
        return rows.next() && rows.getInt(1) == 1;
      }
    }
  }

  private PreparedStatement prepareCommit(boolean queueBehindNewLeader) throws SQLException {
    long token = ownRow.token();
    UUID process = ownRow.process();
    if (ownRow.hasSlots()) {
      String sql = queueBehindNewLeader ? QUEUE_COMMIT_WITH_SLOT : TRY_COMMIT_WITH_SLOT;
      return prepare(
          connection, inFenceSchema(sql), election, token, process, election, token, process);
    }
    String sql = queueBehindNewLeader ? QUEUE_COMMIT_WITH_ROW : TRY_COMMIT_WITH_ROW;
    return prepare(connection, inFenceSchema(sql), election, token, process);
  }

  /* The application may have switched the connection to another schema. */
  private String inFenceSchema(String sql) {
    return ownRow.location().qualify(sql);
  }
}
