package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.execute;
import static io.primacy.fence.jdbc.Ledger.token;
import static io.primacy.fence.jdbc.Ledger.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests whose connections a new leader ends on MariaDB or MySQL, with both drivers: those of former
 * leaders, even if a statement has released their row lock, and no others.
 */
@ParameterizedClass
@ValueSource(strings = {"mariadb", "mysql"})
@Timeout(120)
@NeedsMysql
@Tag("service")
class MysqlLostGuardTest {

  private static final Duration LONG = Duration.ofMinutes(10);
  private static final String WAITS =
      "select 1 from information_schema.processlist where state = 'User lock'";

  @AutoClose private static final MysqlServer server = MysqlServer.start();

  @Parameter String driver;
  private Ledger ledger;

  @BeforeEach
  void empty() throws SQLException {
    ledger = Ledger.on(url());
    ledger.run("create table if not exists scratch (id int)");
    ledger.run("drop procedure if exists book");
    ledger.run(
        "create procedure book(t bigint, w text) begin start transaction;"
            + " insert into line (token, word) values (t, w); commit; end");
  }

  private String url() {
    return driver.equals("mysql") ? server.mysqlUrl() : server.url();
  }

  private FenceEntry enter(long token) throws Exception {
    return ledger.fence().withPatience(Duration.ofMillis(1)).enter(token(token), "n" + token);
  }

  /** Returns when the leader with token 42 waits for the work of its predecessor. */
  private CompletableFuture<Exception> beginPatientEntry() throws Exception {
    CompletableFuture<Exception> entry =
        Ledger.later(() -> ledger.fence().withPatience(LONG).enter(token(42), "n2"));
    ledger.await(WAITS);
    return entry;
  }

  /**
   * The procedure commits and so releases the row lock, but cannot run again after the next entry.
   */
  private void assertEndedByNextLeader(Connection guarded) throws Exception {
    execute(guarded, "call book(41, 'in time')");
    enter(42);
    assertCannotBook(guarded);
  }

  private static void assertCannotBook(Connection connection) {
    assertThrows(SQLException.class, () -> execute(connection, "call book(41, 'late')"));
    Jdbc.discard(connection); // Old versions of MySQL Connector/J fail to close a lost connection.
  }

  /** The next leader enters after the first step of a transaction, which must then be refused. */
  private void assertTransactIsOvertaken(FenceEntry first, FirstStep step) {
    assertThrows(
        StaleTokenException.class,
        () ->
            first.transact(connection -> {
              step.run(connection);
              enter(42);
              return execute(connection, "call book(41, 'late')");
            }));
  }

  private interface FirstStep {
    void run(Connection connection) throws Exception;
  }

  @ParameterizedTest
  @ValueSource(strings = {"call book(41, 'in time')", "truncate scratch"})
  void transactCannotCommitAfterAStatementHasReleasedTheRow(String statement) throws Exception {
    FenceEntry first = enter(41);
    assertTransactIsOvertaken(first, connection -> execute(connection, statement));
    assertThat(ledger.lines()).doesNotContain("41 late");
  }

  /* Between two statements, no transaction is open that would stop a driver from reconnecting. */
  @Test
  void aDriverThatReconnectsDoesNotRepeatTheStatement() throws Exception {
    String url =
        driver.equals("mysql")
            ? url() + "&autoReconnect=true"
            : url().replace("mariadb:", "mariadb:sequential:");
    FenceEntry first = new Ledger(MysqlServer.dataSource(url)).fence().enter(token(41), "n1");
    assertTransactIsOvertaken(first, connection -> execute(connection, "call book(41, 'in time')"));
    assertEquals(List.of("41 in time"), ledger.lines());
  }

  /* After the KILL, it would repeat the guard, ignore its result, and let the procedure commit. */
  @Test
  void aDriverThatReplaysTransactionsIsRefused() throws Exception {
    assumeFalse(driver.equals("mysql"));
    String url = url().replace("mariadb:", "mariadb:sequential:");
    Properties options = new Properties();
    options.setProperty("transactionReplay", "true");
    try (Connection connection = DriverManager.getConnection(url, options)) {
      String message =
          assertThrows(SQLException.class, () -> JdbcFence.migrate(connection)).getMessage();
      assertThat(message).contains("Remove transactionReplay");
    }
    JdbcFence fence = new Ledger(MysqlServer.dataSource(url + "&transactionReplay")).fence();
    assertThrows(SQLFeatureNotSupportedException.class, () -> fence.enter(token(41), "n1"));
  }

