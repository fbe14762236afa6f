package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.execute;
import static io.primacy.fence.jdbc.Ledger.number;
import static io.primacy.fence.jdbc.Ledger.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import io.primacy.postgres.PostgresServer;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.jdbc.PgConnection;

@Tag("service")
@Timeout(120)
class FencedDataSourceTest {

  private static final String INSERT = "insert into line (token, word) values (1, 'a')";

  interface Way {
    void write(Connection connection) throws Exception;
  }

  private static void run(Connection connection, String... statements) throws SQLException {
    for (String sql : statements) {
      execute(connection, sql);
    }
  }

  private static void commit(Connection connection, String... statements) throws SQLException {
    connection.setAutoCommit(false);
    run(connection, statements);
    connection.commit();
  }

  private static void assertRefused(ThrowingCallable write) {
    assertThatThrownBy(write)
        .isInstanceOf(SQLException.class)
        .hasCauseInstanceOf(StaleTokenException.class);
  }

  abstract static class OnEveryDatabase {
    final List<String> warnings = new ArrayList<>();
    Ledger ledger;
    DataSource pool;
    DataSource fenced;
    FencedConnection.Caller caller;

    void enter(Ledger empty, DataSource source) throws Exception {
      ledger = empty;
      pool = source;
      FenceEntry entry = ledger.fence().enter(token(1), "n1");
      fenced = FencedDataSource.of(pool, entry);
      caller = new Lenient(List.of(entry), warnings);
    }

    void replaceLeader() throws Exception {
      ledger.fence().withPatience(Duration.ofMillis(1)).enter(token(2), "n2");
    }

    Connection lenient(DataSource source) throws SQLException {
      return FencedDataSource.wrap(source.getConnection(), () -> caller);
    }

    /** Each way writes one line for the leader, and none for a former leader. */
    void assertFenced(Way... ways) throws Exception {
      for (Way way : ways) {
        try (Connection strict = fenced.getConnection();
            Connection lenient = lenient(pool)) {
          way.write(strict);
          way.write(lenient);
        }
      }
      assertThat(ledger.lines()).hasSize(2 * ways.length);
      replaceLeader();
      for (Way way : ways) {
        try (Connection strict = fenced.getConnection();
            Connection lenient = lenient(pool)) {
          assertRefused(() -> way.write(strict));
          assertRefused(() -> way.write(lenient));
        }
      }
      assertThat(ledger.lines()).hasSize(2 * ways.length);
      assertThat(warnings).isEmpty();
    }

    @Test
    void aTransactionIsFencedHoweverItBeginsAndEnds() throws Exception {
      assertFenced(
          connection -> commit(connection, INSERT),
          connection -> commit(connection, "set transaction isolation level serializable", INSERT),
          connection -> commit(connection, "savepoint a", INSERT, "rollback to a", INSERT),
          connection -> run(connection, "begin", INSERT, "commit"),
          connection -> commit(connection.createStatement().getConnection(), INSERT),
          connection ->
              run(connection, "begin", INSERT, "rollback", "start transaction", INSERT, "commit"),
          connection -> {
            connection.setAutoCommit(false);
            Statement batch = connection.createStatement();
            batch.addBatch(INSERT);
            batch.executeBatch();
            batch.getConnection().setAutoCommit(true);
          });
    }

    @Test
    void eachTransactionOfAConnectionIsGuardedAndARefusedOneCannotCommit() throws Exception {
      try (Connection connection = fenced.getConnection()) {
        commit(connection, INSERT);
        run(connection, INSERT, "commit");
        replaceLeader(); // Leaves the idle connection open.
        assertRefused(() -> run(connection, INSERT));
        assertRefused(() -> connection.setAutoCommit(true));
        assertThat(connection.getAutoCommit()).isTrue();
      }
      assertThat(ledger.lines()).hasSize(2);
    }

