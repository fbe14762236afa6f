package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.execute;
import static io.primacy.fence.jdbc.Ledger.number;
import static io.primacy.fence.jdbc.Ledger.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.Leadership;
import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import io.primacy.postgres.PostgresServer;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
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

/** Writes in autocommit mode work for the leader, and never commit after the next one's entry. */
@Tag("service")
@Timeout(120)
class AutocommitWritesTest {

  private static final String INSERT = "insert into line (token, word) values (1, 'a')";

  interface Way {
    void write(Connection connection) throws Exception;
  }

  private static Way sql(String sql) {
    return connection -> execute(connection, sql);
  }

  private static int count(ResultSet rows) throws SQLException {
    int count = 0;
    while (rows.next()) {
      count++;
    }
    return count;
  }

  abstract static class OnEveryDatabase {
    String url;
    Ledger ledger;
    @AutoClose Pool.Open pool;
    FenceEntry leader;
    DataSource fenced;

    /** Like a frozen leader, this one never learns that its lease has ended. */
    void lead(String url, Ledger ledger) throws Exception {
      this.url = url;
      this.ledger = ledger;
      pool = Pool.HIKARI.open(url);
      leader = ledger.fence().enter(token(1), "n1");
      leader.setLeadership(Forwarding.proxy(Leadership.class, (proxy, method, arguments) -> true));
      fenced = FencedDataSource.of(pool.source(), leader);
    }

    void replaceLeader() throws Exception {
      ledger.fence().withPatience(Duration.ofMillis(1)).enter(token(2), "n2");
    }

    void run(Way way) throws Exception {
      try (Connection connection = fenced.getConnection()) {
        try {
          way.write(connection);
        } finally {
          assertThat(connection.isClosed() || connection.getAutoCommit()).isTrue();
        }
      }
    }

    /** Each way changes the lines for the leader, and is refused for a former leader. */
    void assertFenced(Way... ways) throws Exception {
      for (Way way : ways) {
        var before = ledger.lines();
        run(way);
        assertThat(ledger.lines()).isNotEqualTo(before);
      }
      var last = ledger.lines();
      replaceLeader();
      for (Way way : ways) {
        assertThatThrownBy(() -> run(way)).hasCauseInstanceOf(StaleTokenException.class);
      }
      assertThat(ledger.lines()).isEqualTo(last);
    }

    void assertNotLate(String slowWrite, String isRunning) throws Exception {
      CompletableFuture<Exception> write = Ledger.later(() -> run(sql(slowWrite)));
      ledger.await(isRunning);
      replaceLeader();
      assertThat(write.get()).isInstanceOf(SQLException.class);
      assertThat(ledger.lines()).isEmpty();
    }

    @Test
    void everyFormOfAWriteIsFenced() throws Exception {
      assertFenced(
          sql(INSERT),
          sql("/* a */ -- b\n UPDATE line SET word = 'b'"),
          sql("delete from line"),
          connection -> {
            try (PreparedStatement insert =
                connection.prepareStatement(INSERT, Statement.RETURN_GENERATED_KEYS)) {
              insert.setFetchSize(1);
              insert.addBatch();
              insert.addBatch();
              assertThat(insert.executeBatch()).containsExactly(1, 1);
              assertThat(count(insert.getGeneratedKeys())).isEqualTo(2);
              assertThat(insert.executeUpdate()).isEqualTo(1);
              assertThat(insert.getGeneratedKeys().next()).isTrue();
            }
          },
          connection -> {
            ResultSet rows =
                connection
                    .createStatement(ResultSet.TYPE_SCROLL_INSENSITIVE, ResultSet.CONCUR_UPDATABLE)
                    .executeQuery("select * from line");
            rows.next();
            rows.deleteRow();
          });
    }

    @ParameterizedTest
    @EnumSource
    void aConnectionThatIsBackInItsPoolDelaysNoLeader(Pool kind) throws Exception {
      try (Pool.Open other = kind.open(url)) {
        fenced = FencedDataSource.of(other.source(), leader);
        run(sql(INSERT));
        assertThatThrownBy(() -> run(sql(INSERT + " nonsense"))).isInstanceOf(SQLException.class);
        ledger.fence().withPatience(Duration.ofMinutes(10)).enter(token(2), "n2");
        assertThat(new Ledger(other.source()).lines()).hasSize(1);
      }
    }

    @Test
    void aFailedBatchKeepsTheRowsThatItsCountsConfirm() throws Exception {
      // With this option, MySQL Connector/J 8.0.11 confirms no row, also without the fence.
      try (Pool.Open plain = Pool.HIKARI.open(url.replace("&allowMultiQueries=true", ""));
          Connection connection = FencedDataSource.of(plain.source(), leader).getConnection()) {
        Statement batch = connection.createStatement();
        for (int i = 0; i < 600; i++) {
          batch.addBatch(i == 590 ? INSERT.replace("(1,", "(null,") : INSERT);
        }
        assertThatThrownBy(batch::executeBatch)
            .isInstanceOfSatisfying(
                BatchUpdateException.class,
                failure ->
                    assertThat(Arrays.stream(failure.getUpdateCounts()).filter(count -> count == 1))
                        .hasSize(countLines()));
        assertThat(connection.isClosed() || connection.getAutoCommit()).isTrue();
      }
    }