  @Test
  void withoutAFailoverModeTheDriverReplaysNothing() throws Exception {
    assumeFalse(driver.equals("mysql"));
    DataSource source = MysqlServer.dataSource(url() + "&transactionReplay=true");
    FenceEntry first = new Ledger(source).fence().enter(token(41), "n1");
    assertTransactIsOvertaken(first, connection -> {});
    assertEquals(List.of(), ledger.lines());
  }

  @Test
  void aProcedureBetweenGuardAndCommitCannotCommitLate() throws Exception {
    FenceEntry first = enter(41);
    try (Connection connection = ledger.openGuarded(first)) {
      assertEndedByNextLeader(connection);
    }
    assertEquals(List.of("41 in time"), ledger.lines());
  }

  @Test
  void aRollbackDoesNotLeaveTheNextTransactionUnprotected() throws Exception {
    FenceEntry first = enter(41);
    try (Connection connection = ledger.openGuarded(first)) {
      first.commit(connection);
      first.guardUntilReleased(connection);
      connection.rollback();
      first.guardUntilReleased(connection);
      assertEndedByNextLeader(connection);
    }
  }

  @Test
  void aBareGuardIsRefused() throws Exception {
    FenceEntry first = enter(41);
    try (Connection connection = ledger.open()) {
      assertThat(assertThrows(IllegalStateException.class, () -> first.guard(connection)))
          .hasMessageContaining("guardUntilReleased, commit and release");
    }
  }

  @Test
  void theWorkOfAPreview14LeaderIsEnded() throws Exception {
    String prefix = MysqlMark.UNTIL_COMMIT.prefix(enter(41).row().process());
    try (Connection connection = ledger.open()) {
      execute(connection, "do get_lock(concat('" + prefix + "', connection_id()), 0)");
      assertEndedByNextLeader(connection);
    }
  }

  @Test
  void aCommitInsideTransactDoesNotEndItsProtection() throws Exception {
    FenceEntry first = enter(41);
    assertTransactIsOvertaken(
        first,
        connection -> {
          first.commit(connection);
          first.commit(connection);
        });
    assertEquals(List.of(), ledger.lines());
  }

  @Test
  void aNewLeaderWaitsOnlyUntilTheWorkHasEnded() throws Exception {
    FenceEntry first = enter(41);
    try (Connection connection = ledger.openGuarded(first)) {
      execute(connection, "call book(41, 'one')");
      CompletableFuture<Exception> second = beginPatientEntry();
      execute(connection, "call book(41, 'two')");
      assertThrows(StaleTokenException.class, () -> first.commit(connection));
      first.release(connection);
      assertNull(second.get());
      assertTrue(connection.isValid(0));
    }
    assertEquals(List.of("41 one", "41 two"), ledger.lines());
  }

  /* The second leader has written its token, and has not ended the work of the first one. */
  @Test
  void aLeaderThatStopsWhileItEntersHidesNoWork() throws Exception {
    FenceEntry first = enter(41);
    try (Connection connection = ledger.openGuarded(first)) {
      execute(connection, "call book(41, 'in time')");
      CompletableFuture<Exception> second = beginPatientEntry();
      enter(43);
      assertCannotBook(connection);
      assertInstanceOf(StaleTokenException.class, second.get());
    }
  }

  @Test
  void aFenceEndsTheWorkOfItsEarlierTokenButNotOfTheSameOne() throws Exception {
    JdbcFence fence = ledger.fence().withPatience(Duration.ofMillis(1));
    FenceEntry first = fence.enter(token(41), "n1");
    try (Connection connection = ledger.openGuarded(first)) {
      execute(connection, "call book(41, 'one')");
      fence.enter(token(41), "n1");
      execute(connection, "call book(41, 'two')");
      fence.enter(token(42), "n1");
      assertCannotBook(connection);
    }
  }

  @Test
  void aRefusedGuardBlocksNoLeader() throws Exception {
    FenceEntry first = enter(41);
    enter(42);
    try (Connection refused = ledger.open()) {
      assertThrows(StaleTokenException.class, () -> first.guardUntilReleased(refused));
      enter(43);
      assertTrue(refused.isValid(0));
    }
  }

