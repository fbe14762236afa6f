package io.primacy.fence.jdbc;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Removes a connection from an Agroal pool, for which JDBC has no way. Agroal's {@code abort}
 * neither closes the connection nor frees its slot, and a pool without an exception sorter keeps
 * lending a connection that has failed.
 */
final class Agroal {

  private static final String CONNECTION_CLASS = "io.agroal.pool.wrapper.ConnectionWrapper";

  private Agroal() {}

  /**
   * Aborts the driver's connection, and has the pool replace it when the caller closes it. Returns
   * false for another pool.
   */
  static boolean evict(Connection connection) throws SQLException {
    if (!connection.getClass().getName().equals(CONNECTION_CLASS)) {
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
    } catch (ReflectiveOperationException e) {
      return false; // These public methods exist in Agroal 2 and 3.
    }
  }

  private static Object call(Object target, String method) throws ReflectiveOperationException {
    return target.getClass().getMethod(method).invoke(target);
  }
}
