package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.ELECTION;
import static io.primacy.fence.jdbc.Ledger.number;
import static io.primacy.fence.jdbc.Ledger.token;
import static io.primacy.fence.jdbc.Ledger.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.spi.jdbc.MysqlDurability;
import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which leaders can enter and write on a real MariaDB or MySQL, with both drivers. */
@ParameterizedClass
@ValueSource(strings = {"mariadb", "mysql"})
@Timeout(300)
@NeedsMysql
@Tag("service")
class MysqlFenceTest {

  private static final Duration LONG = Duration.ofSeconds(60);
  private static final int WRITERS = 4;

  @AutoClose private static final MysqlServer server = MysqlServer.start();

  @Parameter String driver;
  private Ledger ledger;
  private Ledger administrator;

  @BeforeEach
  void empty() throws SQLException {
    ledger = Ledger.on(url());
    administrator = new Ledger(MysqlServer.dataSource(server.administratorUrl()));
  }

  private String url() {
    return driver.equals("mysql") ? server.mysqlUrl() : server.url();
  }

  @Test
  void onlyTheLastLeaderThatEnteredCanWrite() throws Exception {
    assertEquals(Optional.empty(), ledger.fence().floor());
    JdbcFence fence = ledger.fence();
    FenceEntry first = fence.enter(token(41), "n1");
    first.transact(connection -> line(connection, 41, "one"));
    fence.enter(token(41), "n1").transact(connection -> line(connection, 41, "again"));
    FenceEntry second = ledger.fence().enter(token(42), "n2");
    StaleTokenException stale =
        assertThrows(
            StaleTokenException.class,
            () -> first.transact(connection -> line(connection, 41, "late")));
    assertEquals(
        "Token 41 of election ledger is stale: node n2 has entered with token 42. End this leadership"
            + " and do not write under it.",
        stale.getMessage());
    second.transact(connection -> line(connection, 42, "two"));
    assertThrows(StaleTokenException.class, () -> fence.enter(token(41), "n1"));
    // The same node after a restart, granted the same token by a store that was wiped.
    assertThrows(StaleTokenException.class, () -> ledger.fence().enter(token(42), "n2"));
    assertEquals(Optional.of(token(42)), ledger.fence().floor());
    assertEquals(List.of("41 one", "41 again", "42 two"), ledger.lines());
  }

  /* The default collation ignores case. */
  @Test
  void electionsWhoseNamesDifferInCaseAreIndependent() throws Exception {
    FenceEntry ours = ledger.fence().enter(token(5), "n1");
    JdbcFence.of(MysqlServer.dataSource(url()), "LEDGER").enter(token(7), "n2");
    ours.transact(connection -> line(connection, 5, "one"));
    assertEquals(List.of("5 one"), ledger.lines());
  }

  /* Several threads write without a pause, each with the entry of the last leader that it knows. */
  @ParameterizedTest
  @ValueSource(
      ints = {Connection.TRANSACTION_READ_COMMITTED, Connection.TRANSACTION_REPEATABLE_READ})
  void noTransactionOfAFormerLeaderCommitsAfterTheNextHasEntered(int level) throws Exception {
    AtomicReference<FenceEntry> last = new AtomicReference<>(ledger.fence().enter(token(1), "n1"));
    CountDownLatch writing = new CountDownLatch(WRITERS);
    List<CompletableFuture<Exception>> writers =
        IntStream.range(0, WRITERS)
            .mapToObj(i -> Ledger.later(() -> writeUntilTheEnd(last, level, writing)))
            .toList();
    assertTrue(writing.await(120, TimeUnit.SECONDS));
    Map<Long, Long> written = new LinkedHashMap<>();
    try (Connection connection = administrator.open()) {
      connection.setAutoCommit(true);
      for (long token = 2; token <= 50; token++) {
        FenceEntry next = ledger.fence().withPatience(LONG).enter(token(token), "n" + token);
        written.put(token, linesBelow(connection, token));
        last.set(next);
      }
      last.set(null);
      for (CompletableFuture<Exception> writer : writers) {
        assertEquals(null, writer.get());
      }
      for (Map.Entry<Long, Long> each : written.entrySet()) {
        assertEquals(each.getValue(), linesBelow(connection, each.getKey()), "token " + each);
      }
      assertThat(linesBelow(connection, 50)).as("nobody has written").isGreaterThan(WRITERS);
    }
  }