    @Test
    void nothingRunsAfterTheLeaseEvenIfNoOtherLeaderHasEntered() throws Exception {
      Map<String, Object> ended = Map.of("isHeld", false, "election", "ledger", "token", token(1));
      caller
          .entries()
          .get(0)
          .setLeadership(
              Forwarding.proxy(
                  Leadership.class, (proxy, method, arguments) -> ended.get(method.getName())));
      List<Way> ways =
          List.of(
              connection -> run(connection, INSERT),
              connection -> run(connection, "select * from line"),
              connection -> run(connection, "set transaction read write;" + INSERT + "; commit"),
              connection -> connection.createStatement().executeLargeUpdate(INSERT),
              connection -> connection.unwrap(Connection.class),
              connection -> connection.createStatement().unwrap(Statement.class),
              connection -> {
                connection.setReadOnly(true);
                run(connection, "call book()");
              });
      for (Way way : ways) {
        for (boolean autoCommit : new boolean[] {true, false}) {
          try (Connection connection = lenient(pool)) {
            connection.setAutoCommit(autoCommit);
            assertThatThrownBy(() -> way.write(connection))
                .hasCauseInstanceOf(NotLeadingException.class);
          }
        }
      }
      try (Connection strict = fenced.getConnection()) {
        strict.setReadOnly(true);
        assertThatThrownBy(() -> commit(strict, "select * from line"))
            .hasCauseInstanceOf(NotLeadingException.class);
      }
    }

    @Test
    void aTransactionOfSeveralElectionsNeedsTheTokenOfEach() throws Exception {
      FenceEntry current = JdbcFence.of(pool, "other").enter(token(1), "n1");
      FenceEntry stale = caller.entries().get(0);
      replaceLeader();
      for (DataSource stacked :
          List.of(
              FencedDataSource.of(fenced, current),
              FencedDataSource.of(FencedDataSource.of(pool, current), stale))) {
        try (Connection connection = stacked.getConnection()) {
          assertRefused(() -> commit(connection, INSERT));
          connection.rollback();
        }
      }
      caller = new Lenient(List.of(current), warnings);
      try (Connection connection = lenient(pool)) {
        run(connection, "begin", INSERT);
        caller = new Lenient(List.of(current, stale), warnings);
        assertRefused(() -> run(connection, INSERT));
      }
      try (Connection connection = lenient(pool)) {
        assertRefused(() -> commit(connection, INSERT));
      }
      assertThat(ledger.lines()).isEmpty();
    }

    /* Some pools lend a connection with its last borrower's transaction. */
    @Test
    void enteringDoesNotCommitAbandonedWork() throws Exception {
      Connection abandoned = ledger.open();
      run(abandoned, INSERT);
      DataSource careless =
          Forwarding.proxy(DataSource.class, (source, getConnection, none) -> abandoned);
      JdbcFence.of(careless, Ledger.ELECTION).enter(token(2), "n2");
      assertThat(ledger.lines()).isEmpty();
    }

    @Test
    void anOptionalGuardThatFailsStopsItsTransaction() throws Exception {
      ledger.run("delete from primacy_fence");
      try (Connection connection = lenient(pool)) {
        assertThatThrownBy(() -> commit(connection, INSERT)).hasMessageContaining("is missing");
      }
    }

    @Test
    void theDriversWorkIsFencedAfterItsCallerHasReturned() throws Exception {
      try (Connection connection = lenient(pool)) {
        connection.setAutoCommit(false);
        run(connection.unwrap(Connection.class), INSERT);
        caller = null;
        replaceLeader();
        assertRefused(connection::commit);
      }
    }

    @Test
    void theNextLeaderEndsAFrozenTransaction() throws Exception {
      try (Connection connection = fenced.getConnection()) {
        for (int i = 0; i < 20; i++) {
          commit(connection, "select 1"); // Until the server reuses the guard's plan.
        }
        run(connection, INSERT);
        replaceLeader();
        assertThatThrownBy(connection::commit).isInstanceOf(SQLException.class);
      }
      assertThat(ledger.lines()).isEmpty();
    }

