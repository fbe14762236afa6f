package io.primacy.fence.jdbc.internal;

import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * Aborts a pooled connection so that its pool replaces it, for which JDBC has no way. c3p0 and
 * Agroal never free the slot of a connection that is aborted through them. Agroal does not even
 * close it, and without an exception sorter, it keeps lending a connection that has failed.
 */
public final class Pools {

  private static final String AGROAL_CONNECTION = "io.agroal.pool.wrapper.ConnectionWrapper";
  private static final String C3P0_CONNECTION = "com.mchange.v2.c3p0.C3P0ProxyConnection";

  /* The interfaces of proxies around a pool's connection, and their getters for it. */
  private static final Map<String, String> TARGET_GETTERS =
      Map.of(
          "io.primacy.fence.jdbc.FencedConnection", "unfenced",
          "org.springframework.jdbc.datasource.ConnectionProxy", "getTargetConnection");

  private Pools() {}

  /** Aborts the driver's connection. The pool replaces it once the caller closes the given one. */
  public static void abort(Connection connection) throws SQLException {
    Connection pooled = withoutProxies(connection);
    if (!evictFromAgroal(pooled) && !connection.isClosed() && !abortBehindC3p0(pooled)) {
      connection.abort(Runnable::run);
    }
  }

  /**
   * Like {@link Connection#isValid}, but safe before a rollback. The ping makes MySQL Connector/J
   * forget the open transaction. With {@code useLocalTransactionState}, it would then skip the
   * rollback, and {@code setAutoCommit(true)} would commit. Any statement corrects the driver.
   */
  public static boolean isValid(Connection connection, int timeoutSeconds) throws SQLException {
    if (!connection.isValid(timeoutSeconds)) {
      return false;
    }
    Connection pooled = withoutProxies(connection);
    try {
      if (pooled.getMetaData().getDatabaseProductName().matches("MySQL|MariaDB")) {
        try (Statement statement = pooled.createStatement()) {
          statement.execute("do 0");
        }
      }
      return true;
    } catch (SQLException _) {
      return false; // A rollback might not be sent, so the connection has to go.
    }
  }

  private static Connection withoutProxies(Connection connection) throws SQLException {
    for (Class<?> type : connection.getClass().getInterfaces()) {
      String getter = TARGET_GETTERS.get(type.getName());
      try {
        if (getter != null
            && !wasClosedUnused(connection)
            && type.getMethod(getter).invoke(connection) instanceof Connection target) {
          return withoutProxies(target);
        }
      } catch (ReflectiveOperationException e) {
        if (e.getCause() instanceof UndeclaredThrowableException undeclared
            && undeclared.getCause() instanceof SQLException failure
            && !connection.isClosed()) {
          throw failure; // A lazy proxy got no connection, and would wait for its pool again.
        }
        return connection; // The proxy is closed, and has given up its target.
      }
    }
    return connection;
  }

  /*
   * Asking Spring's lazy proxy for its target borrows a connection even after the proxy was closed,
   * and nobody would return that one. Only the proxy's description says that it has no target yet.
   */
  private static boolean wasClosedUnused(Connection proxy) throws SQLException {
    return proxy.isClosed() && proxy.toString().startsWith("Lazy Connection proxy");
  }

  /** Returns false for another pool. */
  private static boolean evictFromAgroal(Connection connection) throws SQLException {
    if (!connection.getClass().getName().equals(AGROAL_CONNECTION)) {
      return false;
    }
    try {
      Object handler = call(connection, "getHandler");
      Connection driver = (Connection) call(handler, "rawConnection");
      boolean mayHaveAnotherBorrower = connection.isClosed() && !driver.isClosed();
      if (!mayHaveAnotherBorrower) {
        call(handler, "setFlushOnly");
        driver.abort(Runnable::run);
      }
      return true;
    } catch (ReflectiveOperationException _) {
      return false; // These public methods exist in Agroal 2 and 3.
    }
  }

  /** Returns false for another pool. Unwrapping would fail once the driver has noticed a loss. */
  private static boolean abortBehindC3p0(Connection connection) {
    try {
      Class<?> type =
          Class.forName(
              C3P0_CONNECTION, /* initialize= */ false, connection.getClass().getClassLoader());
      if (!type.isInstance(connection)) {
        return false;
      }
      type.getMethod("rawConnectionOperation", Method.class, Object.class, Object[].class)
          .invoke(
              connection,
              Connection.class.getMethod("abort", Executor.class),
              type.getField("RAW_CONNECTION").get(null),
              new Object[] {(Executor) Runnable::run});
      return true;
    } catch (ReflectiveOperationException _) {
      // Either the application does not have c3p0, or the driver has failed.
      return false;
    }
  }

  private static Object call(Object target, String method) throws ReflectiveOperationException {
    return target.getClass().getMethod(method).invoke(target);
  }
}