  private void writeUntilTheEnd(AtomicReference<FenceEntry> last, int level, CountDownLatch writing)
      throws Exception {
    try (Connection connection = ledger.open()) {
      connection.setTransactionIsolation(level);
      for (FenceEntry entry = last.get(); entry != null; entry = last.get()) {
        try {
          entry.guardUntilReleased(connection);
          write(connection, entry.token(), "busy");
          entry.commit(connection);
          writing.countDown();
        } catch (StaleTokenException expected) {
          connection.rollback();
        } finally {
          entry.release(connection);
        }
      }
    }
  }

  private static long linesBelow(Connection connection, long token) throws SQLException {
    return number(connection, "select count(*) from line where token < " + token);
  }

  /* The server rolls back the whole transaction, and begins another one with the next statement. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTransactionThatGoesOnAfterADeadlockIsRefused(boolean transact) throws Exception {
    ledger.run("drop table if exists pair");
    ledger.run("create table pair (id int primary key, amount int not null)");
    ledger.run("insert into pair values (1, 0), (2, 0)");
    FenceEntry first = ledger.fence().enter(token(41), "n1");
    FenceEntry.Work<Object> work =
        connection -> {
          line(connection, 41, "rolled back");
          loseADeadlock(connection);
          plantToken(42); // It ends no connection, so only the check is left.
          return line(connection, 41, "late");
        };
    assertThrows(StaleTokenException.class, () -> run(first, work, transact));
    assertEquals(List.of(), ledger.lines());
  }

  private void loseADeadlock(Connection connection) throws Exception {
    try (Connection other = ledger.open()) {
      for (int i = 0; i < 100; i++) { // The server rolls back the smaller transaction.
        write(other, token(1), "rolled back");
      }
      update(other, 2);
      update(connection, 1);
      CompletableFuture<Exception> waiting = Ledger.later(() -> update(other, 1));
      administrator.await(
          "select 1 from information_schema.innodb_trx where trx_state like 'LOCK%'");
      SQLException deadlock = assertThrows(SQLException.class, () -> update(connection, 2));
      assertEquals(1213, deadlock.getErrorCode());
      assertEquals(null, waiting.get());
      other.rollback();
    }
  }

  private static void update(Connection connection, int id) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("update pair set amount = amount + 1 where id = " + id);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTransactionThatGoesOnAfterItsDdlIsRefused(boolean transact) throws Exception {
    ledger.run("drop table if exists another");
    FenceEntry first = ledger.fence().enter(token(41), "n1");
    FenceEntry.Work<Object> work =
        connection -> {
          line(connection, 41, "in time");
          connection.createStatement().execute("create table another (id int)");
          plantToken(42); // It ends no connection, so only the check is left.
          return line(connection, 41, "late");
        };
    assertThrows(StaleTokenException.class, () -> run(first, work, transact));
    assertEquals(List.of("41 in time"), ledger.lines());
  }

  /** Runs a transaction in one of the two ways. */
  private void run(FenceEntry entry, FenceEntry.Work<Object> work, boolean transact)
      throws Exception {
    if (transact) {
      entry.transact(work);
      return;
    }
    try (Connection connection = ledger.open()) {
      entry.guardUntilReleased(connection);
      work.in(connection);
      entry.commit(connection);
    }
  }

