package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.token;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a role without rights to change the fence cannot stop it with advisory locks. */
@Timeout(300)
@Tag("service")
class StrangerTest {

  private static final Duration LONG = Duration.ofSeconds(60);
  private static final int STREAMS = 4;

  @AutoClose private static final PostgresServer server = PostgresServer.start();
  private Ledger ledger;

  @BeforeAll
  static void start() throws SQLException {
    Ledger.on(server).run("create role stranger login");
  }

  @BeforeEach
  void empty() throws SQLException {
    ledger = Ledger.on(server);
    ledger.run("grant select on primacy_fence to stranger");
  }

  @ParameterizedTest
  @ValueSource(strings = {"pg_advisory_lock", "pg_advisory_lock_shared"})
  void aForeignLockStopsNeitherTheLeaderNorItsSuccessor(String function) throws Exception {
    FenceEntry first = ledger.fence().enter(token(41), "n1");
    try (Connection stranger = stranger(function);
        Connection open = Ledger.with(server, "idle_in_transaction_session_timeout=60s").open()) {
      assertTrue(stranger.isValid(0));
      first.transact(connection -> write(connection, 41, "at the beginning"));
      write(open, 41, "with the commit");
      first.commit(open);
      long begun = System.nanoTime();
      FenceEntry second = ledger.fence().withPatience(LONG).enter(token(42), "n2");
      assertTrue(System.nanoTime() - begun < LONG.toNanos(), "it waited for the stranger");
      second.transact(connection -> write(connection, 42, "next"));
      assertThrows(StaleTokenException.class, () -> first.transact(connection -> "late"));
    }
    assertEquals(List.of("41 at the beginning", "41 with the commit", "42 next"), ledger.lines());
  }

  @ParameterizedTest
  @ValueSource(strings = {"pg_advisory_lock", "pg_advisory_lock_shared"})
  void suspendedTransactionsAreEndedDespiteAForeignLock(String function) throws Exception {
    FenceEntry first = ledger.fence().enter(token(41), "n1");
    FenceEntry other = JdbcFence.of(server.dataSource(), "orders").enter(token(7), "n1");
    try (Connection stranger = stranger(function);
        Connection one = ledger.open();
        Connection two = ledger.open();
        Connection unconcerned = ledger.open()) {
      other.guard(unconcerned);
      for (Connection suspended : List.of(one, two)) {
        first.guard(suspended);
        write(suspended, 41, "late");
      }
      ledger.fence().withPatience(Duration.ofMillis(100)).enter(token(42), "n2");
      assertThrows(SQLException.class, one::commit);
      assertThrows(SQLException.class, two::commit);
      unconcerned.commit();
      assertTrue(stranger.isValid(0));
    }
    assertEquals(List.of(), ledger.lines());
  }

  @ParameterizedTest
  @ValueSource(strings = {"pg_advisory_lock", "pg_advisory_lock_shared"})
  void aStreamOfTransactionsDoesNotBlockTheNextLeaderDespiteAForeignLock(String function)
      throws Exception {
    FenceEntry first = ledger.fence().enter(token(41), "n1");
    try (Connection stranger = stranger(function)) {
      assertTrue(stranger.isValid(0));
      CountDownLatch running = new CountDownLatch(STREAMS);
      List<CompletableFuture<Exception>> streams =
          IntStream.range(0, STREAMS)
              .mapToObj(i -> Ledger.later(() -> stream(first, running)))
              .toList();
      assertTrue(running.await(120, TimeUnit.SECONDS));
      ledger.fence().enter(token(42), "n2");
      for (CompletableFuture<Exception> stream : streams) {
        assertInstanceOf(StaleTokenException.class, stream.get());
      }
    }
  }

  /* Each one ends before the lock timeout of the new leader, which begins anew for the next one. */
  @Test
  void transactionsThatEndOneByOneDoNotExtendTheWaitDespiteAForeignLock() throws Exception {
    FenceEntry first = ledger.fence().enter(token(41), "n1");
    try (Connection stranger = stranger("pg_advisory_lock_shared")) {
      assertTrue(stranger.isValid(0));
      List<CompletableFuture<Exception>> open = new ArrayList<>();
      for (int i = 1; i <= 12; i++) {
        String work = "select pg_sleep(" + 0.7 * i + ")";
        open.add(Ledger.later(() -> first.transact(each -> each.createStatement().execute(work))));
      }
      ledger.await("select 1 from pg_stat_activity where query like 'select pg_sleep(8.%'");
      ledger.fence().enter(token(42), "n2");
      assertInstanceOf(StaleTokenException.class, open.get(11).get());
    }
  }

  /* Transactions that overlap those of the other streams, also after their connection was ended. */
  private static void stream(FenceEntry entry, CountDownLatch running) throws Exception {
    while (true) {
      try {
        entry.transact(connection -> connection.createStatement().execute("select pg_sleep(0.05)"));
        running.countDown();
      } catch (SQLException ended) {
        // The next transaction gets a new connection.
      }
    }
  }

  @Test
  void theTableIsCreatedDespiteAForeignLock() throws Exception {
    ledger.run("drop table primacy_fence, primacy_fence_version");
    try (Connection stranger = connect("select pg_advisory_lock(8102094117470888448)");
        Connection connection = ledger.open()) {
      assertTrue(stranger.isValid(0));
      assertEquals(1, JdbcFence.migrate(connection));
    }
    ledger.fence().enter(token(1), "n1");
  }

  /* It may read the table, and has done so in this transaction. */
  private static Connection stranger(String function) throws SQLException {
    return connect("select " + function + "(tableoid::int4, lock_id) from primacy_fence");
  }

  private static Connection connect(String lock) throws SQLException {
    Connection connection = Ledger.as(server, "stranger").open();
    try (Statement statement = connection.createStatement()) {
      statement.execute(lock);
    }
    return connection;
  }

  private static Void write(Connection connection, long token, String word) throws SQLException {
    Ledger.write(connection, token(token), word);
    return null;
  }
}
