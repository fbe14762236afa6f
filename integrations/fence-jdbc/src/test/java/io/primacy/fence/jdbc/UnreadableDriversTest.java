package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.token;
import static io.primacy.fence.jdbc.Pool.hidingTheDriver;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.primacy.fence.jdbc.FencedConnection.Caller;
import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import io.primacy.postgres.PostgresServer;
import io.primacy.testing.LogCapture;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.List;
import java.util.logging.Level;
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

/** Tests the warning about a driver whose transaction state the fence cannot read. */
@Timeout(120)
@Tag("service")
class UnreadableDriversTest {

  private static final String WARNING = "cannot read the transaction state";

  private static void commitLine(Connection connection) throws SQLException {
    try (connection) {
      connection.setAutoCommit(false);
      Ledger.write(connection, token(1), "a");
      connection.commit();
    }
  }

  abstract static class OnEveryDatabase {
    @AutoClose final LogCapture log = LogCapture.of(Level.WARNING, FencedDataSource.class);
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
    void aSupportedDriverCausesNoWarning(Pool kind) throws Exception {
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
      assertThat(log.messages()).isEmpty();
    }

    @Test
    void aLostConnectionCausesNoWarning() throws Exception {
      try (Pool.Open pool = Pool.HIKARI.open(url)) {
        Connection connection = FencedDataSource.of(pool.source(), leader).getConnection();
        connection.unwrap(Connection.class).close();
        assertThatThrownBy(() -> commitLine(connection)).isInstanceOf(SQLException.class);
      }
      assertThat(log.messages()).isEmpty();
    }

    @Test
    void eachDataSourceWarnsOnceAndNamesTheDriver() throws Exception {
      try (Pool.Open pool = Pool.HIKARI.open(url)) {
        for (int sources = 1; sources <= 2; sources++) {
          DataSource fenced = FencedDataSource.of(hidingTheDriver(pool.source()), leader);
          commitLine(fenced.getConnection());
          commitLine(fenced.getConnection());
          assertThat(log.messages()).hasSize(sources);
        }
        try (Connection connection = pool.source().getConnection()) {
          DatabaseMetaData driver = connection.getMetaData();
          assertThat(log.messages().get(0))
              .contains(WARNING, driver.getDriverName(), driver.getDriverVersion(), "on close");
        }
      }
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
    void aFrameworksDataSourceWarnsOnceWhicheverFencedCodeUsesIt() throws Exception {
      for (int sources = 1; sources <= 2; sources++) {
        try (Pool.Open pool = Pool.HIKARI.open(url + "&ApplicationName=source" + sources)) {
          DataSource hiding = hidingTheDriver(pool.source());
          commitLine(FencedDataSource.wrap(hiding.getConnection(), () -> null));
          assertThat(log.messages()).hasSize(sources - 1);

          for (Caller method : List.of(newCaller(), newCaller())) {
            commitLine(FencedDataSource.wrap(hiding.getConnection(), () -> method));
          }
          assertThat(log.messages()).hasSize(sources);
        }
      }
    }

    private Caller newCaller() {
      return Forwarding.proxy(
          Caller.class,
          (proxy, method, none) -> method.getName().equals("entries") ? List.of(leader) : true);
    }

    @Test
    void aDriverThatIsBuiltDifferentlyIsReportedAndThePoolStillCommits() throws Exception {
      try (HikariDataSource pool = new HikariDataSource()) {
        pool.setDataSource(
            Forwarding.proxy(
                DataSource.class,
                (proxy, method, arguments) -> {
                  Object result = Forwarding.call(server.dataSource(), method, arguments);
                  return result instanceof Connection driver ? withoutExecutor(driver) : result;
                }));
        try (Connection connection = FencedDataSource.of(pool, leader).getConnection()) {
          PGConnection driver = connection.unwrap(PGConnection.class);
          connection.setAutoCommit(false);
          driver
              .getCopyAPI()
              .copyIn("copy line (token, word) from stdin", new StringReader("1\ta"));
        }
      }
      assertThat(log.messages()).singleElement().asString().contains(WARNING, "PostgreSQL");
      assertThat(ledger.lines()).hasSize(1);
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
    void anUnfinishedCopyCausesNoWarning() throws Exception {
      Connection connection = FencedDataSource.of(server.dataSource(), leader).getConnection();
      CopyIn copy =
          connection.unwrap(PGConnection.class).getCopyAPI().copyIn("copy line from stdin");
      assertThat(copy.isActive()).isTrue();
      connection.close();
      assertThat(log.messages()).isEmpty();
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
