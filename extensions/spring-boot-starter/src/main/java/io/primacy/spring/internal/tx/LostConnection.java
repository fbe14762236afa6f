package io.primacy.spring.internal.tx;

import io.primacy.fence.jdbc.internal.Pools;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Ends a transaction that has lost its connection. The database has already rolled it back. Spring
 * would try again, fail, and replace the real exception with "JDBC rollback failed".
 */
final class LostConnection {

  private static final Logger LOG = System.getLogger("io.primacy.spring.LostConnection");

  private static final int VALIDATION_TIMEOUT_SECONDS = 2;

  /* The methods that Spring calls to roll back and to reset the connection for its pool. */
  private static final Set<String> SKIPPED_METHODS =
      Set.of("rollback", "setAutoCommit", "setTransactionIsolation", "setReadOnly");

  private LostConnection() {}

  /**
   * Returns whether the connection is lost. An unresponsive connection is aborted and counts as
   * lost.
   */
  static boolean isLost(Connection connection) {
    try {
      if (connection.isClosed()) {
        evict(connection);
        return true;
      }
      if (Pools.isValid(connection, VALIDATION_TIMEOUT_SECONDS)) {
        return false;
      }
      Pools.abort(connection);
      return true;
    } catch (SQLException | RuntimeException _) {
      return false; // It may still be open, so it needs its rollback.
    }
  }

  /* The driver has closed the connection after an error, but Agroal would lend it again. */
  private static void evict(Connection closed) {
    try {
      Pools.abort(closed);
    } catch (SQLException | RuntimeException e) {
      LOG.log(Level.DEBUG, "Cannot evict a closed connection from its pool", e);
    }
  }

  /** Makes Spring's rollback a no-op, so that it cannot fail. */
  static void skipRollback(
      PlatformTransactionManager manager, TransactionExecution transaction, Connection lost) {
    if (manager instanceof DataSourceTransactionManager
        && transaction instanceof DefaultTransactionStatus status
        && status.getTransaction() instanceof JdbcTransactionObjectSupport jdbc) {
      jdbc.setConnectionHolder(new ConnectionHolder(withoutRollback(lost)));
    } else if (manager instanceof ResourceTransactionManager jpa) {
      endJpaTransaction(TransactionSynchronizationManager.getResource(jpa.getResourceFactory()));
    }
  }

  /*
   * Attempts the rollback here, where its failure can be ignored. Afterwards the transaction is no
   * longer active, so Spring does not try again. This uses reflection, because JPA is optional.
   */
  private static void endJpaTransaction(@Nullable Object holder) {
    try {
      Object entityManager =
          call(holder, "org.springframework.orm.jpa.EntityManagerHolder", "getEntityManager");
      Object transaction =
          call(entityManager, "jakarta.persistence.EntityManager", "getTransaction");
      call(transaction, "jakarta.persistence.EntityTransaction", "rollback");
    } catch (ReflectiveOperationException | RuntimeException e) {
      LOG.log(Level.DEBUG, "The rollback of a lost connection failed, as expected", e);
    }
  }

  private static @Nullable Object call(@Nullable Object target, String type, String method)
      throws ReflectiveOperationException {
    return Class.forName(type).getMethod(method).invoke(target);
  }

  private static Connection withoutRollback(Connection lost) {
    return (Connection)
        Proxy.newProxyInstance(
            LostConnection.class.getClassLoader(),
            new Class<?>[] {Connection.class},
            (proxy, method, arguments) -> {
              try {
                return SKIPPED_METHODS.contains(method.getName())
                    ? null
                    : method.invoke(lost, arguments);
              } catch (InvocationTargetException e) {
                throw e.getTargetException();
              }
            });
  }
}
