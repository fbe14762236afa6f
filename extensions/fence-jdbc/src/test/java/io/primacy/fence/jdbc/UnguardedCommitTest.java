package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.execute;
import static io.primacy.fence.jdbc.Ledger.token;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.primacy.election.Leadership;
import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import io.primacy.postgres.PostgresServer;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;

/** Tests ways to commit through a {@link FencedDataSource} that could slip past its guard. */
@Timeout(120)
@Tag("service")
class UnguardedCommitTest {

  private static final String INSERT = "insert into line (token, word) values (1, 'a')";
  private static final String FAILING = "insert into missing values (1)";

  interface Program {
    /** Calls {@code takeover} at the moment at which the next leader may enter. */
    void run(Connection connection, Ledger.Task takeover) throws Exception;
  }

  private static void run(Connection connection, String... statements) throws SQLException {
    for (String sql : statements) {
      execute(connection, sql);
    }
  }

  private static void writeThrough(Connection driver) throws Exception {
    if (driver instanceof PGConnection postgres) {
      postgres.getCopyAPI().copyIn("copy line (token, word) from stdin", new StringReader("1\ta"));
    } else {
      execute(driver, INSERT);
    }
  }

  /** Leaves a transaction open that the wrapper has not seen. */
  private static void beginThroughDriver(Connection connection) throws Exception {
    Connection driver = connection.unwrap(Connection.class);
    connection.setAutoCommit(false);
    writeThrough(driver);
  }

  abstract static class OnEveryDatabase {
    String url;
    Ledger ledger;
    private long lastToken;

    /** Like a frozen leader, this one never learns that its lease has ended. */
    FenceEntry enter() throws Exception {
      FenceEntry entry =
          ledger.fence().withPatience(Duration.ofMillis(1)).enter(token(++lastToken), "n");
      entry.setLeadership(Forwarding.proxy(Leadership.class, (proxy, method, arguments) -> true));
      return entry;
    }

    void assertFenced(Program program) throws Exception {
      try (Pool.Open pool = Pool.HIKARI.open(url)) {
        assertFenced(pool.source(), program);
      }
    }

    /** The program writes one line for the leader, and fails without one for a former leader. */
    void assertFenced(DataSource pool, Program program) throws Exception {
      runProgram(FencedDataSource.of(pool, enter()), program, () -> {});
      assertThat(ledger.lines()).hasSize(1);
      ledger.run("delete from line");

      DataSource fenced = FencedDataSource.of(pool, enter());
      Ledger.Task takeover = () -> assertThat(catchThrowable(this::enter)).isNull();
      Throwable refusal = catchThrowable(() -> runProgram(fenced, program, takeover));
      assertThat(ledger.lines()).isEmpty();
      assertThat(refusal).isInstanceOf(SQLException.class);
    }

    static void runProgram(DataSource source, Program program, Ledger.Task takeover)
        throws Exception {
      try (Connection connection = source.getConnection()) {
        program.run(connection, takeover);
      }
    }

    @Test
    void theDriversWorkIsFencedWhenAutocommitIsTurnedOn() throws Exception {
      assertFenced((connection, takeover) -> {
        beginThroughDriver(connection);
        takeover.run();
        connection.setAutoCommit(true);
      });
    }

    @Test
    void theDriversWorkIsFencedWhenAStatementCommitsIt() throws Exception {
      assertFenced((connection, takeover) -> {
        beginThroughDriver(connection);
        takeover.run();
        execute(connection, "commit");
      });
    }

    @Test
    void theDriversWorkIsFencedWhenHikariCommitsItOnClose() throws Exception {
      assertFenced((connection, takeover) -> {
        beginThroughDriver(connection);
        takeover.run();
      });
    }

    /* MySQL Connector/J forgets the server's state when it pings. */
    @Test
    void theDriversWorkIsFencedAfterTheConnectionWasValidated() throws Exception {
      assertFenced((connection, takeover) -> {
        beginThroughDriver(connection);
        assertThat(connection.isValid(60)).isTrue();
        takeover.run();
      });
    }

    @ParameterizedTest
    @EnumSource
    void closeLeavesTheLeadersOpenWorkToThePool(Pool kind) throws Exception {
      Program program = (connection, takeover) -> beginThroughDriver(connection);
      try (Pool.Open pool = kind.open(url)) {
        runProgram(pool.source(), program, () -> {});
        pool.source().getConnection().close();
        List<String> plain = ledger.lines();
        ledger.run("delete from line");

        runProgram(FencedDataSource.of(pool.source(), enter()), program, () -> {});
        pool.source().getConnection().close();
        assertThat(ledger.lines()).isEqualTo(plain);
      }
    }

