package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.number;
import static io.primacy.fence.jdbc.Ledger.token;
import static io.primacy.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.LockHolder;
import io.primacy.postgres.PostgresServer;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the exceptions of transactions that fail. */
@Timeout(300)
@Tag("service")
class FenceEntryTest {

  @AutoClose private static final PostgresServer server = PostgresServer.start();
  private Ledger ledger;

  @BeforeEach
  void empty() throws SQLException {
    ledger = Ledger.on(server);
  }

  @Test
  void failedWorkIsRolledBack() throws Exception {
    FenceEntry entry = ledger.fence().enter(token(1), "n1");
    IllegalArgumentException thrown = new IllegalArgumentException("of the application");
    assertSame(
        thrown,
        assertThrows(
            IllegalArgumentException.class,
            () ->
                entry.transact(connection -> {
                  Ledger.write(connection, token(1), "half");
                  throw thrown;
                })));
    assertEquals(List.of(), ledger.lines());
    assertEquals("done", entry.transact(connection -> "done"));
  }

  @Test
  void workThatThrowsAnErrorIsRolledBack() throws Exception {
    FenceEntry entry = ledger.fence().enter(token(1), "n1");
    AssertionError thrown = new AssertionError("of the application");
    assertSame(
        thrown,
        assertThrows(
            AssertionError.class,
            () ->
                entry.transact(connection -> {
                  Ledger.write(connection, token(1), "half");
                  throw thrown;
                })));
    try (Connection connection = server.dataSource().getConnection()) {
      assertThrows(
          AssertionError.class,
          () ->
              Postgres.inTransaction(
                  connection,
                  Duration.ofSeconds(60),
                  () -> {
                    Ledger.write(connection, token(1), "half");
                    throw thrown;
                  }));
      assertTrue(connection.getAutoCommit());
    }
    assertEquals(List.of(), ledger.lines());
  }

  @Test
  void workThatCannotBeRolledBackIsNotCommitted() throws Exception {
    FenceEntry entry =
        entryOver(
            faulty((connection, method, call) -> {
              if (method.equals("rollback")) {
                throw new SQLException("no rollback");
              }
              return call.call();
            }));
    assertThrows(
        IllegalArgumentException.class,
        () ->
            entry.transact(connection -> {
              Ledger.write(connection, token(1), "half");
              throw new IllegalArgumentException("of the application");
            }));
    assertEquals(List.of(), ledger.lines());
  }

  @Test
  void errorsOfTheDatabaseAreThrownUnchangedWithoutALaterLeader() throws Exception {
    FenceEntry entry = ledger.fence().enter(token(1), "n1");
    SQLException thrown =
        assertThrows(
            SQLException.class,
            () ->
                entry.transact(connection -> {
                  Ledger.write(connection, token(1), "half");
                  return connection.prepareStatement("select nonsense").executeQuery();
                }));
    assertEquals("42703", thrown.getSQLState());
    assertEquals(List.of(), ledger.lines());
  }

  @Test
  void autocommitIsRefused() throws Exception {
    FenceEntry entry = ledger.fence().enter(token(1), "n1");
    try (Connection connection = server.dataSource().getConnection()) {
      assertEquals(
          "The connection is in autocommit mode, so the guard would end with its own statement. Call"
              + " setAutoCommit(false), then guard again.",
          assertThrows(IllegalStateException.class, () -> entry.guard(connection)).getMessage());
      assertThrows(IllegalStateException.class, () -> entry.guardUntilReleased(connection));
      LockEntry lock =
          LockFence.of(server.dataSource())
              .enter(Ledger.unaware(new LockHolder("default", "n1", 1, Map.of(), 0)));
      assertThrows(IllegalStateException.class, () -> lock.guard(connection));
    }
  }

  @Test
  void aCommitWhoseAnswerIsLostSucceeds() throws Exception {
    FenceEntry entry = entryOver(committing(true));
    entry.transact(connection -> {
      Ledger.write(connection, token(1), "kept");
      return "";
    });
    assertEquals(List.of("1 kept"), ledger.lines());
  }

  @Test
  void aFailedCommitIsReportedAsFailed() throws Exception {
    FenceEntry entry = entryOver(committing(false));
    SQLException thrown = assertThrows(SQLException.class, () -> entry.transact(connection -> ""));
    assertEquals("the connection broke", thrown.getMessage());
  }

