package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.execute;
import static io.primacy.fence.jdbc.Ledger.number;
import static io.primacy.fence.jdbc.Ledger.token;
import static io.primacy.fence.jdbc.Ledger.unaware;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.HeldLock;
import io.primacy.election.LockHolder;
import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import io.primacy.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests single lines of defence that other tests miss, because a second one hides their failure.
 * Most let a former leader try to commit, and then require an empty ledger.
 */
@Timeout(120)
@Tag("service")
class LateCommitTest {

  private static final Duration IMPATIENT = Duration.ofMillis(1);
  private static final String INSERT = "insert into line (token, word) values (41, 'late')";

  private Ledger ledger;

  private FenceEntry enter(long token) throws Exception {
    return ledger.fence().withPatience(IMPATIENT).enter(token(token), "n" + token);
  }

  /** Leader 42 has found its token high enough, but a rival enters before it writes. */
  private void assertOvertakenEntryFails(DataSource source, String firstWrite, long rival)
      throws Exception {
    enter(41);
    DataSource slow =
        intercepting(
            source,
            sql -> sql.contains(firstWrite),
            sql -> {
              enter(rival);
              return sql;
            });
    assertThatThrownBy(() -> JdbcFence.of(slow, Ledger.ELECTION).enter(token(42), "n2"))
        .isInstanceOf(StaleTokenException.class);
    assertThat(ledger.fence().floor()).contains(token(rival));
  }

  @Nested
  class OnPostgres {
    @AutoClose private static final PostgresServer server = PostgresServer.start();

    @BeforeEach
    void empty() throws SQLException {
      ledger = Ledger.on(server);
    }

    /** Without this, the advisory lock would make the next leader wait even if no row did. */
    private Connection holdAdvisoryLock() throws SQLException {
      Connection other = ledger.open();
      execute(other, "select pg_advisory_lock_shared(tableoid::int4, lock_id) from primacy_fence");
      return other;
    }

    @ParameterizedTest
    @ValueSource(longs = {42, 43})
    void aLeaderThatIsOvertakenWhileItEntersCannotReplaceTheToken(long rival) throws Exception {
      assertOvertakenEntryFails(server.dataSource(), "insert into primacy_fence (", rival);
    }

    /* A node can lead twice in a row, and after a restore, two processes can get the same token. */
    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void eachCheckComparesBothTheTokenAndTheProcess(boolean hasSlots, boolean isSameProcess)
        throws Exception {
      if (!hasSlots) {
        ledger.run("alter table primacy_fence disable trigger all");
      }
      Ledger application = Ledger.with(server, "idle_in_transaction_session_timeout=60s");
      JdbcFence fence = application.fence();
      FenceEntry unused = fence.enter(token(41), "n1");
      FenceEntry used = fence.enter(token(41), "n1");
      try (Connection connection = application.open()) {
        used.commit(connection); // Later commits use another statement.
        if (isSameProcess) {
          fence.enter(token(42), "n1");
        } else {
          ledger.run("update primacy_fence set token = 40");
          enter(41);
        }
        for (Ledger.Task check :
            List.<Ledger.Task>of(
                () -> used.guard(connection),
                () -> used.transact(other -> ""),
                () -> used.commit(connection),
                () -> unused.commit(connection))) {
          assertThatThrownBy(check::run).isInstanceOf(StaleTokenException.class);
          connection.rollback();
        }
      }
    }

    @Test
    void transactWithoutAFreeSlotKeepsTheNextLeaderOut() throws Exception {
      FenceEntry first = enter(41);
      try (Connection other = holdAdvisoryLock()) {
        execute(other, "select from primacy_fence_slot for update");
        attempt(() ->
            first.transact(connection -> {
              other.rollback();
              enter(42);
              return execute(connection, INSERT);
            }));
      }
      assertThat(ledger.lines()).isEmpty();
    }

    /* A leader stores its token like this if another session has the advisory lock. */
    @Test
    void transactChecksTheTokenAgainAfterItHasWaitedForTheRow() throws Exception {
      FenceEntry first = enter(41);
      try (Connection entering = ledger.open()) {
        execute(entering, "update primacy_fence set token = 42, process = gen_random_uuid()");
        CompletableFuture<Exception> late =
            Ledger.later(() -> first.transact(connection -> execute(connection, INSERT)));
        ledger.await("select 1 from pg_locks where not granted");
        entering.commit();
        late.get();
      }
      assertThat(ledger.lines()).isEmpty();
    }