  @Test
  void anIdleTransactionIsEndedWithinTheLimit() throws Exception {
    FenceEntry first = ledger.fence().enter(token(41), "n1");
    try (Connection open = ledger.open()) {
      first.guardUntilReleased(open);
      write(open, token(41), "stood still");
      JdbcFence fence = ledger.fence().withPatience(Duration.ofMillis(100));
      long begun = System.nanoTime();
      FenceEntry second = fence.enter(token(42), "n2");
      long took = System.nanoTime() - begun;
      assertThat(took).as(() -> took / 1e6 + " ms").isLessThan(fence.longestEnter().toNanos());
      second.transact(connection -> line(connection, 42, "two"));
      assertThrows(SQLException.class, open::commit);
    }
    assertEquals(List.of("42 two"), ledger.lines());
  }

  @Test
  void anOpenTransactionFinishesBeforeTheNextLeaderHasEntered() throws Exception {
    FenceEntry first = ledger.fence().enter(token(41), "n1");
    CompletableFuture<Exception> second;
    try (Connection open = ledger.open()) {
      first.guardUntilReleased(open);
      second = Ledger.later(() -> ledger.fence().withPatience(LONG).enter(token(42), "n2"));
      administrator.await(
          "select 1 from information_schema.innodb_trx where trx_state like 'LOCK%'");
      write(open, token(41), "in time");
      first.commit(open);
    }
    assertEquals(null, second.get());
    assertEquals(List.of("41 in time"), ledger.lines());
  }

  @Test
  void aStreamOfTransactionsDoesNotBlockTheNextLeader() throws Exception {
    FenceEntry first = ledger.fence().enter(token(41), "n1");
    CountDownLatch running = new CountDownLatch(WRITERS);
    List<CompletableFuture<Exception>> streams =
        IntStream.range(0, WRITERS)
            .mapToObj(i -> Ledger.later(() -> overlap(first, running)))
            .toList();
    assertTrue(running.await(120, TimeUnit.SECONDS));
    ledger.fence().withPatience(LONG).enter(token(42), "n2");
    for (CompletableFuture<Exception> stream : streams) {
      StaleTokenException stale = assertInstanceOf(StaleTokenException.class, stream.get());
      assertEquals(null, stale.getCause(), "none had to be ended");
    }
  }

  private void overlap(FenceEntry entry, CountDownLatch running) throws Exception {
    while (true) {
      entry.transact(connection -> number(connection, "select sleep(0.05)"));
      running.countDown();
    }
  }

  /* It may read the table, and so knows the names of the locks. */
  @Test
  void theLocksOfAnotherUserStopNoLeader() throws Exception {
    administrator.run("drop user if exists stranger");
    administrator.run("create user stranger");
    administrator.run("grant select on app.primacy_fence to stranger");
    String url = url().replace("user=primacy", "user=stranger");
    FenceEntry first = ledger.fence().enter(token(41), "n1");
    try (Connection stranger = MysqlServer.dataSource(url).getConnection()) {
      long own = number(stranger, "select connection_id()");
      for (long id = own; id < own + 50; id++) {
        String name = "concat((select process from primacy_fence), '." + id + "')";
        assertEquals(1, number(stranger, "select get_lock(" + name + ", 0)"));
      }
      first.transact(connection -> line(connection, 41, "one"));
      FenceEntry second = ledger.fence().enter(token(42), "n2");
      second.transact(connection -> line(connection, 42, "two"));
      assertTrue(stranger.isValid(0));
    }
    assertEquals(List.of("41 one", "42 two"), ledger.lines());
  }

  @Test
  void enteringFailsWithinTheLimitIfALockCannotBeEnded() throws Exception {
    try (Connection other = administrator.open();
        Statement statement = other.createStatement()) {
      statement.execute("lock tables primacy_fence write");
      JdbcFence fence = ledger.fence().withPatience(Duration.ofMillis(100));
      long begun = System.nanoTime();
      SQLTimeoutException blocked =
          assertThrows(SQLTimeoutException.class, () -> fence.enter(token(1), "n1"));
      long took = System.nanoTime() - begun;
      assertThat(took).as(() -> took / 1e6 + " ms").isLessThan(fence.longestEnter().toNanos());
      assertEquals(
          "Token 1 of election ledger could not enter within PT4.1S. Ended server processes that held"
              + " its lock: []. If the list is empty, an XA transaction, another user or a lock on the"
              + " table primacy_fence blocks it: find it in information_schema.innodb_trx or with SHOW"
              + " PROCESSLIST, and end it.",
          blocked.getMessage());
    }
  }

