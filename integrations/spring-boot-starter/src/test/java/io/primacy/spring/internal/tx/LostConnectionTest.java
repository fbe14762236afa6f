package io.primacy.spring.internal.tx;

import static org.assertj.core.api.Assertions.assertThat;

import com.mchange.v2.c3p0.ComboPooledDataSource;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.primacy.fence.jdbc.FencedDataSource;
import io.primacy.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;

/** A pool replaces the connection that the starter aborts. Each pool here has only that one. */
@Tag("service")
final class LostConnectionTest {

  private static final int TIMEOUT_MILLIS = 30_000;

  @AutoClose private static final PostgresServer server = PostgresServer.start();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void c3p0ReplacesIt(boolean isLazy) throws Exception {
    try (ComboPooledDataSource pool = new ComboPooledDataSource()) {
      pool.setJdbcUrl(server.url());
      pool.setInitialPoolSize(1);
      pool.setMinPoolSize(1);
      pool.setMaxPoolSize(1);
      pool.setCheckoutTimeout(TIMEOUT_MILLIS);

      assertReplacesALostConnection(pool, isLazy);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void agroalReplacesIt(boolean isLazy) throws Exception {
    var settings = new AgroalDataSourceConfigurationSupplier();
    settings
        .connectionPoolConfiguration()
        .maxSize(1)
        .acquisitionTimeout(Duration.ofMillis(TIMEOUT_MILLIS))
        .connectionFactoryConfiguration()
        .jdbcUrl(server.url());
    try (AgroalDataSource pool = AgroalDataSource.from(settings)) {
      assertReplacesALostConnection(pool, isLazy);
    }
  }

  private static void assertReplacesALostConnection(DataSource pool, boolean isLazy)
      throws SQLException {
    DataSource source = fenced(isLazy ? new LazyConnectionDataSourceProxy(fenced(pool)) : pool);
    try (Connection connection = source.getConnection()) {
      connection.setAutoCommit(false);
      try (var statement = connection.createStatement()) {
        statement.execute("select 1");
      }
      new JdbcTemplate(server.dataSource())
          .execute(
              "select pg_terminate_backend(pid, 60000) from pg_stat_activity"
                  + " where state = 'idle in transaction'");

      assertThat(LostConnection.isLost(connection)).isTrue();
    }

    assertThat(new JdbcTemplate(source).queryForObject("select 1", Integer.class)).isEqualTo(1);
  }

  private static DataSource fenced(DataSource source) {
    return new DelegatingDataSource(source) {
      @Override
      public Connection getConnection() throws SQLException {
        return FencedDataSource.wrap(super.getConnection(), () -> null);
      }
    };
  }
}
