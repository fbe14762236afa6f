package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.execute;
import static io.primacy.fence.jdbc.Ledger.token;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests leaders of version 0.1.0, which find suspended transactions only by their advisory lock,
 * together with leaders of this version. The statements are those of version 0.1.0.
 */
@Timeout(300)
@Tag("service")
class EarlierVersionTest {

  private static final String GUARD =
      "select token, pg_advisory_xact_lock_shared(tableoid::int4, lock_id)"
          + " from primacy_fence where election = 'ledger' for share";

  private static final String LOCK =
      "set local lock_timeout = '%s'; insert into primacy_fence (election, token, node, process, since)"
          + " values ('ledger', 0, '', gen_random_uuid(), now()) on conflict do nothing;"
          + " select pg_advisory_xact_lock(tableoid::int4, lock_id) from primacy_fence"
          + " where election = 'ledger'";

  private static final String ENTER =
      "update primacy_fence set token = 42, node = 'n2', process = gen_random_uuid(),"
          + " since = clock_timestamp() where election = 'ledger' and token < 42";

  private static final String END_HOLDERS =
      "select l.pid, pg_terminate_backend(l.pid) from pg_locks l, primacy_fence f"
          + " where f.election = 'ledger' and f.token < 42"
          + " and l.locktype = 'advisory' and l.objsubid = 2 and l.granted"
          + " and l.classid = f.tableoid and l.objid = f.lock_id::oid"
          + " and l.database = (select oid from pg_database where datname = current_database())"
          + " and l.pid <> pg_backend_pid()";

  @AutoClose private static final PostgresServer server = PostgresServer.start();
  private Ledger ledger;
  private FenceEntry first;

  @BeforeEach
  void enter() throws Exception {
    ledger = Ledger.on(server);
    first = ledger.fence().enter(token(41), "n1");
  }

  @Test
  void aSuspendedTransactionOfTheOldVersionIsEnded() throws Exception {
    try (Connection suspended = ledger.open()) {
      execute(suspended, GUARD);
      Ledger.write(suspended, token(41), "late");
      ledger.fence().withPatience(Duration.ofMillis(100)).enter(token(42), "n2");
      assertThrows(SQLException.class, suspended::commit);
    }
    assertEquals(List.of(), ledger.lines());
  }

  @Test
  void anOldVersionLeaderSuspendedWhileEnteringIsDisconnected() throws Exception {
    try (Connection locked = ledger.open()) {
      execute(locked, LOCK.formatted("60s"));
      ledger.fence().withPatience(Duration.ofMillis(100)).enter(token(43), "n3");
      assertThrows(SQLException.class, () -> execute(locked, ENTER));
    }
    try (Connection written = ledger.open()) {
      execute(written, LOCK.formatted("60s"));
      execute(written, ENTER.replace("42", "44"));
      ledger.fence().withPatience(Duration.ofMillis(100)).enter(token(45), "n3");
      assertThrows(SQLException.class, written::commit);
    }
  }

  @Test
  void anOldVersionLeaderEndsASuspendedTransaction() throws Exception {
    try (Connection suspended = ledger.open();
        Connection entering = ledger.open()) {
      first.guard(suspended);
      Ledger.write(suspended, token(41), "late");
      assertEquals(
          "55P03",
          assertThrows(SQLException.class, () -> execute(entering, LOCK.formatted("100ms")))
              .getSQLState());
      entering.rollback();
      execute(entering, END_HOLDERS);
      entering.commit();
      execute(entering, LOCK.formatted("60s"));
      execute(entering, ENTER);
      entering.commit();
      assertThrows(SQLException.class, suspended::commit);
      assertThrows(StaleTokenException.class, () -> first.transact(connection -> "late"));
    }
    assertEquals(List.of(), ledger.lines());
  }

  /* Otherwise, it could neither find them nor enter. */
  @Test
  void transactionsWaitWhileAnOldVersionLeaderEnters() throws Exception {
    try (Connection open = ledger.open();
        Connection entering = ledger.open()) {
      first.guard(open);
      CompletableFuture<Exception> lock =
          Ledger.later(() -> execute(entering, LOCK.formatted("60s")));
      ledger.await("select 1 from pg_locks where locktype = 'advisory' and not granted");
      CompletableFuture<Exception> next =
          Ledger.later(() -> first.transact(connection -> "too late"));
      ledger.await("select 1 from pg_locks where locktype = 'advisory' and not granted offset 1");
      Ledger.write(open, token(41), "in time");
      open.commit();
      assertNull(lock.get());
      execute(entering, ENTER);
      entering.commit();
      assertTrue(next.get() instanceof StaleTokenException, () -> next.join().toString());
    }
    assertEquals(List.of("41 in time"), ledger.lines());
  }
}