    private int countLines() {
      try {
        return ledger.lines().size();
      } catch (SQLException e) {
        throw new AssertionError(e);
      }
    }
  }

  @Nested
  class OnPostgres extends OnEveryDatabase {
    @AutoClose private static final PostgresServer server = PostgresServer.start();

    @BeforeEach
    void lead() throws Exception {
      Ledger empty = Ledger.on(server);
      empty.run("alter table line add primary key (id)");
      lead(server.url(), empty);
    }

    @Test
    void aRunningWriteDoesNotCommitLate() throws Exception {
      assertNotLate(
          "insert into line (token, word) select 1, 'late' from pg_sleep(100)",
          "select from pg_stat_activity where wait_event = 'PgSleep'");
    }

    @Test
    void theFormsOfPostgresAreFenced() throws Exception {
      assertFenced(
          sql("with a as (" + INSERT + " returning 1) table a"),
          sql("merge into line using (select 1) a on true when matched then delete"),
          sql("create temp table if not exists a (); " + INSERT + "; " + INSERT),
          sql("begin; " + INSERT + "; commit"),
          sql("begin isolation level serializable, read write; " + INSERT + "; end"),
          connection -> {
            connection.setReadOnly(true); // By default, the driver ignores it in autocommit mode.
            execute(connection, INSERT);
          },
          connection -> {
            Statement update = connection.createStatement();
            update.setFetchSize(1);
            ResultSet rows = update.executeQuery("update line set word = 'b' returning id");
            assertThat(count(rows)).isEqualTo(ledger.lines().size()).isGreaterThan(2);
            assertThat(update.getFetchSize()).isEqualTo(1);
          });
    }

    @ParameterizedTest
    @ValueSource(
        strings = {"commit; W", "W; commit; W; commit", "set transaction read write; W; commit"})
    void aCallThatLeavesNoPlaceForTheGuardIsRefused(String script) throws Exception {
      for (boolean autoCommit : new boolean[] {true, false}) {
        try (Connection connection = fenced.getConnection()) {
          connection.setAutoCommit(autoCommit);
          assertThatThrownBy(() -> execute(connection, script.replace("W", INSERT)))
              .hasMessageContaining("separate calls");
        }
      }
      assertThat(ledger.lines()).isEmpty();
    }

    @Test
    void aWriteDoesNotEndAnAbortedTransactionThatSqlHasBegun() throws Exception {
      run(connection -> {
        execute(connection, "begin");
        assertThatThrownBy(() -> execute(connection, "select 1 / 0; commit"))
            .hasMessageContaining("zero");
        for (int i = 0; i < 2; i++) {
          assertThatThrownBy(() -> execute(connection, INSERT)).hasMessageContaining("aborted");
        }
        execute(connection, "rollback");
      });
      assertThat(ledger.lines()).isEmpty();
    }

    @Test
    void aFailedCommitFailsTheWrite() throws Exception {
      ledger.run("alter table line add unique (word) initially deferred");
      run(sql(INSERT));
      assertThatThrownBy(() -> run(sql(INSERT))).hasMessageContaining("duplicate key");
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
      String driversUrl = driver.equals("mysql") ? server.mysqlUrl() : server.url();
      // Without the second option, MySQL Connector/J itself sends a query before each write.
      lead(driversUrl + "&allowMultiQueries=true&useLocalSessionState=true", Ledger.on(driversUrl));
    }

    @Test
    void aRunningWriteDoesNotCommitLate() throws Exception {
      assertNotLate(
          "insert into line (token, word) values (sleep(100), 'late')",
          "select 1 from information_schema.processlist where state = 'User sleep'");
    }

    @Test
    void theFormsOfMysqlAreFenced() throws Exception {
      assertFenced(
          sql(INSERT.replace("insert", "replace")),
          sql("begin; " + INSERT + "; commit; " + INSERT),
          connection -> {
            execute(connection, "lock tables line write");
            try {
              assertThatThrownBy(() -> execute(connection, INSERT + " nonsense"))
                  .hasMessageContaining("syntax");
              execute(connection, INSERT);
            } finally {
              execute(connection, "unlock tables");
            }
          });
    }

    @Test
    void theRowCountAndTheWarningsOfAWriteStay() throws Exception {
      run(connection -> {
        execute(connection, INSERT + ", (1, 'b')");
        execute(connection, "insert into line (token, word) values (row_count(), 'count')");
        assertThat(number(connection, "select row_count()")).isEqualTo(1);
        Statement insert = connection.createStatement();
        insert.execute("insert ignore into line (id, token) values (1, 1)");
        assertThat((Throwable) insert.getWarnings()).hasMessageContaining("Duplicate");
      });
      assertThat(ledger.lines()).contains("2 count");
    }

    @Test
    void aConnectionThatUnfencedCodeHasTakenOverDelaysNoLeader() throws Exception {
      var callers = new FencedConnection.Caller[] {new Lenient(leader)};
      try (Connection shared =
          FencedDataSource.wrap(pool.source().getConnection(), () -> callers[0])) {
        execute(shared, INSERT);
        callers[0] = null;
        execute(shared, "select 1");
        ledger.fence().withPatience(Duration.ofMinutes(10)).enter(token(2), "n2");
        assertThat(shared.isValid(0)).isTrue();
      }
    }
  }
}