    @Test
    void aGuardOutlivesItsCallerAndAnOlderSavepoint() throws Exception {
      AtomicReference<FencedConnection.Caller> current = new AtomicReference<>();
      try (Connection connection = FencedDataSource.wrap(ledger.open(), current::get)) {
        run(connection, INSERT);
        Savepoint early = connection.setSavepoint();
        current.set(caller);
        run(connection, INSERT);
        current.set(null);
        connection.rollback(early);
        replaceLeader();
        assertThatThrownBy(connection::commit).isInstanceOf(SQLException.class);
      }
      assertThat(ledger.lines()).isEmpty();
    }

    @Test
    void autocommitDdlIsCheckedAgainstTheStoredToken() throws Exception {
      try (Connection connection = fenced.getConnection()) {
        run(connection, "truncate line");
        replaceLeader();
        assertRefused(() -> run(connection, "truncate line"));
      }
    }

    @Test
    void readOnlyTransactionsWork() throws Exception {
      for (Connection connection : List.of(fenced.getConnection(), lenient(pool))) {
        try (connection) {
          run(connection, "start transaction read only", "select * from line", "commit");
          commit(connection, "set transaction read only", "select * from line");
          connection.setReadOnly(true);
          commit(connection, "select * from line");
        }
      }
      assertThat(warnings).isEmpty();
    }

    /** The statements that the fence adds to a transaction behind two wrappers. */
    int addedStatements() throws Exception {
      List<Object> prepared = new ArrayList<>();
      Connection real = ledger.open();
      Connection counting =
          Forwarding.proxy(
              Connection.class,
              (proxy, method, arguments) -> {
                if (method.getName().equals("prepareStatement")) {
                  prepared.add(arguments[0]);
                }
                return Forwarding.call(real, method, arguments);
              });
      Supplier<FencedConnection.Caller> same = () -> caller;
      try (FencedConnection outer =
          FencedDataSource.wrap(FencedDataSource.wrap(counting, same), same)) {
        outer.enlist(caller, false);
        commit(outer, INSERT, INSERT);
        outer.setAutoCommit(true);
      }
      return prepared.size();
    }
  }

  @Nested
  class OnPostgres extends OnEveryDatabase {
    @AutoClose private static final PostgresServer server = PostgresServer.start();

    @BeforeEach
    void lead() throws Exception {
      enter(Ledger.on(server), server.dataSource());
    }

    @Test
    void aGuardCostsOneStatement() throws Exception {
      assertThat(addedStatements()).isEqualTo(1);
    }

    @Test
    void theDataSourceOffersNoUnfencedConnection() throws Exception {
      assertThat(fenced.unwrap(DataSource.class)).isSameAs(fenced);
      assertThatThrownBy(fenced::createConnectionBuilder)
          .isInstanceOf(SQLFeatureNotSupportedException.class)
          .hasMessageContaining("would not be fenced");
    }

    /* MySQL rolls back at a refusal, but here the earlier work is still there. */
    @Test
    void aRefusedTransactionFindsNoOtherWayToCommit() throws Exception {
      ledger.run("create role guest");
      replaceLeader();
      DataSource committingOnClose = Pool.intercepting(pool, "close", Connection::commit);
      for (Way way :
          List.<Way>of(
              connection -> {},
              connection -> assertRefused(() -> run(connection, "rollback to early; commit")),
              connection ->
                  assertThatThrownBy(() -> commit(connection, "set local role guest"))
                      .isInstanceOf(SQLException.class))) {
        AtomicReference<FencedConnection.Caller> current = new AtomicReference<>();
        try (Connection connection =
            FencedDataSource.wrap(committingOnClose.getConnection(), current::get)) {
          connection.setAutoCommit(false);
          run(connection, INSERT, "savepoint early");
          current.set(caller);
          assertRefused(() -> run(connection, INSERT));
          way.write(connection);
        }
      }
      assertThat(ledger.lines()).isEmpty();
    }

