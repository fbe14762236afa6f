package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.execute;
import static io.primacy.fence.jdbc.Ledger.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import io.primacy.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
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

/** A connection that the fence gives up commits nothing, and its pool replaces it. */
@Timeout(120)
@Tag("service")
class DiscardedConnectionTest {

  private static final String INSERT = "insert into line (token, word) values (1, 'a')";

  abstract static class OnEveryDatabase {
    String url;
    String killOwnConnection;
    Ledger ledger;

    @ParameterizedTest
    @EnumSource
    void theWorkContinuesAfterTheServerHasClosedAConnection(Pool kind) throws Exception {
      try (Pool.Open pool = kind.open(url)) {
        assertWorkContinuesAfterALoss(pool.source());
      }
    }

    /* The pool has seen no error, so it learns of the loss only from the fence. */
    @ParameterizedTest
    @EnumSource
    void theWorkContinuesAfterALossThatOnlyTheDriverHasNoticed(Pool kind) throws Exception {
      try (Pool.Open pool = kind.open(url)) {
        Connection connection = new Ledger(pool.source()).open();
        TransactionStatus.driverOf(connection).close();

        Jdbc.rollback(connection);

        assertThat(new Ledger(pool.source()).lines()).isEmpty();
      }
    }

    @Test
    void aWrappedAgroalThatNoticesTheLossKeepsItsSlot() throws Exception {
      try (Pool.Open pool = Pool.agroal(url, Jdbc::reportsLostConnection)) {
        assertWorkContinuesAfterALoss(Pool.hidingTheDriver(pool.source()));
      }
    }

    @Test
    void agroalBehindAFencedConnectionReplacesALostConnection() throws Exception {
      try (Pool.Open pool = Pool.AGROAL.open(url)) {
        assertWorkContinuesAfterALoss(
            Forwarding.proxy(
                DataSource.class,
                (source, getConnection, none) ->
                    FencedDataSource.wrap(pool.source().getConnection(), () -> null)));
      }
    }

    private void assertWorkContinuesAfterALoss(DataSource pool) throws Exception {
      FenceEntry entry = new Ledger(pool).fence().enter(token(1), "n1");

      assertThatThrownBy(() -> entry.transact(lost -> execute(lost, killOwnConnection)))
          .isInstanceOf(SQLException.class);

      entry.transact(next -> execute(next, INSERT));
      assertThat(ledger.lines()).hasSize(1);
    }

    @Test
    void aLostConnectionThatThePoolHasKeptFailsOnlyOneEntry() throws Exception {
      try (Pool.Open pool = Pool.AGROAL.open(url)) {
        try (Connection lost = pool.source().getConnection()) {
          TransactionStatus.driverOf(lost).close();
        }
        JdbcFence fence = new Ledger(pool.source()).fence();

        assertThatThrownBy(() -> fence.enter(token(1), "n1")).isInstanceOf(SQLException.class);

        assertThat(fence.enter(token(2), "n1").token()).isEqualTo(token(2));
      }
    }

    @ParameterizedTest
    @EnumSource
    void theNextBorrowerOfAReturnedConnectionIsLeftAlone(Pool kind) throws Exception {
      try (Pool.Open pool = kind.open(url)) {
        Connection returned = pool.source().getConnection();
        returned.close();
        try (Connection next = pool.source().getConnection()) {
          Jdbc.discard(returned);

          execute(next, INSERT);
        }
        assertThat(ledger.lines()).hasSize(1);
      }
    }

    @ParameterizedTest
    @EnumSource
    void anOpenConnectionIsClosedAndReplaced(Pool kind) throws Exception {
      try (Pool.Open pool = kind.open(url)) {
        Connection connection = new Ledger(pool.source()).open();
        Connection driver = TransactionStatus.driverOf(connection);
        execute(driver, INSERT);

        Jdbc.discard(connection);

        assertThat(driver.isClosed()).isTrue();
        assertThat(new Ledger(pool.source()).lines()).isEmpty();
      }
    }

    @Test
    void aHiddenDriverIsClosedThroughItsPool() throws Exception {
      try (Pool.Open pool = Pool.HIKARI.open(url)) {
        Connection connection = new Ledger(Pool.hidingTheDriver(pool.source())).open();
        Connection driver = connection.createStatement().getConnection().unwrap(Connection.class);
        execute(driver, INSERT);

        Jdbc.discard(connection);

        assertThat(driver.isClosed()).isTrue();
        assertThat(new Ledger(pool.source()).lines()).isEmpty();
      }
    }
  }

  @Nested
  class OnPostgres extends OnEveryDatabase {
    @AutoClose private static final PostgresServer server = PostgresServer.start();

    @BeforeEach
    void empty() throws SQLException {
      url = server.url();
      killOwnConnection = "select pg_terminate_backend(pg_backend_pid())";
      ledger = Ledger.on(server);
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
      url = driver.equals("mysql") ? server.mysqlUrl() : server.url();
      killOwnConnection = "kill connection_id()";
      ledger = Ledger.on(url);
    }
  }
}