    @Test
    void aWriteThroughTheStatementOfAResultIsFenced() throws Exception {
      assertFenced((connection, takeover) -> {
        Statement driver = connection.createStatement().executeQuery("select 1").getStatement();
        connection.setAutoCommit(false);
        driver.execute(INSERT);
        takeover.run();
        connection.commit();
      });
    }

    @ParameterizedTest
    @ValueSource(strings = {"commit", "rollback", "commit and chain"})
    void theNextTransactionIsGuarded(String end) throws Exception {
      assertFenced((connection, takeover) -> {
        connection.setAutoCommit(false);
        run(connection, "select * from line", end);
        takeover.run();
        execute(connection, INSERT);
        connection.commit();
      });
    }

    @ParameterizedTest
    @ValueSource(strings = {"commit", "rollback", "setAutoCommit"})
    void theTransactionAfterAJdbcCallIsGuarded(String end) throws Exception {
      assertFenced((connection, takeover) -> {
        connection.setAutoCommit(false);
        execute(connection, "select * from line");
        switch (end) {
          case "commit" -> connection.commit();
          case "rollback" -> connection.rollback();
          default -> connection.setAutoCommit(true);
        }
        connection.setAutoCommit(false);
        takeover.run();
        execute(connection, INSERT);
        connection.commit();
      });
    }

    @Test
    void aTransactionThatSqlBeginsIsGuarded() throws Exception {
      assertFenced((connection, takeover) -> {
        execute(connection, "begin");
        takeover.run();
        run(connection, INSERT, "commit");
      });
    }

    @Test
    void theWorkOfAnUnwrappedStatementIsGuarded() throws Exception {
      assertFenced((connection, takeover) -> {
        Statement driver = connection.createStatement().unwrap(Statement.class);
        connection.setAutoCommit(false);
        driver.execute(INSERT);
        takeover.run();
        connection.commit();
      });
    }

    @Test
    void aFormerLeaderCanStillCleanUp() throws Exception {
      try (Pool.Open pool = Pool.HIKARI.open(url);
          Connection connection = FencedDataSource.of(pool.source(), enter()).getConnection()) {
        connection.unwrap(Connection.class);
        assertThatThrownBy(() -> execute(connection, FAILING)).hasMessageContaining("missing");
        enter();
        connection.setAutoCommit(false);
        run(connection, "set session transaction isolation level read committed", "commit");
        connection.setAutoCommit(true);
        assertThat(connection.getAutoCommit()).isTrue();
      }
    }
  }

  @Nested
  class OnPostgres extends OnEveryDatabase {
    @AutoClose private static final PostgresServer server = PostgresServer.start();