    @Test
    void aRefusedTransactionThatCannotBeRolledBackLosesItsConnection() throws Exception {
      DataSource failing =
          Pool.intercepting(
              pool,
              "rollback",
              connection -> {
                throw new SQLException("no rollback");
              });
      try (Connection connection = lenient(failing)) {
        connection.setAutoCommit(false);
        run(connection.unwrap(Connection.class), INSERT);
        replaceLeader();
        assertRefused(connection::commit);
        assertThat(connection.isClosed()).isTrue();
      }
    }

    @Test
    void tenantsScriptsAndCopyAreFenced() throws Exception {
      ledger.run("create schema north");
      String copy = "copy line (token, word) from stdin";
      assertFenced(
          connection -> {
            connection.setSchema("north");
            commit(connection, INSERT.replace("line", "public.line"));
          },
          connection ->
              commit(connection, "set transaction isolation level serializable;" + INSERT),
          connection ->
              commit(connection, "set local a.b = 1", "set transaction deferrable", INSERT),
          connection -> commit(connection, INSERT + "; commit"),
          connection -> {
            connection.setAutoCommit(false);
            ((PGConnection) connection).getCopyAPI().copyIn(copy, new StringReader("1\ta"));
            connection.commit();
          },
          connection -> {
            PgConnection driver = (PgConnection) connection.unwrap(Connection.class);
            connection.setAutoCommit(false);
            driver.getCopyAPI().copyIn(copy, new StringReader("1\ta"));
            connection.commit();
          });
    }

    @Test
    void unwrappingBeginsNoTransaction() throws Exception {
      try (Connection connection = fenced.getConnection()) {
        commit(connection, "listen outbox");
        PGConnection driver = connection.unwrap(PGConnection.class);
        connection.setReadOnly(true);
        ledger.run("notify outbox");
        assertThat(driver.getNotifications(60_000)).hasSize(1);
        assertThat(connection.getMetaData().getConnection()).isSameAs(connection);
      }
    }

    @Test
    void aFrameworkCanGuardEarlyAndCommitElsewhere() throws Exception {
      try (FencedConnection connection = FencedDataSource.wrap(ledger.open(), () -> null)) {
        connection.enlist(caller, true);
        assertThatThrownBy(() -> run(connection, INSERT)).hasMessageContaining("read-only");
        connection.rollback();

        connection.enlist(caller, false);
        connection.guard();
        connection.unfenced().commit();
        connection.release();
        replaceLeader();
        connection.enlist(caller, false);
        assertRefused(connection::guard);
        connection.rollback();

        connection.enlist(caller, false);
        assertRefused(() -> connection.unwrap(Connection.class));
      }
    }

    @Test
    void anotherUrlOfTheSameDatabaseIsFenced() throws Exception {
      PGSimpleDataSource reports = new PGSimpleDataSource();
      reports.setUrl(server.url() + "&ApplicationName=reports");
      pool = reports;
      assertFenced(connection -> commit(connection, INSERT));
    }

    @Test
    void aRefusedCommitRollsBackATransactionThatSqlHasBegun() throws Exception {
      try (FencedConnection connection = (FencedConnection) fenced.getConnection()) {
        run(connection, "begin;" + INSERT);
        replaceLeader();
        assertRefused(() -> run(connection, "commit"));
        run(connection.unfenced(), "commit");
      }
      assertThat(ledger.lines()).isEmpty();
    }

    @Test
    void aLoginThatTheNextLeaderCannotDisconnectDoesNotBlockIt() throws Exception {
      ledger.run("create role bank login; create role reports login");
      ledger.run("grant all on all tables in schema public to bank, reports");
      JdbcFence fence = Ledger.as(server, "bank").fence();
      caller = new Lenient(List.of(fence.enter(token(2), "n1")), warnings);
      try (Connection reports =
          FencedDataSource.wrap(Ledger.as(server, "reports").open(), () -> caller)) {
        run(reports, "table line");
        fence.enter(token(3), "n2");
        assertThatThrownBy(() -> run(reports, INSERT)).hasMessageContaining("leader's login");
        reports.rollback();

        ledger.run("grant pg_signal_backend to bank");
        assertRefused(() -> run(reports, "table line"));
      }
    }