    /* The former holder sees no floor yet, so the node that raises the floor must find its row. */
    @Test
    void aNodeThatEntersJustBeforeTheFloorIsStoredIsShutOut() throws Exception {
      CompletableFuture<LockEntry> former = new CompletableFuture<>();
      DataSource slow =
          intercepting(
              server.dataSource(),
              sql -> sql.contains("insert into primacy_fence ("),
              sql -> {
                former.complete(LockFence.of(server.dataSource()).enter(held("n1", 10, Map.of())));
                return sql;
              });
      LockFence.of(slow).enter(unaware(new LockHolder("default", "n2", 101, Map.of(), 100)));
      attempt(() -> former.join().transact(connection -> execute(connection, INSERT)));
      assertThat(ledger.lines()).isEmpty();
    }

    /* Both elections are tried, because a search among all slots could find either one's first. */
    @ParameterizedTest
    @ValueSource(strings = {"north", "south"})
    void aGuardLocksASlotOfItsOwnElection(String election) throws Exception {
      Map<String, FenceEntry> entries =
          Map.of(
              "north", JdbcFence.of(server.dataSource(), "north").enter(token(1), "n1"),
              "south", JdbcFence.of(server.dataSource(), "south").enter(token(1), "n1"));
      try (Connection guarded = ledger.openGuarded(entries.get(election))) {
        assertThat(lockedSlots(election)).isEqualTo(1);
        guarded.rollback();
      }
      long inTransact = entries.get(election).transact(connection -> lockedSlots(election));
      assertThat(inTransact).isEqualTo(1);
    }

    private long lockedSlots(String election) throws SQLException {
      String slots = "primacy_fence_slot where election = '" + election + "'";
      try (Connection other = server.dataSource().getConnection()) {
        return number(other, "select count(*) from " + slots)
            - number(
                other,
                "select count(*) from (select from " + slots + " for update skip locked) free");
      }
    }

    @Test
    void theTransactionAfterAFailedCommitIsGuarded() throws Exception {
      ledger.run("alter table line add unique (word) initially deferred");
      assertNextTransactionIsGuarded(connection -> {
        execute(connection, INSERT);
        return assertThatThrownBy(connection::commit).hasMessageContaining("duplicate key");
      });
    }

    @Test
    void theTransactionAfterARollbackIsGuarded() throws Exception {
      assertNextTransactionIsGuarded(connection -> {
        connection.rollback();
        return true;
      });
    }

    @Test
    void aChainedTransactionIsGuarded() throws Exception {
      assertNextTransactionIsGuarded(
          connection -> execute(connection, "delete from line; commit and chain"));
    }

    private void assertNextTransactionIsGuarded(FenceEntry.Work<?> endFirst) throws Exception {
      DataSource fenced = FencedDataSource.of(server.dataSource(), enter(41));
      try (Connection connection = fenced.getConnection()) {
        connection.setAutoCommit(false);
        execute(connection, INSERT);
        endFirst.in(connection);
        enter(42);
        attempt(() -> execute(connection, INSERT));
        attempt(connection::commit);
      }
      assertThat(ledger.lines()).isEmpty();
    }
  }

  @Nested
  @NeedsMysql
  class OnMysql {
    @AutoClose private static final MysqlServer server = MysqlServer.start();

    @BeforeEach
    void empty() throws SQLException {
      ledger = Ledger.on(server.url());
    }

    private LockFence lockFence(Duration patience) {
      return LockFence.of(server.dataSource()).withPatience(patience);
    }

    @ParameterizedTest
    @ValueSource(longs = {42, 43})
    void aLeaderThatIsOvertakenWhileItEntersCannotReplaceTheToken(long rival) throws Exception {
      assertOvertakenEntryFails(server.dataSource(), "update primacy_fence", rival);
    }