    @BeforeEach
    void empty() throws SQLException {
      url = server.url();
      ledger = Ledger.on(server);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theTransactionAfterTheDriversOwnRollbackIsGuarded(boolean writesThroughDriver)
        throws Exception {
      assertFenced((connection, takeover) -> {
        Connection driver = connection.unwrap(Connection.class);
        connection.setAutoCommit(false);
        execute(connection, INSERT);
        driver.rollback();
        takeover.run();
        execute(writesThroughDriver ? driver : connection, INSERT);
        connection.commit();
      });
    }

    /* The savepoint is older than the guard, so the rollback releases the guard's locks. */
    @Test
    void theWorkAfterARollbackToASavepointOfAScriptIsGuarded() throws Exception {
      assertFenced((connection, takeover) -> {
        run(connection, "begin; savepoint early", INSERT, "rollback to savepoint early");
        takeover.run();
        run(connection, INSERT, "commit");
      });
    }

    @Test
    void theWorkAfterARollbackToASavepointBeforeAnyStatementIsGuarded() throws Exception {
      assertFenced((connection, takeover) -> {
        connection.setAutoCommit(false);
        Savepoint first = connection.setSavepoint();
        execute(connection, INSERT);
        connection.rollback(first);
        takeover.run();
        execute(connection, INSERT);
        connection.commit();
      });
    }

    @Test
    void theTransactionAfterARollbackThroughAResultIsGuarded() throws Exception {
      assertFenced((connection, takeover) -> {
        connection.setAutoCommit(false);
        connection.createStatement().executeQuery("select 1").getStatement().execute("abort");
        takeover.run();
        execute(connection, INSERT);
        connection.commit();
      });
    }

    @ParameterizedTest
    @ValueSource(
        strings = {
          "commit; begin",
          "rollback; begin",
          "commit and chain; set transaction read write"
        })
    void theTransactionAfterAReadOnlyOneIsGuarded(String between) throws Exception {
      assertFenced((connection, takeover) -> {
        run(connection, "begin read only", "select * from line", between);
        takeover.run();
        run(connection, INSERT, "commit");
      });
    }

    @ParameterizedTest
    @ValueSource(strings = {"truncate line; end", "do $$ begin null; end $$; end"})
    void theTransactionAfterAScriptThatEndsWithEndIsGuarded(String script) throws Exception {
      assertFenced((connection, takeover) -> {
        connection.setAutoCommit(false);
        execute(connection, script);
        takeover.run();
        execute(connection, INSERT);
        connection.commit();
      });
    }

    @Test
    void theTransactionAfterAFailedCommitIsGuarded() throws Exception {
      ledger.run("alter table line add unique (word) initially deferred");
      assertFenced((connection, takeover) -> {
        connection.setAutoCommit(false);
        run(connection, INSERT, INSERT);
        assertThatThrownBy(connection::commit).hasMessageContaining("duplicate key");
        takeover.run();
        execute(connection, INSERT);
        connection.commit();
      });
    }

    @Test
    void closeDoesNotWaitForAnUnfinishedCopy() throws Exception {
      try (HikariDataSource pool = new HikariDataSource()) {
        pool.setJdbcUrl(url);
        pool.setAutoCommit(false);
        Connection connection = FencedDataSource.of(pool, enter()).getConnection();
        CopyIn copy =
            connection.unwrap(PGConnection.class).getCopyAPI().copyIn("copy line from stdin");
        assertThat(Ledger.later(connection::close).get(60, TimeUnit.SECONDS)).isNull();
        copy.cancelCopy();
      }
    }

    @ParameterizedTest
    @EnumSource
    void closeStopsTheStatementOfAnotherThread(Pool kind) throws Exception {
      try (Pool.Open pool = kind.open(url)) {
        Connection connection = FencedDataSource.of(pool.source(), enter()).getConnection();
        beginThroughDriver(connection);
        assertThat(closeDuringEndlessStatement(connection)).isNull();
        new Ledger(pool.source()).run("select 1");
      }
      assertThat(ledger.lines()).isEmpty();
    }

    /* Its rollback would otherwise race with close(), and could reach the next borrower. */
    @Test
    void theThreadWhoseStatementIsStoppedNoLongerReachesTheConnection() throws Exception {
      try (Pool.Open pool = Pool.HIKARI.open(url)) {
        Connection connection = FencedDataSource.of(pool.source(), enter()).getConnection();
        Statement earlier = connection.createStatement();
        beginThroughDriver(connection);
        assertThat(closeDuringEndlessStatement(connection)).isNull();

        assertThatThrownBy(() -> earlier.execute(INSERT))
            .hasMessageContaining("Another thread has closed");
        assertThatThrownBy(connection::rollback).hasMessageContaining("Another thread has closed");
        assertThat(connection.isClosed()).isTrue();
        connection.close();
      }
    }

    /* With autosave, the transaction survives the cancellation, and this pool would commit it. */
    @Test
    void closeGuardsTheWorkBeforeTheStatementThatItStops() throws Exception {
      try (Pool.Open pool = Pool.TOMCAT.open(url + "&autosave=always")) {
        var tomcat = (org.apache.tomcat.jdbc.pool.DataSource) pool.source();
        tomcat.setDefaultAutoCommit(false);
        tomcat.setCommitOnReturn(true);
        Connection connection = FencedDataSource.of(tomcat, enter()).getConnection();
        Connection driver = connection.unwrap(Connection.class);
        execute(connection, "select * from line");
        driver.rollback();
        enter();
        execute(driver, INSERT);
        assertThat(closeDuringEndlessStatement(connection))
            .hasCauseInstanceOf(StaleTokenException.class);
      }
      assertThat(ledger.lines()).isEmpty();
    }

    @Test
    void closeLeavesNoHalfOfALeadersTransactionToThePool() throws Exception {
      try (Pool.Open pool = Pool.AGROAL.open(url + "&autosave=always")) {
        Connection connection = FencedDataSource.of(pool.source(), enter()).getConnection();
        beginThroughDriver(connection);
        assertThat(closeDuringEndlessStatement(connection)).isNull();
      }
      assertThat(ledger.lines()).isEmpty();
    }

    /* A watchdog that cancels a statement and closes the connection can hit this moment. */
    @Test
    void closeRollsBackAFailedTransactionThatAutosaveIsAboutToRevive() throws Exception {
      try (Pool.Open pool = Pool.AGROAL.open(url + "&autosave=always")) {
        Connection connection = FencedDataSource.of(pool.source(), enter()).getConnection();
        beginThroughDriver(connection);
        Connection driver = connection.unwrap(Connection.class);
        enter();
        var close = new FutureTask<>(() -> catchThrowable(connection::close));

        failAndRunBeforeRevival(driver, new Thread(close));

        close.get(60, TimeUnit.SECONDS); // If it was late, it has refused the transaction.
      }
      assertThat(ledger.lines()).isEmpty();
    }

    /* The driver's log is the only hook between an error and the rollback to its savepoint. */
    private static void failAndRunBeforeRevival(Connection driver, Thread other) {
      Logger logger = Logger.getLogger("org.postgresql.core.v3.QueryExecutorImpl");
      logger.setLevel(Level.FINEST);
      logger.setFilter(record -> {
        if (TransactionStatus.of(driver) == TransactionStatus.FAILED) {
          logger.setLevel(null);
          other.start();
          await("the other thread waits for the driver")
              .until(() -> other.getState() != Thread.State.RUNNABLE);
        }
        return false;
      });
      try {
        assertThatThrownBy(() -> execute(driver, FAILING)).isInstanceOf(SQLException.class);
      } finally {
        logger.setLevel(null);
        logger.setFilter(null);
      }
    }

    /* Autosave does the same as this pool, but in the stopped thread, and so at any moment. */
    @Test
    void closeDoesNotTrustThatTheTransactionWhichItHasAbortedStaysSo() throws Exception {
      DataSource recovering =
          Pool.intercepting(
              server.dataSource(),
              "close",
              real -> {
                if (TransactionStatus.of(real) == TransactionStatus.FAILED) {
                  execute(real, "rollback to early");
                }
                real.commit();
              });
      Connection connection = FencedDataSource.of(recovering, enter()).getConnection();
      Connection driver = connection.unwrap(Connection.class);
      connection.setAutoCommit(false);
      execute(connection, "select * from line");
      driver.rollback();
      enter();
      run(driver, INSERT, "savepoint early");
      assertThat(closeDuringEndlessStatement(connection)).isNull();
      assertThat(ledger.lines()).isEmpty();
    }

    /** Returns the failure of {@code close}, or null. */
    private Exception closeDuringEndlessStatement(Connection connection) throws Exception {
      String sleeping = " from pg_stat_activity where wait_event = 'PgSleep'";
      var work = Ledger.later(() -> execute(connection, "select pg_sleep(3600)"));
      try {
        ledger.await("select" + sleeping);
        Exception failure = Ledger.later(connection::close).get(60, TimeUnit.SECONDS);
        assertThat(work.get()).hasFieldOrPropertyWithValue("SQLState", "57014");
        return failure;
      } finally {
        ledger.run("select pg_terminate_backend(pid)" + sleeping);
      }
    }

    @Test
    void aCopyCanFollowAChangeToARoleWithoutTheFencesPermissions() throws Exception {
      ledger.run("create role clerk; grant all on line, line_id_seq to clerk");
      assertFenced((connection, takeover) -> {
        connection.setAutoCommit(false);
        execute(connection, "set local role clerk");
        writeThrough(connection.unwrap(Connection.class));
        takeover.run();
        connection.commit();
      });
    }
  }