  /* MariaDB 11.6 refuses to read a row that has changed since the transaction began. */
  @Test
  void anOldSnapshotDoesNotHideANewToken() throws Exception {
    FenceEntry first = ledger.fence().enter(token(41), "n1");
    try (Connection connection = ledger.open()) {
      connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
      number(connection, "select count(*) from line");
      ledger.fence().enter(token(42), "n2");
      assertThrows(StaleTokenException.class, () -> first.guardUntilReleased(connection));
      connection.rollback();
      if (MysqlServer.isMysql()) {
        return; // It has no such setting.
      }
      connection.createStatement().execute("set innodb_snapshot_isolation = on");
      FenceEntry second = ledger.fence().enter(token(43), "n2");
      number(connection, "select count(*) from line");
      ledger.fence().enter(token(44), "n2");
      SQLException refused =
          assertThrows(SQLException.class, () -> second.guardUntilReleased(connection));
      assertEquals("40001", refused.getSQLState());
    }
  }

  @Test
  void aTransactionMustBeGuardedAtItsBeginning() throws Exception {
    FenceEntry entry = ledger.fence().enter(token(41), "n1");
    try (Connection connection = ledger.open()) {
      write(connection, token(41), "unguarded");
      assertEquals(
          "This transaction was not guarded at its beginning. MySQL and MariaDB would keep its rows"
              + " locked if its leader were suspended: call guardUntilReleased first.",
          assertThrows(IllegalStateException.class, () -> entry.commit(connection)).getMessage());
      connection.rollback();
    }
    assertEquals(List.of(), ledger.lines());
  }

  /* Released versions demanded the guard only once on each connection. */
  @Test
  void aConnectionThatWasGuardedOnceCanCommitInBatches() throws Exception {
    FenceEntry entry = ledger.fence().enter(token(41), "n1");
    try (Connection connection = ledger.open()) {
      entry.guardUntilReleased(connection);
      for (String batch : List.of("one", "two")) {
        write(connection, token(41), batch);
        entry.commit(connection);
        entry.release(connection);
      }
      ledger.fence().enter(token(42), "n2");
      write(connection, token(41), "late");
      assertThrows(StaleTokenException.class, () -> entry.commit(connection));
    }
    assertEquals(2, ledger.lines().size());
  }

  /* With MariaDB Connector/J, each connection then begins without autocommit. */
  @Test
  void aServerWithoutAutocommitIsSupported() throws Exception {
    administrator.run("set global autocommit = 0");
    try {
      FenceEntry first = ledger.fence().enter(token(41), "n1");
      assertEquals(Optional.of(token(41)), ledger.fence().floor());
      if (MysqlServer.isMysql() && driver.equals("mariadb")) {
        // This driver does not notice that MySQL begins without autocommit.
        assertThrows(
            IllegalStateException.class,
            () -> first.transact(connection -> line(connection, 41, "refused")));
        assertEquals(List.of(), ledger.lines());
        return;
      }
      first.transact(connection -> line(connection, 41, "one"));
      ledger.fence().enter(token(42), "n2");
      assertThrows(StaleTokenException.class, () -> first.transact(connection -> ""));
      assertEquals(Optional.of(token(42)), ledger.fence().floor());
      try (Connection connection = ledger.open()) {
        assertEquals(1, JdbcFence.migrate(connection));
        assertEquals(false, connection.getAutoCommit());
      }
    } finally {
      administrator.run("set global autocommit = 1");
    }
    assertEquals(List.of("41 one"), ledger.lines());
  }

