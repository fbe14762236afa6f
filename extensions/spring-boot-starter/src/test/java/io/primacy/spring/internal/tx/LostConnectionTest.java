package io.primacy.spring.internal.tx;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mchange.v2.c3p0.ComboPooledDataSource;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.primacy.fence.jdbc.FencedDataSource;
import io.primacy.fence.jdbc.internal.Pools;
import io.primacy.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.SingletonTargetSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;

/** A pool replaces the connection that the starter aborts. Each pool here has only that one. */
@Tag("service")
final class LostConnectionTest {

  private static final int TIMEOUT_MILLIS = 30_000;

  @AutoClose private static final PostgresServer server = PostgresServer.start();

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void c3p0ReplacesIt(boolean isLazy, boolean driverHasNoticed) throws Exception {
    try (ComboPooledDataSource pool = new ComboPooledDataSource()) {
      pool.setJdbcUrl(server.url());
      pool.setInitialPoolSize(1);
      pool.setMinPoolSize(1);
      pool.setMaxPoolSize(1);
      pool.setCheckoutTimeout(TIMEOUT_MILLIS);

      assertReplacesALostConnection(pool, isLazy, driverHasNoticed);
    }
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void agroalReplacesIt(boolean isLazy, boolean driverHasNoticed) throws Exception {
    var settings = new AgroalDataSourceConfigurationSupplier();
    settings
        .connectionPoolConfiguration()
        .maxSize(1)
        .acquisitionTimeout(Duration.ofMillis(TIMEOUT_MILLIS))
        .connectionFactoryConfiguration()
        .jdbcUrl(server.url());
    try (AgroalDataSource pool = AgroalDataSource.from(settings)) {
      assertReplacesALostConnection(pool, isLazy, driverHasNoticed);
    }
  }

  @Test
  void abortingALazyConnectionWaitsForAnEmptyPoolOnlyOnce() throws Exception {
    AtomicInteger waits = new AtomicInteger();

    try (Connection connection = fenced(lazyWithAnEmptyPool(waits)).getConnection()) {
      assertThatThrownBy(() -> Pools.abort(connection)).hasMessage("The pool has timed out");
    }

    assertThat(waits).hasValue(1);
  }

  /** Hibernate can close the connection after a commit that has failed before any statement. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLazyConnectionThatWasClosedUnusedBorrowsNothing(boolean isFenced) throws Exception {
    AtomicInteger waits = new AtomicInteger();
    DataSource lazy = lazyWithAnEmptyPool(waits);
    Connection connection = (isFenced ? fenced(lazy) : lazy).getConnection();
    connection.close();

    assertThat(LostConnection.isLost(connection)).isTrue();

    assertThat(waits).hasValue(0);
  }

  /* Spring skips the rollback of a lost connection, and its next user would commit the work. */
  @Test
  void aConnectionCountsAsLostOnlyOnceItIsClosed() throws Exception {
    try (Connection real = server.dataSource().getConnection()) {
      assertThat(LostConnection.isLost(failingValidation(real, /* throwsInstead= */ true)))
          .isFalse();
      assertThat(LostConnection.isLost(failingValidation(real, /* throwsInstead= */ false)))
          .isTrue();
      assertThat(real.isClosed()).isTrue();
    }
  }

  private static Connection failingValidation(Connection real, boolean throwsInstead) {
    ProxyFactory proxy = new ProxyFactory(Connection.class, new SingletonTargetSource(real));
    proxy.addAdvice(
        (MethodInterceptor)
            call -> {
              if (!call.getMethod().getName().equals("isValid")) {
                return call.proceed();
              }
              if (throwsInstead) {
                throw new SQLException("thrown by a test");
              }
              return false;
            });
    return (Connection) proxy.getProxy();
  }

  private static DataSource lazyWithAnEmptyPool(AtomicInteger waits) {
    var lazy = new LazyConnectionDataSourceProxy();
    lazy.setDefaultAutoCommit(true);
    lazy.setDefaultTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
    lazy.setTargetDataSource(
        new DelegatingDataSource() {
          @Override
          public Connection getConnection() throws SQLException {
            waits.incrementAndGet();
            throw new SQLException("The pool has timed out");
          }
        });
    return lazy;
  }

  private static void assertReplacesALostConnection(
      DataSource pool, boolean isLazy, boolean driverHasNoticed) throws SQLException {
    DataSource source = fenced(isLazy ? new LazyConnectionDataSourceProxy(fenced(pool)) : pool);
    try (Connection connection = source.getConnection()) {
      connection.setAutoCommit(false);
      selectOne(connection);
      new JdbcTemplate(server.dataSource())
          .execute(
              "select pg_terminate_backend(pid, 60000) from pg_stat_activity"
                  + " where state = 'idle in transaction'");
      if (driverHasNoticed) {
        assertThatThrownBy(() -> selectOne(connection)).isInstanceOf(SQLException.class);
      }

      assertThat(LostConnection.isLost(connection)).isTrue();
    }

    assertThat(new JdbcTemplate(source).queryForObject("select 1", Integer.class)).isEqualTo(1);
  }

  private static void selectOne(Connection connection) throws SQLException {
    try (var statement = connection.createStatement()) {
      statement.execute("select 1");
    }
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