  @Nested
  @NeedsMysql
  @ParameterizedClass
  @ValueSource(strings = {"mariadb", "mysql"})
  class OnMysql extends OnEveryDatabase {
    @AutoClose private static final MysqlServer server = MysqlServer.start();

    @Parameter String driver;

    @BeforeEach
    void empty() throws SQLException {
      url = (driver.equals("mysql") ? server.mysqlUrl() : server.url()) + "&allowMultiQueries=true";
      ledger = Ledger.on(url);
    }

    @Test
    void aScriptThatFailsBeforeItsCommitDoesNotKeepTheNextLeaderOut() throws Exception {
      assertFenced((connection, takeover) -> {
        connection.setAutoCommit(false);
        assertThatThrownBy(() -> execute(connection, INSERT + ";" + FAILING + "; commit"))
            .hasMessageContaining("missing");
        takeover.run();
        connection.commit();
      });
    }

    @Test
    void settingAutocommitInsideBeginDoesNotKeepTheNextLeaderOut() throws Exception {
      assertFenced((connection, takeover) -> {
        run(connection, "start transaction", INSERT, "set autocommit = 1");
        takeover.run();
        execute(connection, "commit");
      });
    }

    @Test
    void enablingAutocommitInVainDoesNotKeepTheNextLeaderOut() throws Exception {
      assertFenced((connection, takeover) -> {
        connection.setAutoCommit(false);
        run(connection, "set autocommit = 1", "start transaction", INSERT);
        connection.setAutoCommit(true);
        takeover.run();
        execute(connection, "commit");
      });
    }

