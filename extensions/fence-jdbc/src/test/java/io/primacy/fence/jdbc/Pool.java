package io.primacy.fence.jdbc;

import com.mchange.v2.c3p0.ComboPooledDataSource;
import com.zaxxer.hikari.HikariDataSource;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.AgroalConnectionPoolConfiguration.ExceptionSorter;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;

/** The common connection pools. Each gets a single connection, so that its loss shows at once. */
enum Pool {
  HIKARI,
  C3P0,
  AGROAL,
  DBCP,
  TOMCAT;

  private static final int TIMEOUT_MILLIS = 30_000;

  interface Closer {
    void close() throws SQLException;
  }

  record Open(DataSource source, Closer closer) implements AutoCloseable {
    @Override
    public void close() throws SQLException {
      closer.close();
    }
  }

  interface CallListener {
    void before(Connection real, String methodName, Object[] arguments) throws Exception;
  }

  /** Tells the listener of each call of a connection. It may throw, or change the arguments. */
  static DataSource beforeEachCall(DataSource source, CallListener listener) {
    return Forwarding.proxy(
        DataSource.class,
        (pool, getConnection, none) -> {
          Connection real = source.getConnection();
          return Forwarding.proxy(
              Connection.class,
              (proxy, method, arguments) -> {
                listener.before(real, method.getName(), arguments);
                return Forwarding.call(real, method, arguments);
              });
        });
  }

  /** Wraps each connection as a pool might that cannot unwrap. */
  static DataSource hidingTheDriver(DataSource source) {
    return beforeEachCall(
        source,
        (real, name, arguments) -> {
          if (name.equals("unwrap") || name.equals("isWrapperFor")) {
            throw new SQLException("This pool does not unwrap.");
          }
        });
  }

  interface Interceptor {
    void run(Connection real) throws Exception;
  }

  /** Runs the interceptor before each call of a connection's method. */
  static DataSource intercepting(DataSource source, String methodName, Interceptor interceptor) {
    return beforeEachCall(
        source,
        (real, name, arguments) -> {
          if (name.equals(methodName)) {
            interceptor.run(real);
          }
        });
  }

  static Open agroal(String url, ExceptionSorter sorter) throws SQLException {
    var settings = new AgroalDataSourceConfigurationSupplier();
    settings
        .connectionPoolConfiguration()
        .maxSize(1)
        .exceptionSorter(sorter)
        .acquisitionTimeout(Duration.ofMillis(TIMEOUT_MILLIS))
        .connectionFactoryConfiguration()
        .jdbcUrl(url);
    AgroalDataSource pool = AgroalDataSource.from(settings);
    return new Open(pool, pool::close);
  }

  Open open(String url) throws SQLException {
    return switch (this) {
      case HIKARI -> {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(1);
        yield new Open(pool, pool::close);
      }
      case C3P0 -> {
        ComboPooledDataSource pool = new ComboPooledDataSource();
        pool.setJdbcUrl(url);
        pool.setInitialPoolSize(1);
        pool.setMinPoolSize(1);
        pool.setMaxPoolSize(1);
        pool.setCheckoutTimeout(TIMEOUT_MILLIS);
        yield new Open(pool, pool::close);
      }
      case AGROAL -> agroal(url, ExceptionSorter.emptyExceptionSorter());
      case DBCP -> {
        BasicDataSource pool = new BasicDataSource();
        pool.setUrl(url);
        pool.setMaxTotal(1);
        pool.setMaxWait(Duration.ofMillis(TIMEOUT_MILLIS));
        yield new Open(pool, pool::close);
      }
      case TOMCAT -> {
        var pool = new org.apache.tomcat.jdbc.pool.DataSource();
        pool.setUrl(url);
        pool.setInitialSize(1);
        pool.setMinIdle(1);
        pool.setMaxIdle(1);
        pool.setMaxActive(1);
        pool.setTestOnBorrow(true); // Otherwise, it never notices a lost connection.
        pool.setValidationInterval(0);
        pool.setDefaultAutoCommit(true);
        pool.setJdbcInterceptors("ConnectionState"); // Otherwise, it resets nothing.
        yield new Open(pool, pool::close);
      }
    };
  }
}