  @Test
  void aProcessThatFreezesWhileItIsRefusedIsEnded() throws Exception {
    FenceEntry first = enter(41);
    enter(42);
    CountDownLatch frozen = new CountDownLatch(1);
    CountDownLatch resumed = new CountDownLatch(1);
    try (Connection connection = ledger.open()) {
      Connection freezing =
          replacing(
              connection,
              "rollback",
              () -> {
                frozen.countDown();
                resumed.await();
              });
      CompletableFuture<Exception> refused = Ledger.later(() -> first.guardUntilReleased(freezing));
      try {
        assertTrue(frozen.await(30, TimeUnit.SECONDS));
        enter(43);
      } finally {
        resumed.countDown();
      }
      assertInstanceOf(StaleTokenException.class, refused.get());
      assertFalse(connection.isValid(0));
    }
  }

  @Test
  void aForcedEntrySparesConnectionsWhoseGuardedWorkHasEnded() throws Exception {
    try (Connection pooled = ledger.open();
        Connection frozen = ledger.open()) {
      FenceEntry first = JdbcFence.of(poolOf(pooled), Ledger.ELECTION).enter(token(41), "n1");
      first.transact(connection -> "commits");
      assertThrows(SQLException.class, () -> first.transact(each -> execute(each, "wrong")));
      first.guardUntilReleased(pooled);
      first.guardUntilReleased(pooled);
      first.commit(pooled);
      first.release(pooled);
      write(pooled, token(1), "unfenced");
      first.guardUntilReleased(frozen);
      enter(42);
      assertThrows(SQLException.class, frozen::commit);
      pooled.commit();
    }
    assertEquals(List.of("1 unfenced"), ledger.lines());
  }

  @Test
  void aReleasedConnectionDelaysNoLeader() throws Exception {
    FenceEntry first = enter(41);
    try (Connection pooled = ledger.openGuarded(first)) {
      pooled.rollback();
      first.release(pooled);
      ledger.fence().withPatience(LONG).enter(token(42), "n2");
      assertTrue(pooled.isValid(0));
    }
  }

  @Test
  void noConnectionIsKilledThroughAProxyThatRenumbersConnections() throws Exception {
    FenceEntry first = enter(41);
    try (RenumberingProxy proxy = new RenumberingProxy(server.port());
        Connection frozen = ledger.open()) {
      String url = url().replace(":" + server.port(), ":" + proxy.port());
      JdbcFence behind =
          new Ledger(MysqlServer.dataSource(url)).fence().withPatience(Duration.ofMillis(1));
      first.guardUntilReleased(frozen);
      execute(frozen, "call book(41, 'in time')");
      String message =
          assertThrows(SQLTimeoutException.class, () -> behind.enter(token(42), "n2")).getMessage();
      assertThat(message).contains("a proxy that renumbers connections");
      assertTrue(frozen.isValid(0));
      first.release(frozen);
      behind.enter(token(42), "n2").transact(connection -> "works without a frozen leader");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"EMPTY_STRING_IS_NULL", "ORACLE,EMPTY_STRING_IS_NULL", "ANSI"})
  void theFenceWorksInOtherSqlModes(String mode) throws Exception {
    assumeFalse(MysqlServer.isMysql() && mode.contains("EMPTY"), "Only MariaDB has this mode");
    ledger.run("drop table primacy_fence");
    try (Connection pooled = ledger.open();
        Connection frozen = ledger.open()) {
      execute(pooled, "set sql_mode = 'STRICT_ALL_TABLES," + mode + "'");
      execute(frozen, "set sql_mode = 'STRICT_ALL_TABLES," + mode + "'");
      JdbcFence.migrate(pooled);
      JdbcFence fence =
          JdbcFence.of(poolOf(pooled), Ledger.ELECTION).withPatience(Duration.ofMillis(1));
      fence.enter(token(41), "n1").guardUntilReleased(frozen);
      execute(frozen, "truncate scratch");
      fence.enter(token(42), "").transact(connection -> execute(connection, "call book(42, 'a')"));
      assertFalse(frozen.isValid(0));
    }
    assertEquals(List.of("42 a"), ledger.lines());
  }

  /** A pool with one connection. */
  private static DataSource poolOf(Connection connection) {
    return (DataSource)
        Proxy.newProxyInstance(
            MysqlLostGuardTest.class.getClassLoader(),
            new Class<?>[] {DataSource.class},
            (proxy, method, arguments) -> replacing(connection, "close", () -> {}));
  }

  private static Connection replacing(Connection connection, String name, Ledger.Task instead) {
    return (Connection)
        Proxy.newProxyInstance(
            MysqlLostGuardTest.class.getClassLoader(),
            new Class<?>[] {Connection.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals(name)) {
                instead.run();
                return null;
              }
              try {
                return method.invoke(connection, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }
}
