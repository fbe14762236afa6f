package io.primacy.fence.jdbc;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * Whether a connection has a transaction, according to the server. The server says so with each
 * response, and the drivers remember it, so asking costs no round trip. JDBC has no method for it.
 *
 * <p>MySQL's errors carry no state, so after one, a driver only guesses. MySQL Connector/J also
 * says {@code IDLE} while it streams a result.
 */
enum TransactionStatus {
  IDLE,
  OPEN,
  /** An error has aborted a PostgreSQL transaction. No query can run, and a commit rolls back. */
  FAILED,
  /** The driver is another one, the pool hides it, or an unfinished COPY blocks the connection. */
  UNKNOWN;

  private static final int SERVER_STATUS_IN_TRANS = 1;

  private interface Reader {
    TransactionStatus read(Object connection) throws ReflectiveOperationException;
  }

  /** A driver's type of connection, and how to read the state from it. */
  private record Driver(Class<?> type, Reader reader) {}

  private record Unwrapped(Connection connection, Reader reader) {}

  /* The drivers that a class can see. They may be in another class loader than this library. */
  private static final ClassValue<List<Driver>> DRIVERS =
      new ClassValue<>() {
        @Override
        protected List<Driver> computeValue(Class<?> connectionType) {
          return Stream.of(
                  connectionType.getClassLoader(), TransactionStatus.class.getClassLoader())
              .distinct()
              .flatMap(TransactionStatus::driversIn)
              .toList();
        }
      };

  private static Stream<Driver> driversIn(ClassLoader loader) {
    List<Callable<Driver>> candidates =
        List.of(
            () -> postgres(loader),
            () -> mysql(loader, "org.mariadb.jdbc.Connection", "getContext", "getServerStatus"),
            () ->
                mysql(
                    loader,
                    "com.mysql.cj.jdbc.JdbcConnection",
                    "getSession",
                    "getServerSession",
                    "getStatusFlags"));
    List<Driver> found = new ArrayList<>();
    for (Callable<Driver> candidate : candidates) {
      try {
        found.add(candidate.call());
      } catch (Exception | LinkageError _) {
        // The application does not have this driver, or has a version that is built differently.
      }
    }
    return found.stream();
  }

  /*
   * Reads two private fields. The getter of the state waits for other threads in most versions of the
   * driver, and nothing public reveals an unfinished COPY, behind which a guard would wait forever.
   */
  private static Driver postgres(ClassLoader loader) throws ReflectiveOperationException {
    Class<?> type =
        Class.forName("org.postgresql.core.BaseConnection", /* initialize= */ false, loader);
    Method getExecutor = type.getMethod("getQueryExecutor");
    Field state = field(loader, "org.postgresql.core.QueryExecutorBase", "transactionState");
    Field copy = field(loader, "org.postgresql.core.v3.QueryExecutorImpl", "lockedFor");
    return new Driver(
        type,
        connection -> {
          Object executor = getExecutor.invoke(connection);
          // The driver's states have the same names.
          return copy.get(executor) == null ? valueOf(state.get(executor).toString()) : UNKNOWN;
        });
  }

  private static Field field(ClassLoader loader, String typeName, String name)
      throws ReflectiveOperationException {
    Field field = Class.forName(typeName, /* initialize= */ false, loader).getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  private static Driver mysql(ClassLoader loader, String typeName, String... pathToFlags)
      throws ReflectiveOperationException {
    Class<?> type = Class.forName(typeName, /* initialize= */ false, loader);
    List<Method> getters = new ArrayList<>();
    Class<?> owner = type;
    for (String name : pathToFlags) {
      Method getter = owner.getMethod(name);
      getters.add(getter);
      owner = getter.getReturnType();
    }
    return new Driver(
        type,
        connection -> {
          Object value = connection;
          for (Method getter : getters) {
            value = requireNonNull(getter.invoke(value));
          }
          return ((int) value & SERVER_STATUS_IN_TRANS) == 0 ? IDLE : OPEN;
        });
  }

  static TransactionStatus of(Connection connection) {
    return unwrap(connection).flatMap(TransactionStatus::read).orElse(UNKNOWN);
  }

  /** Returns whether the driver reveals the state, at least while no COPY is under way. */
  static boolean isReadable(Connection connection) {
    return unwrap(connection).flatMap(TransactionStatus::read).isPresent();
  }

  /** Returns the driver's connection, or the given one if the state would be {@link #UNKNOWN}. */
  static Connection driverOf(Connection connection) {
    return unwrap(connection).map(Unwrapped::connection).orElse(connection);
  }

  /* The result is not cached, because some wrappers switch to another connection in a failover. */
  private static Optional<Unwrapped> unwrap(Connection connection) {
    try {
      // Another fence would take unwrapping for the application's use of the driver.
      if (connection.isWrapperFor(FencedConnection.class)) {
        return unwrap(connection.unwrap(FencedConnection.class).unfenced());
      }
      for (Driver driver : DRIVERS.get(connection.unwrap(Connection.class).getClass())) {
        if (connection.isWrapperFor(driver.type)) {
          return Optional.of(
              new Unwrapped((Connection) connection.unwrap(driver.type), driver.reader));
        }
      }
    } catch (SQLException | RuntimeException | AbstractMethodError _) {
      // The connection is closed, or does not support unwrapping.
    }
    return Optional.empty();
  }

  private static Optional<TransactionStatus> read(Unwrapped driver) {
    try {
      return Optional.of(driver.reader.read(driver.connection));
    } catch (ReflectiveOperationException | RuntimeException _) {
      // The connection is closed, or this version of the driver is different.
      return Optional.empty();
    }
  }
}
