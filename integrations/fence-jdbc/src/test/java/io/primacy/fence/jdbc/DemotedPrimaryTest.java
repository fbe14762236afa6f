package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.token;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** A pool has open connections to a MySQL or MariaDB server that becomes read-only. */
@ParameterizedClass
@ValueSource(strings = {"mariadb", "mysql"})
@Timeout(300)
@NeedsMysql
@Tag("service")
class DemotedPrimaryTest {

  @AutoClose private static final MysqlServer first = MysqlServer.start();
  @AutoClose private static final MysqlServer second = MysqlServer.start();

  @Parameter String driver;
  @AutoClose private final HikariDataSource pool = new HikariDataSource();
  private final Ledger ledger = new Ledger(pool);
  private final AtomicInteger logins = new AtomicInteger();
  private volatile MysqlServer primary = first;

  @BeforeEach
  void connect() throws SQLException {
    setReadOnly(false);
    Ledger.on(first.url());
    pool.setMaximumPoolSize(1);
    pool.setDataSource(
        (DataSource)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DataSource.class},
                (self, method, arguments) -> {
                  logins.addAndGet(method.getName().equals("getConnection") ? 1 : 0);
                  String url = driver.equals("mysql") ? primary.mysqlUrl() : primary.url();
                  return method.invoke(MysqlServer.dataSource(url), arguments);
                }));
  }

  @Test
  void aRefusedWriteDiscardsItsConnectionAndTheEntryWorksAfterwards() throws Exception {
    FenceEntry entry = ledger.fence().enter(token(1), "n1");
    List<Ledger.Task> ways =
        List.of(
            () -> entry.transact(DemotedPrimaryTest::book),
            () -> bookThrough(FencedDataSource.of(pool, entry)),
            () -> bookAndRelease(entry));
    for (Ledger.Task way : ways) {
      long before = connectionId();
      setReadOnly(true);

      assertThatThrownBy(way::run).hasMessageContaining("read-only");

      assertThat(connectionId()).isNotEqualTo(before);
      setReadOnly(false);
      way.run();
    }
    assertThat(ledger.lines()).hasSameSizeAs(ways);
  }

  @Test
  void aNewLeaderSkipsAllOldConnections() throws Exception {
    Ledger promoted = Ledger.on(second.url());
    pool.setMaximumPoolSize(5);
    pool.getConnection().close();
    await("a full pool").until(() -> pool.getHikariPoolMXBean().getIdleConnections() == 5);
    setReadOnly(true);
    primary = second;

    ledger.fence().enter(token(2), "n2");

    assertThat(promoted.fence().floor()).contains(token(2));
  }

  @Test
  void duringMaintenanceEnteringFailsAfterOneNewConnection() throws Exception {
    pool.getConnection().close();
    setReadOnly(true);
    logins.set(0);

    assertThatThrownBy(() -> ledger.fence().enter(token(1), "n1"))
        .hasMessageContaining("do not look for the primary in a list");

    assertThat(logins).hasValue(1);
  }

  @Test
  void otherErrorsReadsAndMigrationsKeepTheirConnection() throws Exception {
    FenceEntry entry = ledger.fence().enter(token(1), "n1");
    long before = connectionId();

    assertThatThrownBy(
            () -> entry.transact(connection -> Ledger.execute(connection, "delete from nothing")))
        .isInstanceOf(SQLException.class);
    setReadOnly(true);
    entry.transact(connection -> Ledger.number(connection, "select count(*) from line"));
    try (Connection connection = ledger.open()) {
      entry.guardUntilReleased(connection);
      entry.commit(connection);
      entry.release(connection);
      assertThatThrownBy(() -> JdbcFence.migrate(connection)).hasMessageContaining("read_only");
    }

    assertThat(connectionId()).isEqualTo(before);
  }

  @Test
  void aFrameworkThatHasCommittedCanStillResetItsConnection() throws Exception {
    FenceEntry entry = ledger.fence().enter(token(1), "n1");
    try (Connection connection = ledger.open()) {
      entry.guardUntilReleased(connection);
      book(connection);
      entry.guardUntilReleased(connection);
      connection.commit();
      setReadOnly(true);

      entry.release(connection);

      assertThat(connection.isClosed()).isFalse();
    }
  }

  private static boolean book(Connection connection) throws SQLException {
    return Ledger.execute(connection, "insert into line (token) values (1)");
  }

  private static void bookThrough(DataSource fenced) throws SQLException {
    try (Connection connection = new Ledger(fenced).open()) {
      book(connection);
      connection.commit();
    }
  }

  private void bookAndRelease(FenceEntry entry) throws Exception {
    try (Connection connection = ledger.open()) {
      try {
        entry.guardUntilReleased(connection);
        book(connection);
        entry.commit(connection);
      } finally {
        connection.rollback();
        entry.release(connection);
      }
    }
  }

  private long connectionId() throws SQLException {
    try (Connection connection = pool.getConnection()) {
      return Ledger.number(connection, "select connection_id()");
    }
  }

  private static void setReadOnly(boolean on) throws SQLException {
    new Ledger(MysqlServer.dataSource(first.administratorUrl()))
        .run("set global read_only = " + on);
  }
}
