package io.primacy.fence.jdbc;

import io.primacy.fence.jdbc.FencedConnection.Caller;
import io.primacy.fence.jdbc.Forwarding.Call;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Routes the calls of a {@link FencedConnection} through its {@link ConnectionGuard}, which checks
 * the leader's token in each transaction.
 *
 * <p>Data sources are often stacked, such as a lazy proxy over a routing data source over several
 * pools, and each may be wrapped. Only the innermost wrapper sees the whole transaction, so the
 * outer wrappers leave the guarding to it.
 */
final class ConnectionHandler implements InvocationHandler {

  /** What {@code unwrap} offers to an outer wrapper. Some pools unwrap only to interfaces. */
  private interface Inner {
    ConnectionHandler handler();
  }

  private final Connection target;
  // Supplies the Caller on whose behalf statements run, or null if the current code is not fenced.
  private final Supplier<@Nullable Caller> currentCaller;
  // True if a framework has wrapped a connection that the rest of the application uses too. This
  // affects only owningConnection().
  private final boolean isSharedWithUnfencedCode;
  private ConnectionGuard connectionGuard;
  private boolean hasSearchedForInner;
  private boolean isOuter;

  private ConnectionHandler(
      Connection target,
      Supplier<@Nullable Caller> currentCaller,
      boolean isSharedWithUnfencedCode) {
    this.target = target;
    this.currentCaller = currentCaller;
    this.isSharedWithUnfencedCode = isSharedWithUnfencedCode;
    this.connectionGuard = new ConnectionGuard(target, currentCaller);
  }

  /** Returns a proxy that guards the transactions of {@code target}. */
  static FencedConnection wrap(
      Connection target,
      Supplier<@Nullable Caller> currentCaller,
      boolean isSharedWithUnfencedCode) {
    return (FencedConnection)
        Forwarding.proxyLike(
            target, new ConnectionHandler(target, currentCaller, isSharedWithUnfencedCode));
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    if (method.getDeclaringClass() == FencedConnection.class) {
      return invokeFencedMethod(method.getName(), arguments);
    }
    Call call = () -> Forwarding.call(target, method, arguments);
    if (connectionGuard.hasStoppedStatement()) {
      return invokeAsClosed(method.getName(), call);
    }
    return switch (method.getName()) {
      case "createStatement", "prepareStatement", "prepareCall" -> {
        Statement statement = (Statement) Forwarding.callNonNull(target, method, arguments);
        linkToInnerWrapper();
        yield StatementHandler.wrap(
            statement,
            arguments,
            (type, getter) -> owningConnection(proxy, type, getter),
            isOuter ? null : connectionGuard);
      }
      case "getMetaData" -> metaData(Forwarding.callNonNull(target, method, arguments), proxy);
      case "isWrapperFor" -> unwrapLocally(proxy, arguments[0]) != null ? true : call.run();
      case "unwrap" -> {
        Object unwrapped = unwrapLocally(proxy, arguments[0]);
        yield unwrapped != null ? unwrapped : exposeDriverObject(call);
      }
      // The last two are how Tomcat's pool and c3p0 offer the driver's connection.
      case "getCopyAPI", "getLargeObjectAPI", "getConnection", "rawConnectionOperation" ->
          exposeDriverObject(call);
      case "setSavepoint" -> {
        linkToInnerWrapper();
        yield isOuter ? call.run() : connectionGuard.savepoint(call);
      }
      default -> isOuter ? call.run() : transactionControl(method.getName(), arguments, call);
    };
  }

  /*
   * A thread whose statement close() has stopped typically rolls back and closes at once. The pool
   * must not see those calls, because it may be lending the connection to the next borrower.
   */
  private static @Nullable Object invokeAsClosed(String name, Call call) throws Throwable {
    return switch (name) {
      case "close" -> null;
      case "isClosed" -> true;
      case "isValid" -> false;
      case "abort", "toString" -> call.run();
      default -> throw ConnectionGuard.closedByAnotherThread();
    };
  }

