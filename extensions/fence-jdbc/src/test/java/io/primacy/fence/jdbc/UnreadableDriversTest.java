package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.token;
import static io.primacy.fence.jdbc.Pool.hidingTheDriver;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.primacy.fence.jdbc.FencedConnection.Caller;
import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import io.primacy.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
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
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;
import org.postgresql.core.BaseConnection;

/** Tests the refusal of a driver whose transaction state the fence cannot read. */
@Timeout(120)
@Tag("service")
class UnreadableDriversTest {

  private static final String REFUSAL = "cannot read the transaction state";

  private static void commitLine(Connection connection) throws SQLException {
    try (connection) {
      connection.setAutoCommit(false);
      Ledger.write(connection, token(1), "a");
      connection.commit();
    }
  }

  abstract static class OnEveryDatabase {
    String url;
    Ledger ledger;
    FenceEntry leader;

    void lead(String url, Ledger ledger) throws Exception {
      this.url = url;
      this.ledger = ledger;
      leader = ledger.fence().enter(token(1), "n1");
    }

    @ParameterizedTest
    @EnumSource
    void aSupportedDriverIsRead(Pool kind) throws Exception {
      try (Pool.Open pool = kind.open(url)) {
        Connection connection = FencedDataSource.of(pool.source(), leader).getConnection();
        connection.setAutoCommit(false);
        Ledger.write(connection, token(1), "a");
        assertThat(TransactionStatus.of(connection)).isEqualTo(TransactionStatus.OPEN);
        connection.commit();
        assertThat(TransactionStatus.of(connection)).isEqualTo(TransactionStatus.IDLE);
        connection.close();
        connection.close();
      }
    }

    @Test
    void aLostConnectionIsNotBlamedOnTheDriver() throws Exception {
      try (Pool.Open pool = Pool.HIKARI.open(url)) {
        Connection connection = FencedDataSource.of(pool.source(), leader).getConnection();
        connection.unwrap(Connection.class).close();
        assertThatThrownBy(() -> commitLine(connection))
            .isInstanceOf(SQLException.class)
            .hasMessageNotContaining(REFUSAL);
      }
    }

    @Test
    void aHiddenDriverIsRefusedByName() throws Exception {
      try (Pool.Open pool = Pool.HIKARI.open(url)) {
        DataSource fenced = FencedDataSource.of(hidingTheDriver(pool.source()), leader);
        Throwable refusal = catchThrowable(() -> commitLine(fenced.getConnection()));
        try (Connection connection = pool.source().getConnection()) {
          DatabaseMetaData driver = connection.getMetaData();
          assertThat(refusal)
              .hasMessageContainingAll(REFUSAL, driver.getDriverName(), driver.getDriverVersion());
        }
      }
      assertThat(ledger.lines()).isEmpty();
    }
  }

  @Nested
  class OnPostgres extends OnEveryDatabase {
    @AutoClose private static final PostgresServer server = PostgresServer.start();

    @BeforeEach
    void lead() throws Exception {
      lead(server.url(), Ledger.on(server));
    }

    @Test
    void aFrameworksDataSourceIsRefusedOnlyToFencedCode() throws Exception {
      DataSource hiding = hidingTheDriver(server.dataSource());
      commitLine(FencedDataSource.wrap(hiding.getConnection(), () -> null));
      Caller method = new Lenient(leader);
      assertThatThrownBy(
              () -> commitLine(FencedDataSource.wrap(hiding.getConnection(), () -> method)))
          .hasMessageContaining(REFUSAL);
      assertThat(ledger.lines()).hasSize(1);
    }

    @Test
    void aDriverThatIsBuiltDifferentlyIsRefused() throws Exception {
      try (HikariDataSource pool = new HikariDataSource()) {
        pool.setDataSource(
            Forwarding.proxy(
                DataSource.class,
                (proxy, method, arguments) -> {
                  Object result = Forwarding.call(server.dataSource(), method, arguments);
                  return result instanceof Connection driver ? withoutExecutor(driver) : result;
                }));
        try (Connection connection = FencedDataSource.of(pool, leader).getConnection()) {
          assertThatThrownBy(() -> connection.unwrap(PGConnection.class))
              .hasMessageContainingAll(REFUSAL, "PostgreSQL");
        }
      }
    }

    private static Connection withoutExecutor(Connection driver) {
      return Forwarding.proxy(
          BaseConnection.class,
          (proxy, method, arguments) ->
              switch (method.getName()) {
                case "getQueryExecutor" -> null;
                case "unwrap" -> proxy;
                default -> Forwarding.call(driver, method, arguments);
              });
    }

    @Test
    void anUnfinishedCopyDoesNotMakeTheDriverUnreadable() throws Exception {
      Connection connection = FencedDataSource.of(server.dataSource(), leader).getConnection();
      CopyIn copy =
          connection.unwrap(PGConnection.class).getCopyAPI().copyIn("copy line from stdin");
      assertThat(copy.isActive()).isTrue();
      assertThat(TransactionStatus.isReadable(connection)).isTrue();
      connection.close();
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
      lead(driversUrl, Ledger.on(driversUrl));
    }
  }
}
