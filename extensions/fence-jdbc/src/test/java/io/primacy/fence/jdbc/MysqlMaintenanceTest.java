package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A MySQL or MariaDB server is read-only for a while. The fence must close no connection, because
 * some pools never replace it, and others keep lending it.
 */
@ParameterizedClass
@ValueSource(strings = {"mariadb", "mysql"})
@Timeout(300)
@NeedsMysql
@Tag("service")
class MysqlMaintenanceTest {

  @AutoClose private static final MysqlServer server = MysqlServer.start();

  @Parameter String driver;

  @AfterEach
  void endMaintenance() throws SQLException {
    setReadOnly(false);
  }

  @ParameterizedTest
  @EnumSource
  void readsContinueAndWritesResumeOnTheSameConnection(Pool kind) throws Exception {
    String url = driver.equals("mysql") ? server.mysqlUrl() : server.url();
    Ledger.on(url);
    try (Pool.Open pool = kind.open(url)) {
      Ledger ledger = new Ledger(pool.source());
      FenceEntry entry = ledger.fence().enter(token(1), "n1");
      List<Ledger.Task> writes =
          List.of(
              () -> entry.transact(MysqlMaintenanceTest::book),
              () -> bookThrough(FencedDataSource.of(pool.source(), entry)),
              () -> bookAndRelease(ledger, entry));
      long before = entry.transact(MysqlMaintenanceTest::connectionId);

      setReadOnly(true);
      for (Ledger.Task write : writes) {
        assertThatThrownBy(write::run).hasMessageContaining("read-only");
        assertThat(entry.transact(MysqlMaintenanceTest::connectionId)).isEqualTo(before);
      }
      assertThatThrownBy(() -> ledger.fence().enter(token(2), "n2"))
          .hasMessageContaining("wait until the server accepts writes again");

      setReadOnly(false);
      for (Ledger.Task write : writes) {
        write.run();
      }
      assertThat(ledger.lines()).hasSameSizeAs(writes);
      FenceEntry next = ledger.fence().enter(token(2), "n2");
      assertThat(next.transact(MysqlMaintenanceTest::connectionId)).isEqualTo(before);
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

  private static void bookAndRelease(Ledger ledger, FenceEntry entry) throws Exception {
    try (Connection connection = ledger.open()) {
      try {
        entry.guardUntilReleased(connection);
        book(connection);
        entry.commit(connection);
      } finally {
        connection.rollback();
        entry.release(connection);
        assertThat(connection.isClosed()).isFalse();
      }
    }
  }

  private static long connectionId(Connection connection) throws SQLException {
    return Ledger.number(connection, "select connection_id()");
  }

  private static void setReadOnly(boolean on) throws SQLException {
    new Ledger(MysqlServer.dataSource(server.administratorUrl()))
        .run("set global read_only = " + on);
  }
}