    /*
     * KILL only asks the server to close a connection. Here, the first one has no effect at all,
     * while another connection ends as it should. If that one locks the row, entering needs force.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void enteringWaitsUntilEachKilledConnectionIsGone(boolean needsForce) throws Exception {
      FenceEntry first = enter(41);
      try (Connection other = ledger.open();
          Connection frozen = ledger.openGuarded(first)) {
        first.guardUntilReleased(other);
        frozen.commit(); // As a stored procedure does. The work goes on without a guard.
        if (!needsForce) {
          other.commit();
        }
        String kill = "kill " + number(frozen, "select connection_id()");
        DataSource slow = intercepting(server.dataSource(), kill::equals, sql -> "do 0");
        JdbcFence.of(slow, Ledger.ELECTION).withPatience(IMPATIENT).enter(token(42), "n2");
        tryToWrite(frozen);
      }
      assertThat(ledger.lines()).isEmpty();
    }

    @Test
    void aSecondAttemptToEnterEndsTheWorkThatTheFirstHasLeft() throws Exception {
      DataSource failing =
          intercepting(server.dataSource(), sql -> sql.startsWith("kill"), sql -> "nonsense");
      JdbcFence fence = JdbcFence.of(failing, Ledger.ELECTION).withPatience(IMPATIENT);
      try (Connection frozen = ledger.openGuarded(enter(41))) {
        frozen.commit();
        assertThatThrownBy(() -> fence.enter(token(42), "n2")).hasMessageContaining("nonsense");
        fence.enter(token(42), "n2");
        tryToWrite(frozen);
      }
      assertThat(ledger.lines()).isEmpty();
    }

    @Test
    void aGuardFailsIfItCannotMarkItsConnection() throws Exception {
      FenceEntry first = enter(41);
      try (Connection frozen = ledger.open();
          Connection other = ledger.open()) {
        String mark =
            MysqlMark.UNTIL_RELEASE.prefix(first.row().process())
                + number(frozen, "select connection_id()");
        execute(other, "do get_lock('" + mark + "', 0)");
        assertThatThrownBy(() -> first.guardUntilReleased(frozen))
            .hasMessageContaining("holds the named lock");
      }
    }

    @Test
    void anUnfinishedShutOutOfALaterGenerationProvesNothing() throws Exception {
      try (Connection frozen = ledger.open()) {
        lockFence(IMPATIENT).enter(held("n1", 10, Map.of())).guard(frozen);
        frozen.commit();
        ledger.run("update primacy_fence set token = 23 where election = 'locks:default/n1'");
        lockFence(IMPATIENT).enter(held("n2", 20, Map.of("n1", 10L)));
        tryToWrite(frozen);
      }
      assertThat(ledger.lines()).isEmpty();
    }

    @Test
    void aNodeThatStillWaitsForItsOwnFormerWorkHidesNothing() throws Exception {
      try (Connection frozen = ledger.open()) {
        lockFence(IMPATIENT).enter(held("n1", 10, Map.of())).guard(frozen);
        frozen.commit();
        CompletableFuture<Exception> patient =
            Ledger.later(() -> lockFence(Duration.ofMinutes(10)).enter(held("n1", 11, Map.of())));
        ledger.await("select 1 from information_schema.processlist where state = 'User lock'");
        lockFence(IMPATIENT).enter(held("n2", 20, Map.of("n1", 10L)));
        tryToWrite(frozen);
        Jdbc.discard(frozen);
        patient.get();
      }
      assertThat(ledger.lines()).isEmpty();
    }

    /* If the guard passed, the old and the new holder could both commit. */
    @Test
    void aGuardNoticesThatAFailoverHasUndoneAShutOut() throws Exception {
      lockFence(IMPATIENT).enter(held("n1", 10, Map.of()));
      LockEntry next = lockFence(IMPATIENT).enter(held("n2", 20, Map.of("n1", 10L)));
      ledger.run("update primacy_fence set token = 20 where election = 'locks:default/n1'");
      new Ledger(MysqlServer.dataSource(server.administratorUrl()))
          .run("set global server_id = @@global.server_id + 1");
      try (Connection connection = ledger.open()) {
        assertThatThrownBy(() -> next.guard(connection)).hasMessageContaining("has lost commits");
      }
    }

    private void tryToWrite(Connection connection) throws Exception {
      attempt(() -> {
        execute(connection, INSERT);
        connection.commit();
      });
    }
  }

  private static void attempt(Ledger.Task lateWrite) throws Exception {
    try {
      lateWrite.run();
    } catch (SQLException | StaleTokenException refused) {
      // The ledger shows whether the write was kept out.
    }
  }

  /** A lock whose holder never notices a change. */
  private static HeldLock held(String node, long generation, Map<String, Long> lost) {
    return unaware(new LockHolder("default", node, generation, lost, 0));
  }

  private interface Interceptor {
    String replace(String sql) throws Exception;
  }

  /** Hands the first matching statement to the interceptor, before it is prepared. */
  private static DataSource intercepting(
      DataSource source, Predicate<String> matches, Interceptor interceptor) {
    CompletableFuture<Void> seen = new CompletableFuture<>();
    return Pool.beforeEachCall(
        source,
        (real, name, arguments) -> {
          if (name.equals("prepareStatement")
              && matches.test((String) arguments[0])
              && seen.complete(null)) {
            arguments[0] = interceptor.replace((String) arguments[0]);
          }
        });
  }
}