    @ParameterizedTest
    @ValueSource(strings = {"start transaction", "lock tables line write; unlock tables"})
    void anImplicitCommitOfAnEarlierScriptIsFenced(String committing) throws Exception {
      assertFenced((connection, takeover) -> {
        execute(connection, "start transaction; " + INSERT);
        takeover.run();
        execute(connection, committing);
      });
    }

    @ParameterizedTest
    @ValueSource(strings = {"commit", "set autocommit = 1", "set sql_mode = '', autocommit = 1"})
    void aTransactionIsFencedIfSqlHasTurnedAutocommitOff(String committing) throws Exception {
      assertFenced(
          MysqlServer.dataSource(url),
          (connection, takeover) -> {
            run(connection, "set autocommit = 0", INSERT);
            takeover.run();
            execute(connection, committing);
          });
    }

    @Test
    void theDriverCannotUndoSuchASettingUnchecked() throws Exception {
      assertFenced(
          MysqlServer.dataSource(url),
          (connection, takeover) -> {
            run(connection, "set autocommit = 0", INSERT);
            takeover.run();
            connection.setAutoCommit(true);
          });
    }

    @ParameterizedTest
    @ValueSource(strings = {"do 0", FAILING})
    void aTransactionThatAProcedureLeavesOpenIsFenced(String last) throws Exception {
      ledger.run("drop procedure if exists book");
      ledger.run(
          "create procedure book() begin start transaction; %s; %s; end".formatted(INSERT, last));
      assertFenced((connection, takeover) -> {
        Throwable failure = catchThrowable(() -> execute(connection, "call book()"));
        assertThat(failure != null).isEqualTo(last.equals(FAILING));
        takeover.run();
        execute(connection, "commit");
      });
    }

    @Test
    void aTransactionThatProceduresBeginAndEndLeavesNoMark() throws Exception {
      ledger.run("drop procedure if exists open_it; drop procedure if exists end_it");
      ledger.run("create procedure open_it() start transaction");
      ledger.run("create procedure end_it() commit");
      try (Connection connection =
          FencedDataSource.of(MysqlServer.dataSource(url), enter()).getConnection()) {
        run(connection, "call open_it()", INSERT, "call end_it()", "select 1");
        enter();
        assertThat(connection.isValid(10)).isTrue();
      }
    }

    @ParameterizedTest
    @EnumSource(names = {"HIKARI", "DBCP"})
    void thePoolLearnsThatTheNextLeaderHasClosedAnAbandonedConnection(Pool kind) throws Exception {
      try (Pool.Open pool = kind.open(url)) {
        try (Connection connection = FencedDataSource.of(pool.source(), enter()).getConnection()) {
          connection.setAutoCommit(false);
          run(connection, "truncate line", "select * from line");
          enter();
        }
        new Ledger(pool.source()).run(INSERT);
      }
      assertThat(ledger.lines()).hasSize(1);
    }

    /* Closing removes the mark, so only the row lock can protect the pool's commit. */
    @Test
    void closeRestoresAGuardThatDdlHasEnded() throws Exception {
      try (Pool.Open pool = Pool.HIKARI.open(url);
          Connection connection = FencedDataSource.of(pool.source(), enter()).getConnection()) {
        connection.setAutoCommit(false);
        run(connection, "truncate line", INSERT);
        ledger.run("update primacy_fence set token = token + 1");
        assertThatThrownBy(connection::close).hasCauseInstanceOf(StaleTokenException.class);
        assertThat(connection.isClosed()).isTrue();
      }
    }

    @Test
    void closeFailsIfItCannotRestoreAGuardThatAnErrorHasEnded() throws Exception {
      try (Pool.Open pool = Pool.HIKARI.open(url);
          Connection connection = FencedDataSource.of(pool.source(), enter()).getConnection()) {
        connection.setAutoCommit(false);
        // A deadlock looks like this: a failed statement, and a rollback that nobody has sent.
        connection.createStatement().executeQuery("select 1").getStatement().execute("rollback");
        assertThatThrownBy(() -> execute(connection, FAILING)).hasMessageContaining("missing");
        execute(connection, INSERT);
        ledger.run("delete from primacy_fence");
        assertThatThrownBy(connection::close).hasMessageContaining("is missing in primacy_fence");
      }
    }
  }
}