  private Object metaData(Object real, Object connection) {
    return Forwarding.proxyLike(
        real,
        (proxy, method, arguments) -> {
          Call call = () -> Forwarding.call(real, method, arguments);
          return method.getName().equals("getConnection")
              ? owningConnection(connection, method.getReturnType(), call)
              : call.run();
        });
  }

  /*
   * Implements getConnection() for a statement or the metadata, which normally returns the proxy.
   * Some pools return the driver's connection there instead of their own, so the getter's result
   * differs from target. If unfenced code shares the connection, it may rely on casting that
   * result, so the driver's connection is passed through.
   */
  @SuppressWarnings("ReferenceEquality") // A wrapper may be equal to its target.
  private @Nullable Object owningConnection(Object proxy, Class<?> type, Call getter)
      throws Throwable {
    return type.isInstance(proxy) && (!isSharedWithUnfencedCode || getter.run() == target)
        ? proxy
        : exposeDriverObject(getter);
  }

  /*
   * Returns what this wrapper itself unwraps to, or null. Connection.class is left to the target,
   * because callers cast that result to their driver's class.
   */
  private @Nullable Object unwrapLocally(Object proxy, Object type) {
    if (Inner.class.equals(type)) {
      return (Inner) () -> this;
    }
    return FencedConnection.class.equals(type) ? proxy : null;
  }

  /** Runs a call that returns an object of the driver, whose statements bypass this proxy. */
  private @Nullable Object exposeDriverObject(Call call) throws Throwable {
    linkToInnerWrapper();
    return isOuter ? call.run() : connectionGuard.exposeDriverObject(call);
  }

  private @Nullable Object transactionControl(String name, Object[] arguments, Call call)
      throws Throwable {
    return switch (name) {
      case "commit" -> connectionGuard.commit(call);
      case "setAutoCommit" ->
          (boolean) arguments[0] ? connectionGuard.enableAutoCommit(call) : call.run();
      case "rollback" ->
          arguments == null
              ? connectionGuard.rollback(call)
              : connectionGuard.rollbackToSavepoint(call);
      case "setReadOnly" -> connectionGuard.setReadOnly((boolean) arguments[0], call);
      case "isValid" -> connectionGuard.validate(call);
      case "close" -> connectionGuard.close(call);
      default -> call.run();
    };
  }

  /** Implements the methods that {@link FencedConnection} adds to JDBC. */
  private @Nullable Object invokeFencedMethod(String name, Object[] arguments) throws SQLException {
    switch (name) {
      case "enlist" -> connectionGuard.enlist((Caller) arguments[0], (boolean) arguments[1]);
      case "guard" -> {
        linkToInnerWrapper();
        connectionGuard.guardNow();
      }
      case "release" -> {
        if (!isOuter) {
          connectionGuard.endTransaction();
        }
      }
      default -> {
        // The only remaining method is unfenced(), which returns the underlying connection.
        return target;
      }
    }
    return null;
  }

  /*
   * Finds an inner wrapper, if any, and hands the guarding over to it. This is deferred until the
   * connection is used, because unwrapping makes a lazy connection choose its database.
   */
  private void linkToInnerWrapper() {
    if (hasSearchedForInner) {
      return;
    }
    hasSearchedForInner = true;
    ConnectionHandler inner = inner();
    if (inner != null && inner.currentCaller.equals(currentCaller)) {
      inner.linkToInnerWrapper();
      connectionGuard.transferTo(inner.connectionGuard);
      connectionGuard = inner.connectionGuard;
      isOuter = true;
    }
  }

  private @Nullable ConnectionHandler inner() {
    try {
      return target.isWrapperFor(Inner.class) ? target.unwrap(Inner.class).handler() : null;
    } catch (SQLException | RuntimeException | AbstractMethodError _) {
      // The target does not support unwrapping. At worst, transactions are guarded twice.
      return null;
    }
  }
}
