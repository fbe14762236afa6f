package io.primacy.fence.jdbc.internal;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Aborts a connection of pgJDBC before 42.7.6, whose own {@code abort} always throws on Java 24 and
 * later: it checks a permission, which Java no longer supports.
 */
final class OldPgjdbc {

  private static final Logger LOG = System.getLogger("io.primacy.fence.jdbc.JdbcFence");

  private OldPgjdbc() {}

  /**
   * If that check has failed, closes the socket, as the driver would have done next.
   *
   * @param failure what {@code abort} has thrown, which a pool may have wrapped
   * @return whether the connection is now aborted
   */
  static boolean abortAfter(Exception failure, Connection pooled) {
    if (!isRefusal(failure)) {
      return false;
    }
    try {
      Class<?> type =
          Class.forName(
              "org.postgresql.core.BaseConnection",
              /* initialize= */ false,
              unwrap(pooled, Connection.class).getClass().getClassLoader());
      Method getExecutor = type.getMethod("getQueryExecutor");
      Object executor = getExecutor.invoke(unwrap(pooled, type));
      getExecutor.getReturnType().getMethod("abort").invoke(executor);
      return true;
    } catch (ReflectiveOperationException | SQLException e) {
      failure.addSuppressed(e);
      LOG.log(
          Level.WARNING,
          "The driver cannot abort a connection, so the pool may lend it again with its transaction"
              + " still open. On Java 24 or later, use pgJDBC 42.7.6 or later.",
          failure);
      return false;
    }
  }

  private static boolean isRefusal(@Nullable Throwable failure) {
    return failure != null
        && (failure instanceof SecurityException || isRefusal(failure.getCause()));
  }

  /* A wrapper that does not unwrap may still return the pool's connection from its metadata. */
  private static <T> T unwrap(Connection pooled, Class<T> type) throws SQLException {
    try {
      return pooled.unwrap(type);
    } catch (SQLException e) {
      return pooled.getMetaData().getConnection().unwrap(type);
    }
  }
}