    @Test
    void autocommitStatementsOtherThanWritesRunUnchanged() throws Exception {
      try (Connection connection = lenient(pool)) {
        run(connection, "vacuum line", "create index concurrently on line (word)");
        run(connection, "do $$ begin commit; end $$", "begin;" + INSERT + "; rollback");
      }
      assertThat(warnings).isEmpty();
    }

    @Test
    void aTransactionThatCannotBeGuardedIsReportedOrRefused() throws Exception {
      ledger.run("create role clerk; grant all on line, line_id_seq to clerk");
      ledger.run("create database south");
      PGSimpleDataSource south = (PGSimpleDataSource) server.dataSource();
      south.setDatabaseName("south");
      try (Connection clerk = lenient(pool);
          Connection other = lenient(south);
          Connection strict = FencedDataSource.of(south, caller.entries().get(0)).getConnection()) {
        commit(clerk, "set local role clerk", "table line");
        for (String write : List.of(INSERT, "do $$ begin " + INSERT + "; end $$")) {
          assertThatThrownBy(() -> commit(clerk, "set local role clerk", write))
              .hasMessageContaining("fence's permissions");
          clerk.rollback();
        }
        clerk.setAutoCommit(true);
        assertThatThrownBy(() -> run(clerk, "set role clerk", INSERT))
            .hasMessageContaining("fence's permissions");
        commit(other, "create table a ()");
        assertThatThrownBy(() -> commit(strict, "table a")).hasMessageContaining("one database");
        run(other, "table a");
        ((FencedConnection) other).enlist(caller, false);
        assertThatThrownBy(other::commit).hasMessageContaining("one database");
      }
      assertThat(warnings).hasSize(2).allMatch(text -> text.contains("not fenced"));
      assertThat(ledger.lines()).isEmpty();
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
    void lead() throws Exception {
      String url = driver.equals("mysql") ? server.mysqlUrl() : server.url();
      enter(Ledger.on(url), MysqlServer.dataSource(url));
    }

    @Test
    void aGuardCostsThreeStatements() throws Exception {
      assertThat(addedStatements()).isEqualTo(3);
    }

    @Test
    void anotherDatabaseOfTheServerIsFenced() throws Exception {
      assertFenced(connection -> {
        connection.setCatalog("information_schema");
        commit(connection, INSERT.replace("line", "app.line"));
      });
    }

    @Test
    void anotherUserDoesNotBlockTheNextLeader() throws Exception {
      try (Connection other = lenient(MysqlServer.dataSource(server.administratorUrl()))) {
        run(other, "begin", "select * from app.line");
        replaceLeader();
        assertThatThrownBy(() -> run(other, INSERT.replace("line", "app.line")))
            .hasMessageContaining("leader's login");
      }
      assertThat(ledger.lines()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theCommitIsCheckedAfterDdlHasEndedTheGuard(boolean isCommittedElsewhere) throws Exception {
      try (Connection connection = fenced.getConnection()) {
        connection.setAutoCommit(false);
        run(connection, "truncate line", INSERT);
        ledger.run("update primacy_fence set token = 2");
        assertRefused(
            isCommittedElsewhere ? ((FencedConnection) connection)::guard : connection::commit);
      }
      assertThat(ledger.lines()).isEmpty();
    }

    @Test
    void rowCountsUpdatableResultsAndTableLocksWork() throws Exception {
      try (Connection connection = lenient(pool)) {
        run(connection, INSERT);
        assertThat(number(connection, "select row_count()")).isEqualTo(1);
        ResultSet rows =
            connection
                .createStatement(ResultSet.TYPE_SCROLL_INSENSITIVE, ResultSet.CONCUR_UPDATABLE)
                .executeQuery("select * from line");
        rows.next();
        rows.deleteRow();
        commit(connection, "lock tables line write", INSERT);
        run(connection, "unlock tables");
      }
      assertThat(warnings).isEmpty();
      assertThat(ledger.lines()).hasSize(1);
    }
  }
}