  @Test
  void aCommitThatFailsBecauseOfALaterLeaderIsReportedAsStale() throws Exception {
    FenceEntry entry = entryOver(committing(false));
    JdbcFence next = ledger.fence().withPatience(Duration.ofMillis(1));
    StaleTokenException stale =
        assertThrows(
            StaleTokenException.class,
            () ->
                entry.transact(connection -> {
                  Ledger.write(connection, token(1), "late");
                  return next.enter(token(2), "n2");
                }));
    assertEquals(token(2), stale.highest());
    assertEquals(List.of(), ledger.lines());
  }

  /* After the crash of a process, the server forgets transactions that it has not yet written to the
  disk, and gives out their ids again. */
  @Test
  void aWriteThatTheServerLostIsNotReportedAsCommitted() throws Exception {
    ledger.run("alter system set wal_writer_delay = '10s'"); // Nothing is written before a commit.
    ledger.run("select pg_reload_conf()");
    FenceEntry entry = ledger.fence().enter(token(1), "n1");
    assertThrows(
        SQLException.class,
        () ->
            entry.transact(connection -> {
              Ledger.write(connection, token(1), "lost");
              long lost = number(connection, "select txid_current()");
              long process = number(connection, "select pg_backend_pid()");
              ProcessHandle.of(process).orElseThrow().destroyForcibly();
              while (nextTransaction() < lost) {}
              return "";
            }));
    assertEquals(List.of(), ledger.lines());
  }

  /* Commits an empty transaction as soon as the server answers, and returns its id. */
  private static long nextTransaction() throws InterruptedException {
    return await()
        .ignoreExceptionsInstanceOf(SQLException.class)
        .until(
            () -> {
              try (Connection connection = server.dataSource().getConnection()) {
                return number(connection, "select txid_current()");
              }
            },
            Objects::nonNull);
  }

  @Test
  void aFailedTransactionIsExplainedWithoutASecondConnection() throws Exception {
    DataSource pool = poolOfOne();
    FenceEntry entry = JdbcFence.of(pool, Ledger.ELECTION).enter(token(1), "n1");
    SQLException wrong =
        assertThrows(
            SQLException.class,
            () -> entry.transact(connection -> number(connection, "select nonsense")));
    assertEquals(List.of(), List.of(wrong.getSuppressed()));

    JdbcFence next = ledger.fence().withPatience(Duration.ofMillis(1));
    assertThrows( // The next leader ends the connection.
        StaleTokenException.class,
        () ->
            entry.transact(connection -> {
              next.enter(token(2), "n2");
              return number(connection, "select 1");
            }));
    try (Connection connection = pool.getConnection()) {
      connection.setAutoCommit(false);
      connection.createStatement().execute("set idle_in_transaction_session_timeout = '60s'");
      assertThrows(StaleTokenException.class, () -> entry.commit(connection));
    }
  }

  /* Enters on working connections, and writes on broken ones. */
  private FenceEntry entryOver(DataSource others) throws Exception {
    return new FenceEntry(others, Ledger.ELECTION, rowOf(ledger.fence()), Optional.empty());
  }

  private FenceTable.Row rowOf(JdbcFence fence) throws Exception {
    fence.enter(token(1), "n1");
    try (Connection connection = server.dataSource().getConnection()) {
      return FenceTables.of(connection).row(connection, Ledger.ELECTION).orElseThrow();
    }
  }

  /** Supplies connections that break before or after their commit. */
  private static DataSource committing(boolean commits) {
    return faulty((connection, method, call) -> {
      if (!method.equals("commit")) {
        return call.call();
      }
      if (commits) {
        connection.commit();
      }
      connection.close();
      throw new SQLException("the connection broke", "08006");
    });
  }

  /** Supplies connections on which some calls fail. */
  private static DataSource faulty(Interceptor<Connection> fault) {
    return proxy(
        DataSource.class,
        server.dataSource(),
        (source, method, open) -> proxy(Connection.class, (Connection) open.call(), fault));
  }

  /** Like a pool with one connection, but fails instead of waiting for it. */
  private static DataSource poolOfOne() {
    AtomicReference<Connection> last = new AtomicReference<>();
    return proxy(
        DataSource.class,
        server.dataSource(),
        (source, method, open) -> {
          if (last.get() != null && !last.get().isClosed()) {
            throw new SQLTransientConnectionException("the pool is exhausted");
          }
          last.set((Connection) open.call());
          return last.get();
        });
  }

  private interface Interceptor<T> {
    Object call(T target, String method, Callable<Object> call) throws Exception;
  }

  private static <T> T proxy(Class<T> type, T target, Interceptor<T> interceptor) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) ->
                interceptor.call(
                    target,
                    method.getName(),
                    () -> {
                      try {
                        return method.invoke(target, arguments);
                      } catch (InvocationTargetException e) {
                        throw (Exception) e.getCause();
                      }
                    })));
  }
}