  @Test
  void theSettingsOfThePooledConnectionAreRestored() throws Exception {
    try (Connection connection = ledger.open()) {
      // MySQL has no limit for writing statements.
      String limit = MysqlServer.isMysql() ? "net_read_timeout" : "max_statement_time";
      connection.createStatement().execute("set lock_wait_timeout = 77, " + limit + " = 78");
      connection.createStatement().execute("set innodb_lock_wait_timeout = 79");
      JdbcFence.migrate(connection);
      assertEquals(
          777879,
          number(
              connection,
              "select @@lock_wait_timeout * 10000 + @@innodb_lock_wait_timeout + 100 * @@"
                  + limit));
    }
  }

  @Test
  void aServerThatDoesNotSyncItsCommitsIsRefused() throws Exception {
    administrator.run("set global sync_binlog = 0");
    try {
      assertEquals(
          "The fence cannot protect this database: its server confirms commits before they are on the"
              + " disk, so that a former leader could write again after a power failure. Set"
              + " sync_binlog = 1. If the storage below the database keeps all commits, set"
              + " primacy.election.mysql.durability = managed with Spring Boot, or pass"
              + " MysqlDurability.MANAGED to JdbcFence.migrate and withDurability.",
          assertThrows(SQLException.class, () -> ledger.fence().enter(token(1), "n1"))
              .getMessage());
      assertEquals(Optional.empty(), ledger.fence().floor());
      try (Connection connection = ledger.open()) {
        JdbcFence.migrate(connection, MysqlDurability.MANAGED);
      }
      ledger
          .fence()
          .withDurability(MysqlDurability.MANAGED)
          .withPatience(LONG)
          .enter(token(1), "n1");
    } finally {
      administrator.run("set global sync_binlog = 1");
    }
  }

  @Test
  void severalNodesCanMigrateAtTheSameTime() throws Exception {
    for (int round = 0; round < 5; round++) {
      ledger.run("drop table primacy_fence");
      CyclicBarrier together = new CyclicBarrier(WRITERS);
      List<CompletableFuture<Exception>> nodes = new ArrayList<>();
      for (int i = 0; i < WRITERS; i++) {
        nodes.add(
            Ledger.later(() -> {
              try (Connection connection = ledger.open()) {
                together.await();
                JdbcFence.migrate(connection);
              }
            }));
      }
      for (CompletableFuture<Exception> node : nodes) {
        assertEquals(null, node.get());
      }
    }
    ledger.run("drop table primacy_fence");
    assertEquals(
        "There is no table primacy_fence. Call JdbcFence.migrate once, or apply"
            + " mysql/V1__primacy_fence.sql of this library.",
        assertThrows(SQLException.class, () -> ledger.fence().floor()).getMessage());
  }

  @Test
  void theRightsThatTheDocumentationListsAreSufficient() throws Exception {
    administrator.run("drop user if exists application");
    administrator.run("create user application");
    administrator.run("grant insert on app.line to application");
    Ledger application =
        new Ledger(MysqlServer.dataSource(url().replace("user=primacy", "user=application")));
    SQLException refused =
        assertThrows(SQLException.class, () -> application.fence().enter(token(1), "n1"));
    assertEquals(1142, refused.getErrorCode());
    administrator.run("grant select, insert, update on app.primacy_fence to application");
    try (Connection connection = application.open();
        Connection suspended = application.open()) {
      JdbcFence.migrate(connection);
      application.fence().enter(token(41), "n1").guardUntilReleased(suspended);
      application.fence().withPatience(Duration.ofMillis(1)).enter(token(42), "n2");
      assertThrows(SQLException.class, suspended::commit);
    }
  }

  private static Object line(Connection connection, long token, String word) throws SQLException {
    write(connection, token(token), word);
    return ELECTION;
  }

  private void plantToken(long token) throws SQLException {
    ledger.run(
        "update primacy_fence set token = %d, node = 'n2', process = uuid()".formatted(token));
  }
}
