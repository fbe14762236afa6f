package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.execute;
import static io.primacy.fence.jdbc.Ledger.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.LockHolder;
import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import io.primacy.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** For leaders and locks, {@code transact} either commits all of the work, or throws. */
@Tag("service")
@Timeout(120)
class FailedWorkTest {

  private static final String INSERT = "insert into line (token, word) values (1, 'a')";

  interface Transactor {
    Object transact(FenceEntry.Work<Object> work) throws Exception;
  }

  private static LockEntry lock(DataSource source) throws Exception {
    return LockFence.of(source)
        .enter(Ledger.unaware(new LockHolder("default", "n1", 10, Map.of(), 0)));
  }

  private static List<Transactor> leaderAndLock(DataSource source) throws Exception {
    return List.of(
        new Ledger(source).fence().enter(token(1), "n1")::transact, lock(source)::transact);
  }

  @Nested
  class OnPostgres {
    @AutoClose private static final PostgresServer server = PostgresServer.start();

    private Ledger ledger;

    @BeforeEach
    void empty() throws SQLException {
      ledger = Ledger.on(server);
    }

    private static String writeAndSwallow(Connection connection) throws SQLException {
      execute(connection, INSERT);
      assertThatThrownBy(() -> execute(connection, "select 1 / 0")).hasMessageContaining("zero");
      return "done";
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void workThatSwallowsAnErrorFails(boolean isDriverHidden) throws Exception {
      DataSource source = server.dataSource();
      for (Transactor each :
          leaderAndLock(isDriverHidden ? Pool.hidingTheDriver(source) : source)) {
        assertThatThrownBy(() -> each.transact(OnPostgres::writeAndSwallow))
            .hasMessageContaining("savepoint")
            .hasFieldOrPropertyWithValue("SQLState", "25P02");
        each.transact(connection -> execute(connection, INSERT));
      }
      assertThat(ledger.lines()).hasSize(2);
    }

    @Test
    void workThatReturnsToASavepointCommits() throws Exception {
      for (Transactor each : leaderAndLock(server.dataSource())) {
        each.transact(connection -> {
          execute(connection, INSERT);
          execute(connection, "savepoint a");
          writeAndSwallow(connection);
          return execute(connection, "rollback to a");
        });
      }
      assertThat(ledger.lines()).hasSize(2);
    }
  }

  @Nested
  @NeedsMysql
  class OnMysql {
    @AutoClose private static final MysqlServer server = MysqlServer.start();

    private Ledger ledger;

    @BeforeEach
    void empty() throws SQLException {
      ledger = Ledger.on(server.url());
    }

    @Test
    void failedWorkIsRolledBackAlthoughTheDriverTrustsItsOwnState() throws Exception {
      try (Pool.Open pool =
          Pool.HIKARI.open(server.mysqlUrl() + "&useLocalTransactionState=true")) {
        for (Transactor each : leaderAndLock(pool.source())) {
          assertThatThrownBy(() ->
                  each.transact(connection -> {
                    execute(connection, INSERT);
                    throw new IllegalArgumentException("no such payee");
                  }))
              .hasMessage("no such payee");
        }
      }
      DataSource source =
          MysqlServer.dataSource(server.mysqlUrl() + "&useLocalTransactionState=true");
      try (Connection connection = new Ledger(source).open()) {
        LockEntry.Transaction unfinished = lock(source).guard(connection);
        execute(connection, INSERT);
        unfinished.close();
        connection.setAutoCommit(true);
      }
      assertThat(ledger.lines()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void workThatSwallowsADeadlockFails(boolean isMysqlDriver) throws Exception {
      ledger.run("drop table if exists account");
      ledger.run("create table account (id int primary key, amount int)");
      ledger.run("insert into account (id) values (1), (2), (3), (4), (5), (6), (7), (8), (9)");
      String url = isMysqlDriver ? server.mysqlUrl() : server.url();
      for (Transactor each : leaderAndLock(MysqlServer.dataSource(url))) {
        assertThatThrownBy(() -> each.transact(this::writeAroundDeadlock))
            .hasMessageContaining("call transact again")
            .hasFieldOrPropertyWithValue("SQLState", "40001");
      }
      assertThat(ledger.lines()).isEmpty();
    }

    /* The server rolls back the smaller transaction, whichever closes the cycle. */
    private Object writeAroundDeadlock(Connection connection) throws Exception {
      execute(connection, INSERT);
      execute(connection, "update account set amount = 1 where id = 1");
      try (Connection larger = ledger.open()) {
        execute(larger, "update account set amount = 2 where id > 1");
        execute(larger, INSERT + ", (1, 'a')".repeat(50));
        CompletableFuture<Exception> other =
            Ledger.later(() -> execute(larger, "update account set amount = 2 where id = 1"));
        assertThatThrownBy(() -> execute(connection, "update account set amount = 1 where id = 2"))
            .hasMessageContaining("Deadlock");
        assertThat(other.get()).isNull();
        larger.rollback();
      }
      return execute(connection, INSERT);
    }

    @Test
    void workThatSwallowsADuplicateKeyCommits() throws Exception {
      for (Transactor each : leaderAndLock(MysqlServer.dataSource(server.url()))) {
        each.transact(connection -> {
          execute(connection, INSERT);
          return assertThatThrownBy(
                  () -> execute(connection, "insert into line select * from line"))
              .hasMessageContaining("Duplicate");
        });
      }
      assertThat(ledger.lines()).hasSize(2);
    }
  }
}
